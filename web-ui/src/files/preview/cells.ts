// Lays out the cells of a sheet as those of an HTML table.
import type { Sheet } from "./types";

export interface Cell {
  column: number;
  text: string;
  rowSpan: number;
  colSpan: number;
}

/** The cells of one row, without those that a merged cell covers. */
export function cellsOf({ columns, rows, merges }: Sheet, row: number): Cell[] {
  const crossing = merges.filter((merge) => merge.row <= row && row < merge.row + merge.rows);
  return columns.flatMap((_, column) => {
    const merge = crossing.find((one) => one.column <= column && column < one.column + one.columns);
    if (merge && (merge.row !== row || merge.column !== column)) return [];
    return { column, text: rows[row]?.cells[column] ?? "", rowSpan: merge?.rows ?? 1, colSpan: merge?.columns ?? 1 };
  });
}

/** Amounts and percentages, which are aligned to the right. */
export const isNumber = (text: string): boolean => /^[-+(]?\p{Sc}?\s*-?\d[\d,.\s]*(%|\p{Sc})?\)?$/u.test(text);
