// @vitest-environment happy-dom
import { beforeAll, expect, test } from "vitest";
import { startI18n } from "../i18n";
import { dayLabel, daysAgo, dayText, momentLabel } from "./days";

beforeAll(startI18n);
const now = new Date(2026, 0, 5, 9, 30);

test("days are written so that the server reads them in every language", () => {
  expect(dayText(now)).toBe("2026-01-05");
  expect(daysAgo(7, now)).toBe("2025-12-29");
});

test("a day has a name; what is no single day stays as it was typed", () => {
  expect(dayLabel("2026-01-05")).toContain("2026");
  expect(dayLabel("2026-01-05")).not.toBe("2026-01-05");
  for (const typed of ["2026-02-31", "2026-12", "12月18日", "昨天"]) expect(dayLabel(typed)).toBe(typed);
});

test("a moment is as short as it can be", () => {
  const at = (date: Date) => momentLabel(date.getTime(), now);
  expect(at(new Date(2026, 0, 5, 8, 5))).toBe("08:05");
  expect(at(new Date(2026, 0, 2, 8, 5))).toMatch(/2.*08:05$/);
  expect(at(new Date(2026, 0, 2, 8, 5))).not.toContain("2026");
  expect(at(new Date(2025, 11, 30, 8, 5))).toContain("2025");
});
