// @vitest-environment happy-dom
import { createInstance } from "i18next";
import { expect, test } from "vitest";
import en from "../../../i18n/locales/en.compliance.json";
import { mergePeriods, previewTexts } from "./periods";

const t = await createInstance().init({ lng: "en", resources: { en: { translation: en } } });
const NOTHING = { records: 0, files: 0, bytes: 0, conversations: 0 };
const PRESERVED = { records: 12, files: 2, bytes: 2_048, conversations: 3 };
const SHORTER = { shorter: true, from_ms: 1e12, messages: 0, files: 0, bytes: 0, conversations: 0, preserved: NOTHING };

test("an override keeps the inherited period that was not changed", () => {
  const inherited = { delete_after_days: 365, preserve_days: 2_555 };
  expect(mergePeriods(inherited, {})).toEqual(inherited);
  expect(mergePeriods(inherited, { delete_after_days: " ３０ " })).toEqual({ ...inherited, delete_after_days: 30 });
  expect(mergePeriods(inherited, { preserve_days: "0" }).preserve_days).toBe(0);
  expect(mergePeriods(inherited, { preserve_days: "7y" }).preserve_days).toBeNaN();
});

test("a preview counts preserved evidence, and then never says that no message goes", () => {
  const text = (changes: object, target = "channels") => previewTexts(t, { ...SHORTER, ...changes }, target).join(" ");
  for (const target of ["channels", "zones"]) {
    expect(text({ preserved: PRESERVED }, target)).toContain("Records: 12 · Files: 2");
    expect(text({ preserved: PRESERVED }, target)).not.toContain("Messages: 0");
  }
  expect(text({ messages: 5, preserved: PRESERVED })).toMatch(/Messages: 5 .* Records: 12 /);
  expect(text({})).toContain(en.compliance.discard.none);
  expect(text({ shorter: false })).toBe(en.compliance.retention.immediate);
});
