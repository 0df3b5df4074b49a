import { expect, test } from "vitest";
import { selectionOf, toggled } from "./selection";

const LISTED = [
  { id: "a", bytes: 100, uses: 2 },
  { id: "b", bytes: 10, uses: 1 },
  { id: "c", bytes: 1, uses: 1 },
];

test("a selection adds up the listed files, and ignores those that have left the list", () => {
  expect(selectionOf(LISTED, new Set(["c", "gone", "a"]))).toEqual({ ids: ["a", "c"], bytes: 101, uses: 3 });
});

test("a second click deselects a file", () => {
  const one = toggled(new Set(), "a");
  expect([[...one], [...toggled(one, "a")]]).toEqual([["a"], []]);
});
