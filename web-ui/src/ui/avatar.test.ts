// @vitest-environment happy-dom
import { expect, test } from "vitest";
import { colourOf, initials } from "./Avatar";

test("people who came one after the other have colours spread over the palette", () => {
  const counts = new Map<string, number>();
  for (let index = 0; index < 800; index += 1) {
    const colour = colourOf(String(5_127_390_184_202_240n + BigInt(index)));
    expect(colour).toMatch(/^#[0-9a-f]{6}$/);
    counts.set(colour, (counts.get(colour) ?? 0) + 1);
  }
  expect(counts.size).toBe(8);
  expect(Math.max(...counts.values())).toBeLessThan(150);
});

test("the picture of a person has two letters, or the given name in Chinese", () => {
  expect(initials("Olivia van Stone")).toBe("OS");
  expect(initials("欧阳晓雨")).toBe("晓雨");
  expect(initials(" ")).toBe("?");
});

test("initials leave out a label after the name", () => {
  expect(["张伟（销售部）", "Ann Lee (ann2)"].map(initials)).toEqual(["张伟", "AL"]);
});
