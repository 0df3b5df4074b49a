import { expect, test } from "vitest";
import type { Conflict } from "./calls";
import { differingChoices, isMergedChoice, securitySetting } from "./security-conflicts";

const choice = (at_ms: number, in_effect = false) => ({
  site: "a",
  user: null,
  at_ms,
  value: {},
  names: {},
  in_effect,
});
const conflict = (about: string[], choices: Conflict["choices"] = []) => ({
  id: "1",
  field: "setting",
  about,
  choices,
});
const merged = (...choices: Conflict["choices"]) =>
  choices.map((_, index) => isMergedChoice(conflict(["groups/sign_in"], choices), index));

test("security settings are told from other settings", () => {
  expect(securitySetting(conflict(["zhou", "groups/duty"]))).toBe("duty");
  expect(securitySetting(conflict(["groups/separation"]))).toBe("separation");
  expect(securitySetting(conflict(["groups/rule"]))).toBeUndefined();
});

test("only the choice that the server appended is shown as merged", () => {
  expect(merged(choice(1), choice(2), choice(2, true))).toEqual([false, false, true]);
  expect(merged(choice(1), choice(2), choice(3, true))).toEqual([false, false, false]);
  expect(merged(choice(2), choice(2, true))).toEqual([false, false]);
});

test("only the sign-in rules that differ are shown", () => {
  const choices = [0, 5].map((lock_failures) => ({
    ...choice(1),
    value: { lock_failures, admin_networks: ["10.0.0.0/8"] },
  }));
  const values = (about: string) => differingChoices(conflict([about], choices)).map(({ value }) => value);
  expect(values("groups/sign_in")).toEqual([{ lock_failures: 0 }, { lock_failures: 5 }]);
  expect(values("groups/rule")).toEqual(choices.map(({ value }) => value));
});
