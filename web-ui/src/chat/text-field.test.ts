// @vitest-environment happy-dom
import { expect, test } from "vitest";
import { isInCode, trimmed } from "./text-field";

test("a message keeps the indent of its first line and loses the empty lines around it", () => {
  expect(trimmed("\n  \n    if ready:\n        go()\n\n")).toBe("    if ready:\n        go()");
  expect(trimmed("　　各位同事 ")).toBe("　　各位同事");
  expect(trimmed(" \n ")).toBe("");
});

test("a place is in code between the backticks, whatever stands beside them", () => {
  const inCode = (text: string) => isInCode(text, text.length);
  expect(["```", "a\n```js", "```\nlet a;", "```let a;\nlet b;"].map(inCode)).toEqual([true, true, true, true]);
  expect(["`a`", "```a```", "```\nlet a;\n```", "```\nlet a;```", "```\na\n```\nb"].map(inCode)).toEqual(
    Array(5).fill(false),
  );
});
