// @vitest-environment node
import postcss from "postcss";
import { describe, expect, test } from "vitest";
import { checkScript } from "./check-script.ts";
import { checkStyle } from "./check-style.ts";
import { expand, fallbacks } from "./fallbacks.ts";

describe("the check of scripts", () => {
  const findings = (source: string) => Object.values(checkScript(source)).flat();

  test.each([
    ["/(?<=a)b/.test(e)", "lookbehind"],
    ["RegExp(`(?<!a)b`)", "lookbehind"],
    ["RegExp(`a`, `gv`)", "regular expression flags gv"],
    ["class e { static {} }", "static block"],
    ["await e", "top-level await"],
    ["e.style.height = `100dvh`", "viewport unit in an inline style"],
    ["structuredClone(e)", "structuredClone"],
    ["window.requestIdleCallback(e)", "requestIdleCallback"],
    ["Object.groupBy(e, t)", "Object.groupBy"],
    ["AbortSignal.any(e)", "AbortSignal.any"],
    ["crypto.randomUUID()", "crypto.randomUUID"],
    ["navigator.locks.query()", "navigator.locks"],
    ["e.showPicker()", ".showPicker"],
    ["e.isSubsetOf(t)", ".isSubsetOf"],
    ["e.values().map(t)", "Iterator.map"],
  ])("finds %s", (source, found) => expect(findings(source)).toEqual([found]));

  test.each([
    "class e { #a = 1; b() { this.#a ??= /(?<name>a)/ } }",
    "async () => await e",
    "e.findLast(t), URL.canParse(e), Object.values(e).map(t)",
    "typeof structuredClone == `function` && structuredClone(e)",
    "`locks` in navigator && navigator.locks.query()",
    "(t = e.showPicker) == null || e.showPicker()",
    "let e = { union() {} }; e.union()",
  ])("accepts %s", (source) => expect(findings(source)).toEqual([]));

  test("refuses syntax after ES2022", () => expect(() => checkScript("/[a--b]/v")).toThrow(SyntaxError));
});

describe("the check of style sheets", () => {
  test.each([
    ["a:has(b){top:0}", ":has in a:has(b)"],
    ["a:where(b){top:0}", ":where in a:where(b)"],
    ["a:not(b,i){top:0}", ":not(list) in a:not(b,i)"],
    ["a{height:calc(100dvh - 1px)}", "dvh in a"],
    ["a{color:color-mix(in srgb,red,blue)}", "color-mix in a"],
    ["a{overflow:clip}", "overflow: clip in a"],
    ["a,b{aspect-ratio:1}@supports not (aspect-ratio:1){a{height:1px}}", "aspect-ratio in a,b"],
    ["a{b{top:0}}", "nesting in b"],
    ["@layer a{}", "@layer"],
    ["@media (width>1px){}", "@media range syntax"],
  ])("finds %s", (source, found) => expect(checkStyle(source)).toEqual([found]));

  test.each([
    "a:focus-visible:not(.b){display:flex;gap:1px;inset:0}",
    "@supports selector(:has(a)){a:has(b){top:0}}",
    "a{aspect-ratio:1}@supports not (aspect-ratio:1){a{height:1px}}",
  ])("accepts %s", (source) => expect(checkStyle(source)).toEqual([]));
});

describe("fallbacks", () => {
  test.each([
    [".a :is(p, li):hover", [".a p:hover", ".a li:hover"]],
    [":where([x]) .a:where(:not([y], :disabled))", ["[x] .a:not([y]):not(:disabled)"]],
    [".a:where(button, .b > .c)", ["button.a", ".b>.a.c"]],
  ])("%s is expanded", (selector, expanded) => expect(expand(selector)).toEqual(expanded));

  test("follow the rule, which stays as it is", () => {
    const rule = "a:where(.b){top:0;height:calc(var(--c) + 5dvh)}";
    const { css } = postcss([fallbacks]).process(rule, { from: undefined });
    expect(css.startsWith(rule)).toBe(true);
    expect(css).toContain("a.b{height:calc(var(--c) + 5vh)}");
    expect(checkStyle(css)).toEqual([]);
  });
});
