// @vitest-environment happy-dom
import { expect, test } from "vitest";
import { expired, type Recent } from "./recent";

const NOW_MS = 1e12;
const HOUR_MS = 3_600_000;
const record = (ageMs: number, more: object = {}) =>
  ({ site: 0, at_ms: NOW_MS - ageMs, changed_ms: 500, message: { body: "text" }, ...more }) as Recent;
const safe = (beforeMs: number, more: object = {}) => ({
  site: 0,
  askedMs: NOW_MS,
  beforeMs,
  unreachable: [],
  ...more,
});

test.each([
  ["safe", record(HOUR_MS), safe(501), true],
  ["safe, but from the last minute", record(60_000), safe(501), false],
  ["at the position", record(HOUR_MS), safe(500), false],
  ["not known to be safe", record(HOUR_MS), null, false],
  ["newer than the answer", record(HOUR_MS), safe(501, { askedMs: NOW_MS - 2 * HOUR_MS }), false],
  ["from another site", record(HOUR_MS, { site: 1 }), safe(501), false],
  ["older than a week", record(169 * HOUR_MS), safe(0), true],
])("a record that is %s", (_, one, position, isExpired) => {
  expect(expired([one], 0, position, NOW_MS)).toEqual(isExpired ? [one] : []);
});

test("the oldest records go when there are too many, or they are too long", () => {
  const many = Array.from({ length: 194 }, (_, index) => record(HOUR_MS + index));
  expect(expired(many, 0, null, NOW_MS)).toEqual(many.slice(192));
  const long = many.slice(0, 3).map((one) => ({ ...one, message: { ...one.message, body: "x".repeat(200_000) } }));
  expect(expired(long, 0, null, NOW_MS)).toEqual(long.slice(2));
});
