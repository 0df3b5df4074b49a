import { expect, test } from "vitest";
import { splitName } from "./split-name";

test("a long name keeps its version and extension, and a short one stays whole", () => {
  expect(splitName("华东区二〇二六年度采购合同-修订版-v3.docx")[1]).toBe("-修订版-v3.docx");
  expect(splitName("Quarterly report of the sales team - final v12.xlsx")[1]).toBe("- final v12.xlsx");
  expect(splitName("plan.pdf")).toEqual(["plan.pdf", ""]);
  expect(splitName("")).toEqual(["", ""]);
});

test("no character is split or lost", () => {
  for (const character of ["👩🏽‍💻", "e\u0301", "𠀀"]) {
    const [start, end] = splitName(`${character.repeat(30)}.md`);
    expect(start + end).toBe(`${character.repeat(30)}.md`);
    expect(start.replaceAll(character, "")).toBe("");
  }
});
