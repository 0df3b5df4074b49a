// @vitest-environment happy-dom
import { expect, test } from "vitest";
import { regional } from "./format";

test("dates follow the region of the browser, whatever the language of the page", () => {
  const at = Date.UTC(2026, 10, 21, 12);
  const day = (locale: "en" | "zh-CN", tags: string[]) =>
    new Intl.DateTimeFormat(regional(locale, tags), { month: "long", day: "numeric", timeZone: "UTC" }).format(at);
  expect(day("en", ["en-GB", "en"])).toBe("21 November");
  expect(day("en", ["en-US", "en"])).toBe("November 21");
  expect(day("en", ["de-DE", "de", "en"])).toBe("21 November");
  expect(day("zh-CN", ["en-GB"])).toBe("11月21日");
  expect(regional("en", ["en"])).toBe("en");
  expect(regional("en", ["zh-Hans-CN", "en-AU"])).toBe("en-AU");
});
