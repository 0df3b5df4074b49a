import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { PARTS } from "./preload";

const ROOT = join(import.meta.dirname, "..");
/** The console, the pages before sign-in, and what is loaded before the chat starts. */
const NOT_NEEDED = /^(admin|embed|login|offline|sites|main|polyfills)|\.setup\.json$|\.test\./;
const bare = (path: string) => path.replace(/(\/index)?(\.tsx?)?$/, "");

test("every part that the chat loads lazily is loaded in advance", () => {
  const sources = readdirSync(ROOT, { recursive: true, encoding: "utf8" }).filter(
    (path) => /\.tsx?$/.test(path) && !NOT_NEEDED.test(path),
  );
  const lazy = sources.flatMap((path) =>
    [...readFileSync(join(ROOT, path), "utf8").matchAll(/import\("(\.[^"]+)"\)/g)].map(([, to = ""]) =>
      bare(join(dirname(path), to)),
    ),
  );
  const preloaded = Object.keys(PARTS).map((path) => bare(join("sites", path)));
  expect(lazy).toContain("emoji");
  expect(lazy.filter((path) => !NOT_NEEDED.test(path) && !preloaded.includes(path))).toEqual([]);
});
