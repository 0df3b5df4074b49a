import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { PairStatus } from "./calls";
import { CLONED, COPYING_FILES, judge, lastCopies, MERGING } from "./judge";

const server = (file: string) =>
  readFileSync(join(import.meta.dirname, "../../../../../src/replication", file), "utf8");

const status = (changes: Partial<PairStatus>, heard_ms_ago = 100) =>
  ({
    paired: true,
    disk_answers: true,
    role: "active",
    active: 1,
    protected: false,
    peer_takes_records: true,
    summary: `exposed: a is active, and both nodes have ${COPYING_FILES}`,
    files: { missing_here: 4 },
    members: [
      { number: 1, kind: "data", this: true },
      { number: 2, kind: "data", this: false, heard_ms_ago },
    ],
    ...changes,
  }) as PairStatus;

test("a pair copies files only while the standby has all messages and takes more", () => {
  expect(server("report.rs")).toContain(COPYING_FILES);
  expect(judge(status({}))).toBe("copying_files");
  expect(judge(status({ summary: "exposed: a is active and alone holds the latest records" }))).toBe("filling");
  expect(judge(status({ peer_takes_records: false }))).toBe("exposed");
  expect(judge(status({}, 60_000))).toBe("exposed");
});

test("a merge and a clone are told by the server's summary", () => {
  for (const [summary, condition] of Object.entries({ [MERGING]: "merging", [CLONED]: "cloned" })) {
    expect(server("report.rs")).toContain(summary);
    expect(judge(status({ summary }))).toBe(condition);
  }
});

test("the number of last copies is that of the refusal, else that of the status", () => {
  expect(server("desk.rs")).toContain('"{count} files ({size}) are only on the other data node"');
  expect(lastCopies("12 files (3 MiB) are only on the other data node", status({}))).toBe(12);
  expect(lastCopies("pair_last_copy", status({}))).toBe(4);
});
