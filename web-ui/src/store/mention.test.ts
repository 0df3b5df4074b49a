import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ALL, beginsWithName, behindSigns, ONLINE } from "./mention";

const FIXTURE = join(import.meta.dirname, "../../../tests/fixtures/mentions.json");
const CASES = JSON.parse(readFileSync(FIXTURE, "utf8")) as { text: string; mentions: string[] }[];

test.each(CASES)("$text mentions the same people as on the server", ({ text, mentions: expected }) => {
  const known = Object.entries({ ann: ["ann"], 刘洋: ["刘洋"], all: ALL, online: ONLINE });
  const found = behindSigns(text.toLowerCase()).flatMap((rest) =>
    known.filter(([, names]) => names.some((name) => beginsWithName(rest, name))).map(([who]) => who),
  );
  expect(found).toEqual(expected);
});
