import { describe, expect, test } from "vitest";
import { DEFAULTS, isQuiet, tabTitle } from "./rules";

describe("quiet hours", () => {
  const at = (hours: number, rest = 0) => new Date(2026, 11, 18, hours, rest);
  test("may pass midnight", () => {
    const night = { ...DEFAULTS, quiet: true, from: "22:00", to: "07:30" };
    expect([at(21, 59), at(22), at(3), at(7, 29), at(7, 30), at(12)].map((time) => isQuiet(night, time))).toEqual([
      false,
      true,
      true,
      true,
      false,
      false,
    ]);
  });
  test("may lie within a day, and do nothing when they are off", () => {
    const noon = { ...DEFAULTS, quiet: true, from: "12:00", to: "13:00" };
    expect([at(11), at(12), at(13)].map((time) => isQuiet(noon, time))).toEqual([false, true, false]);
    expect(isQuiet({ ...noon, quiet: false }, at(12))).toBe(false);
  });
});

test("the title of the tab tells what is unread and what calls me", () => {
  expect(tabTitle("Harbour", 0, 0)).toBe("Harbour");
  expect(tabTitle("Harbour", 7, 0)).toBe("(7) Harbour");
  expect(tabTitle("Harbour", 7, 2)).toBe("(7 · @2) Harbour");
  expect(tabTitle("Harbour", 0, 1)).toBe("(@1) Harbour");
});
