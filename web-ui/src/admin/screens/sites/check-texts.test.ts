// @vitest-environment happy-dom
import { createInstance } from "i18next";
import { expect, test } from "vitest";
import en from "../../../i18n/locales/en.sites.json";
import type { Check } from "./calls";
import { describeCheck } from "./check-texts";

const i18n = createInstance();
await i18n.init({ lng: "en", resources: { en: { translation: en } } });
const words = (key: string, values = {}) => (i18n.exists(key) ? String(i18n.t(key as never, values)) : undefined);
const describe = (code: string, result: Check["result"], items: string[], count = items.length) =>
  describeCheck({ code, result, items, count, detail: "" }, words, ", ");
const { passed, failed, warn, cause } = en.sites.drill;

test("the evidence check has its own causes, also where another check has the same code", () => {
  expect(describe("evidence", "pass", []).text).toBe(passed.evidence);
  for (const item of ["branch", "too_old", "collecting", "differs"] as const)
    expect(describe("evidence", "fail", [item])).toEqual({ text: failed.evidence, list: cause[`evidence_${item}`] });
  for (const item of ["not_compared", "not_sent"] as const)
    expect(describe("evidence", "warn", [item])).toEqual({ text: warn.evidence, list: cause[`evidence_${item}`] });
  expect(describe("sync", "fail", ["differs"]).list).toBe(cause.differs);
});

test("an unfinished import and lost requests are counted", () => {
  expect(describe("import", "fail", [], 14).text).toContain("conversations: 14.");
  expect(describe("approvals", "warn", [], 2).text).toContain("lost: 2.");
});
