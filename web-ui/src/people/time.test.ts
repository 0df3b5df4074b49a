// @vitest-environment happy-dom
import { describe, expect, test } from "vitest";
import { startI18n } from "../i18n";
import { clockIn, endOfDay, endText } from "./time";

const at = (day: number, hour: number, minute = 0) => new Date(2026, 11, day, hour, minute).getTime();

describe("times of others", () => {
  test("a clock elsewhere, with halves of hours and other days", () => {
    const noon = Date.UTC(2026, 11, 21, 20, 0);
    const here = clockIn(Intl.DateTimeFormat().resolvedOptions().timeZone, noon);
    expect(here?.ahead).toBe(0);
    const [shanghai, kolkata] = [clockIn("Asia/Shanghai", noon), clockIn("Asia/Kolkata", noon)];
    expect([shanghai?.time, kolkata?.time]).toEqual(["04:00", "01:30"]);
    expect((shanghai?.ahead ?? 0) - (kolkata?.ahead ?? 0)).toBe(2.5);
    expect(clockIn("Moon/Crater", noon)).toBeNull();
  });

  test("an end says no more than one has to know", async () => {
    await startI18n();
    const now = at(21, 9);
    expect(endText(at(21, 15), now)).toBe("15:00");
    expect(endText(endOfDay(now, 4), now)).toBe("Friday");
    expect(endText(at(22, 15), now)).toMatch(/^Tuesday.*15:00$/);
    expect(endText(endOfDay(now, 10), now)).toMatch(/31/);
  });
});
