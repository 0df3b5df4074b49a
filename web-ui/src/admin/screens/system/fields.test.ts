// @vitest-environment happy-dom
import { expect, test } from "vitest";
import type { Audited } from "./calls";
import { lastChange } from "./fields";

const act = (index: number, before: unknown, after: unknown) => ({ index, before, after }) as Audited;

test("the last change of a setting is the newest act that gave it another value", () => {
  const acts = [
    act(3, { session_days: 7, organisation: "华兴" }, { session_days: 7, organisation: "华兴精密" }),
    act(2, { session_days: 30, organisation: "华兴" }, { session_days: 7, organisation: "华兴" }),
  ];
  expect(lastChange(acts, "session_days")?.index).toBe(2);
  expect(lastChange(acts, "organisation")?.index).toBe(3);
  expect(lastChange(acts, "time_zone")).toBeUndefined();
});

test("what was empty before anybody said anything has not changed", () => {
  const first = [act(1, null, { contact: "李娜", public_url: "", channel_ids: [] })];
  expect(lastChange(first, "contact")?.index).toBe(1);
  expect(lastChange(first, "public_url")).toBeUndefined();
  expect(lastChange(first, "channel_ids")).toBeUndefined();
});
