// The chat loads the styles of those parts of Mantine that it uses, one by one: one that is forgotten looks like a page of 1995.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const SOURCES = join(import.meta.dirname, "..");
const STYLES = join(SOURCES, "../node_modules/@mantine/core/styles");

const files = (ending: string) =>
  readdirSync(SOURCES, { recursive: true, encoding: "utf8" })
    // The console loads all of them.
    .filter((name) => name.endsWith(ending) && !name.startsWith("admin/"))
    .map((name) => readFileSync(join(SOURCES, name), "utf8"));

test("every part of Mantine in the chat has its styles", () => {
  const loaded = files(".css").flatMap((text) =>
    [...text.matchAll(/@mantine\/core\/styles\/(\w+)\.css/g)].map(([, name]) => name),
  );
  const used = files(".tsx")
    .flatMap((text) => [...text.matchAll(/import \{([^}]*)\} from "@mantine\/core"/g)])
    .flatMap(([, names]) => (names ?? "").split(",").map((name) => name.trim()))
    .filter((name) => existsSync(join(STYLES, `${name}.css`)));
  expect(used).toContain("Button");
  expect(loaded).toEqual(expect.arrayContaining([...new Set(used)]));
});
