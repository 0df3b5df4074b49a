// @vitest-environment node
// Everything in `dist` runs in the oldest supported browsers: the client, its dependencies, any worker, and the manual. Needs a build.
// web-ui/DESIGN.md says what to do about a finding.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "acorn";
import { expect, test } from "vitest";
import { checkScript } from "./check-script.ts";
import { checkStyle } from "./check-style.ts";

const DIST = join(import.meta.dirname, "../../dist");
const read = (name: string) => readFileSync(join(DIST, name), "utf8");

function findings(files: RegExp, check: (source: string, name: string) => string[]): string[] {
  const names = readdirSync(DIST, { recursive: true, encoding: "utf8" }).filter((name) => files.test(name));
  expect(names.length).toBeGreaterThan(10);
  return names.flatMap((name) => check(read(name), name).map((finding) => `${name}: ${finding}`));
}

test("scripts need nothing that an old browser lacks", () => {
  const found = findings(/\.m?js$/, (source, name) => {
    const { syntax, apis } = checkScript(source);
    // Polyfills test for features in ways of their own.
    return name.startsWith("assets/polyfills-") ? syntax : [...syntax, ...apis];
  });
  expect(found).toEqual([]);
});

test("style sheets need nothing that an old browser lacks", () => {
  expect(findings(/\.css$/, checkStyle)).toEqual([]);
});

test("pages have no inline script or style, which would escape these checks", () => {
  expect(findings(/\.html$/, (source) => source.match(/<style|<script(?![^>]* src=)/g) ?? [])).toEqual([]);
});

test("the browser check is ES5, and runs before the client", () => {
  expect(() => parse(read("browser-check.js"), { ecmaVersion: 5 })).not.toThrow();
  expect(read("index.html")).toMatch(/<script defer src="\/browser-check\.js">.*<script type="module"/s);
});
