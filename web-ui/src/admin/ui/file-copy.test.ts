import { expect, test } from "vitest";
import { copyProgress } from "./file-copy";

const COMPLETE = {
  total: 10,
  total_bytes: 1_000,
  pending: 0,
  pending_bytes: 0,
  missing_here: 0,
  lost: 0,
  comparing: false,
};

test("there is no progress once both servers have every file", () => {
  expect(copyProgress(COMPLETE)).toBeNull();
});

test("progress is unknown while the servers only compare", () => {
  expect(copyProgress({ ...COMPLETE, comparing: true })?.percent).toBeNull();
});

test("progress goes by bytes, and is never complete while a file is pending", () => {
  expect(copyProgress({ ...COMPLETE, pending: 1, pending_bytes: 750 })).toEqual({ files: 9, bytes: 250, percent: 25 });
  expect(copyProgress({ ...COMPLETE, pending: 1 })?.percent).toBe(99);
  expect(copyProgress({ ...COMPLETE, total: 0, total_bytes: 0, pending: 2, pending_bytes: 5 })).toEqual({
    files: 0,
    bytes: 0,
    percent: 0,
  });
});
