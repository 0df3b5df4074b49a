import { expect, test } from "vitest";
import { lacksBackup } from "./lacks-backup";

const empty = { backups: 0, enabled: true, looked_ms: 1 };
const failing = { ...empty, error: { code: "target_not_there" } as never };

test("an owner is told until a backup is known, also when the first one fails", () => {
  expect([[], [empty], [{ ...failing, enabled: false }]].map(lacksBackup)).toEqual(["none", "none", "none"]);
  expect(lacksBackup([empty, failing])).toBe("failing");
  expect([[{ ...empty, looked_ms: null }], [failing, { ...empty, backups: 1 }]].map(lacksBackup)).toEqual([
    false,
    false,
  ]);
});
