// @vitest-environment happy-dom
// The polyfills, the notice for older browsers and the manual agree with floor.ts.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Identifier } from "@mdn/browser-compat-data";
import { expect, test } from "vitest";
import { BROWSERS, child, compat, since } from "./compat.ts";
import { FLOOR, POLYFILLED } from "./floor.ts";

const read = (path: string) => readFileSync(join(import.meta.dirname, "../..", path), "utf8");

function featureOf(path: string): Identifier {
  const [owner = "", name = ""] = path.replace(".prototype", "").split(".");
  const parent = child(compat.javascript.builtins, owner) ?? child(compat.api, owner);
  const feature = child(parent, name) ?? child(parent, `${name}_static`);
  if (!feature) throw new Error(`MDN does not know ${path}`);
  return feature;
}

test.each(BROWSERS)("a %s that has URL.canParse needs no polyfill", (browser) => {
  const newest = Math.max(...POLYFILLED.map((path) => since(featureOf(path), browser)));
  expect(newest).toBe(since(featureOf("URL.canParse"), browser));
});

/** Runs the browser check in a version of a browser, as MDN describes it, and returns the notice. */
function noticeIn(browser: (typeof BROWSERS)[number], version: number, language = "en-US"): Element | null {
  const has = (feature: Identifier | undefined) => feature !== undefined && since(feature, browser) <= version;
  const supports = (asked: string) =>
    has(child(compat.css.properties, asked) ?? child(compat.css.selectors, asked.replace(/^selector\(:|\)$/g, "")));
  const methods = Object.entries(featureOf("Intl.DateTimeFormat")).filter(([, method]) => has(method as Identifier));
  const globals = {
    CSS: { supports },
    Intl: { DateTimeFormat: { prototype: Object.fromEntries(methods) } },
    navigator: { language },
  };
  document.body.innerHTML = '<div id="root"></div>';
  new Function("window", ...Object.keys(globals), read("public/browser-check.js"))(globals, ...Object.values(globals));
  const notice = document.querySelector('[role="alert"]');
  expect(document.getElementById("root") === null).toBe(notice !== null);
  return notice;
}

test.each(BROWSERS)("the notice appears exactly below the oldest supported %s", (browser) => {
  expect(noticeIn(browser, FLOOR[browser])).toBeNull();
  expect(noticeIn(browser, FLOOR[browser] - 0.1)).not.toBeNull();
});

test("the notice has both languages, the browser's first", () => {
  const languages = (language: string) =>
    [...(noticeIn("chrome", 83, language)?.children ?? [])].map((part) => part.getAttribute("lang"));
  expect(languages("zh-CN")).toEqual(["zh-CN", "en"]);
  expect(languages("de")).toEqual(["en", "zh-CN"]);
});

test("the notice and the manual name the supported versions", () => {
  const notice = [...(noticeIn("chrome", 83)?.children ?? [])].map((part) => part.textContent);
  const versions = new RegExp(`Chrome.*${FLOOR.chrome}.*Firefox.*${FLOOR.firefox}.*Safari.*${FLOOR.safari}`, "s");
  for (const text of [...notice, read("../docs/SIZING.md"), read("../docs/SIZING.zh-CN.md")])
    expect(text).toMatch(versions);
});
