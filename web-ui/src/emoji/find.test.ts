// @vitest-environment happy-dom
import { expect, test } from "vitest";
import { emojiByCode, findEmoji } from "./find";
import { ALL, TABLE } from "./table";

const first = (text: string, count = 1) =>
  findEmoji(text)
    .slice(0, count)
    .map(({ emoji }) => emoji);

test("emoji are found in English and in Chinese", () => {
  expect(first("smile")).toEqual(["😄"]);
  expect(first("smi")).toEqual(["😄"]);
  expect(first("thumbsup")).toEqual(["👍"]);
  expect(first("+1")).toEqual(["👍"]);
  expect(first("大笑")).toEqual(["😄"]);
  expect(first("red heart")).toEqual(["❤️"]);
  expect(first("中国")).toEqual(["🇨🇳"]);
  expect(findEmoji("庆祝").map(({ emoji }) => emoji)).toContain("🎉");
  expect(findEmoji("no such thing")).toEqual([]);
});

test("of equals those that were used lately come first", () => {
  expect(findEmoji("heart", ["🥰"])[0]?.emoji).toBe("❤️");
  const hearts = findEmoji("hear", ["💔", "😍"]).map(({ emoji }) => emoji);
  expect(hearts.indexOf("😍")).toBeLessThan(hearts.indexOf("❤️"));
});

test("every emoji has one text, a code and a name in both languages", () => {
  expect(TABLE.every(({ emoji }) => emoji.length > 50)).toBe(true);
  expect(new Set(ALL.map(({ emoji }) => emoji)).size).toBe(ALL.length);
  for (const { emoji, codes, name } of ALL) {
    expect(codes[0] && name.en && name["zh-CN"], emoji).toBeTruthy();
    expect(emoji).not.toMatch(/^\p{Emoji_Presentation}\ufe0f$/u);
  }
  expect(emojiByCode("smile")?.emoji).toBe("😄");
});
