import { expect, test } from "vitest";
import { cellsOf, isNumber } from "./cells";

test("a merged cell covers its neighbours, and short rows are filled", () => {
  const rows = [["a"], ["", "", "b"], ["c"]].map((cells, index) => ({ number: index + 1, cells }));
  const merges = [{ row: 0, column: 0, rows: 2, columns: 2 }];
  const sheet = { name: "", columns: ["A", "B", "C"], rows, merges, truncated: false };
  const laidOut = [0, 1, 2].map((row) =>
    cellsOf(sheet, row).map((cell) => `${cell.text}${cell.rowSpan}×${cell.colSpan}`),
  );
  expect(laidOut).toEqual([["a2×2", "1×1"], ["b1×1"], ["c1×1", "1×1", "1×1"]]);
});

test("amounts are numbers, dates and codes are not", () => {
  expect(["¥12,800.50", "(1,234.50)", "-3", "12.5%", "1 200,00 €"].filter((text) => !isNumber(text))).toEqual([]);
  expect(["2026-03-08", "M6", "", "3件"].filter(isNumber)).toEqual([]);
});
