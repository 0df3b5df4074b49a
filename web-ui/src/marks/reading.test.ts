// @vitest-environment happy-dom
import { expect, test } from "vitest";
import { withoutLaterMembers } from "./reading";

test("a member who joined after a message is not among its readers", () => {
  const reading = new Map(Object.entries({ reader: 7, away: 3, newcomer: 7 }));
  const joinedMs = new Map(Object.entries({ reader: 1_000, away: 5_000, newcomer: 9_000 }));
  expect([...(withoutLaterMembers(reading, joinedMs, 5_000)?.keys() ?? [])]).toEqual(["reader", "away"]);
  expect(withoutLaterMembers(null, joinedMs, 5_000)).toBeNull();
});
