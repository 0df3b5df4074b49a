import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { ALL, beginsWithName, behindSigns, mentions, ONLINE } from "./mention";

const ann = { id: "1", username: "ann", display_name: "Ann Stone" };
const lin = { id: "2", username: "linxiao", display_name: "林晓" };
const others = [
  { id: "3", username: "ann.lee", display_name: "Ann Lee" },
  { id: "4", username: "xiaoyu", display_name: "林晓雨" },
];

describe("who is called by a message", () => {
  test.each([
    "@ann can you look?",
    "Thanks, @Ann.",
    "(@ann)",
    "ask @Ann Stone, please",
    "@all lunch is here",
    "请@ann看一下",
    "＠ann 你好",
    "@所有人请看",
  ])("Ann by %j", (body) => expect(mentions(body, ann, others)).toBe(true));
  test.each([
    "ann, can you look?",
    "@anna is new",
    "@ann.lee has it",
    "@ann-marie has it",
    "@Ann Lee has it",
    "write to joe@ann.example",
    "@allan is here",
    "run `@ann` in the shell",
    "```\n@all\n```",
    "nobody",
  ])("Ann not by %j", (body) => expect(mentions(body, ann, others)).toBe(false));
  test("Chinese names need no space behind them, and longer names are others", () => {
    expect(mentions("@林晓你好", lin, others)).toBe(true);
    expect(mentions("谢谢@林晓", lin, others)).toBe(true);
    expect(mentions("@林晓雨你好", lin, others)).toBe(false);
  });
});

test("a name that two people share mentions neither", () => {
  expect(mentions("@林晓", lin, [{ id: "5", username: "linxiao2", display_name: "林晓" }])).toBe(false);
});

const FIXTURE = join(import.meta.dirname, "../../../tests/fixtures/mentions.json");
const CASES = JSON.parse(readFileSync(FIXTURE, "utf8")) as { text: string; mentions: string[] }[];

test.each(CASES)("$text mentions the same people as on the server", ({ text, mentions: expected }) => {
  const known = Object.entries({ ann: ["ann"], 刘洋: ["刘洋"], all: ALL, online: ONLINE });
  const found = behindSigns(text.toLowerCase()).flatMap((rest) =>
    known.filter(([, names]) => names.some((name) => beginsWithName(rest, name))).map(([who]) => who),
  );
  expect(found).toEqual(expected);
});
