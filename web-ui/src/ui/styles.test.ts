// The chat and the console load the styles of those parts of Mantine that they use, one by one: one that is forgotten looks like a page
// of 1995.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const SOURCES = join(import.meta.dirname, "..");
const STYLES = join(SOURCES, "../node_modules/@mantine/core/styles");

test.each([
  { app: "chat", styles: /^(?!admin\/).*\.css$/, components: /^(?!admin\/).*\.tsx$/ },
  { app: "console", styles: /^(admin\/console|ui\/base|ui\/chat-base)\.css$/, components: /^admin\/.*\.tsx$/ },
])("every part of Mantine in the $app has its styles", ({ styles, components }) => {
  const files = (pattern: RegExp) =>
    readdirSync(SOURCES, { recursive: true, encoding: "utf8" })
      .filter((name) => pattern.test(name))
      .map((name) => readFileSync(join(SOURCES, name), "utf8"));
  const loaded = files(styles).flatMap((text) =>
    [...text.matchAll(/@mantine\/core\/styles\/(\w+)\.css/g)].map(([, name]) => name),
  );
  const used = files(components)
    .flatMap((text) => [...text.matchAll(/import \{([^}]*)\} from "@mantine\/core"/g)])
    .flatMap(([, names]) => (names ?? "").split(",").map((name) => name.trim()))
    .filter((name) => existsSync(join(STYLES, `${name}.css`)));
  expect(used).toContain("Button");
  expect(loaded).toEqual(expect.arrayContaining([...new Set(used)]));
});
