// @vitest-environment node
// Runs src/polyfills.ts in a process without the native features. Vitest itself needs them.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { transformWithOxc } from "vite";
import { expect, test } from "vitest";
import { POLYFILLED } from "./floor.ts";

const ROOT = join(import.meta.dirname, "../..");
const { code } = await transformWithOxc(readFileSync(join(ROOT, "src/polyfills.ts"), "utf8"), "polyfills.ts");

function evaluate(expression: string): unknown {
  const removal = `data:text/javascript,${POLYFILLED.map((path) => `delete ${path}`).join(";")}`;
  const script = `${code}; console.log(JSON.stringify(await (${expression})))`;
  const options = ["--import", removal, "--input-type=module", "--eval", script];
  return JSON.parse(execFileSync(process.execPath, options, { cwd: ROOT, encoding: "utf8" }));
}

test("every listed feature is provided", () => {
  expect(evaluate(`${JSON.stringify(POLYFILLED)}.filter((path) => typeof eval(path) !== "function")`)).toEqual([]);
});

test("a signal times out, and then throws", () => {
  const thrown = evaluate(`new Promise((resolve) => {
    const signal = AbortSignal.timeout(1);
    signal.throwIfAborted();
    signal.onabort = () => resolve(signal);
  }).then((signal) => signal.throwIfAborted()).catch((error) => error.name)`);
  expect(thrown).toBe("TimeoutError");
});

test("URLs are checked", () => {
  const checks = '[URL.canParse("https://a.lan/c/1"), URL.canParse("/c/1"), URL.canParse("/c/1", "https://a.lan")]';
  expect(evaluate(checks)).toEqual([true, false, true]);
});

test("time zones are listed", () => {
  expect(evaluate('Intl.supportedValuesOf("timeZone")')).toContain("Asia/Shanghai");
});
