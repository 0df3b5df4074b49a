import { expect, test } from "vitest";
import type { AccountMatch, ImportJob } from "./calls";
import { countUndecided, decideAccounts, isPreviewCurrent, toDraft, toOptions } from "./draft";

const matches = [{ person: "constructor", account_username: "ann", decision: "undecided" }] as AccountMatch[];
const job = (undecided: number) =>
  ({ options: {}, report: { account_matches: matches, channel_matches: [], undecided } }) as unknown as ImportJob & {
    report: object;
  };
const confirmed = decideAccounts(toDraft({}), matches, true);

test("a confirmation names the account and keeps the preview", () => {
  expect([toDraft({}), confirmed].map((draft) => countUndecided(draft, job(1).report))).toEqual([1, 0]);
  expect(Object.entries(toOptions(confirmed).accounts ?? {})).toEqual([["constructor", "ann"]]);
  expect(isPreviewCurrent(confirmed, job(1))).toBe(true);
});

test("a rejection, another zone or unlisted matches need a new preview", () => {
  expect(isPreviewCurrent(decideAccounts(confirmed, matches, false), job(1))).toBe(false);
  expect(isPreviewCurrent({ ...confirmed, zone: "east" }, job(1))).toBe(false);
  expect(isPreviewCurrent(confirmed, job(2))).toBe(false);
});
