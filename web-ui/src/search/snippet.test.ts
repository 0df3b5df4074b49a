import { expect, test } from "vitest";
import { highlighted, snippet } from "./snippet";

const shown = (body: string, ...words: string[]) =>
  snippet(
    body,
    words.map((word) => ({ start: body.indexOf(word), end: body.indexOf(word) + word.length })),
  )
    .map(({ text, found }) => (found ? `[${text}]` : text))
    .join("");

test("marks what was found, also behind faces", () => {
  expect(shown("🚀🚀 请检查服务器", "检查")).toBe("🚀🚀 请[检查]服务器");
  expect(shown("no place")).toBe("no place");
});

test("leaves out the marks of the formatting, unless they were looked for", () => {
  expect(shown("## Plan\n\n- **ship** it `now`\n> 好的", "ship")).toBe("Plan [ship] it now 好的");
  expect(shown("see [the plan](https://a.b/c) now", "plan")).toBe("see the [plan] now");
  expect(shown("[a](b)[c](d) e](f)", "e")).toBe("ac [e]](f)");
  expect(shown("see [the plan](https://a.b/c) now", "a.b")).toBe("see the plan](https://[a.b]/c) now");
});

test("begins near the first place of a long message, and never within a character", () => {
  const long = `${"word ".repeat(100)}target${" more".repeat(200)}`;
  const text = shown(long, "target");
  expect(text).toMatch(/^…(word )+\[target\]( more)+/);
  expect(text.length).toBeLessThan(400);
  expect(shown(`${"🚀".repeat(400)}end`, "end")).not.toMatch(
    /[\uD800-\uDBFF](?![\uDC00-\uDFFF])|(?<![\uD800-\uDBFF])[\uDC00-\uDFFF]/,
  );
});

test("the passage of a file keeps what would be formatting in a message", () => {
  expect(highlighted("__init__ 👍 **x**", [{ start: 2, end: 6 }])).toEqual([
    { text: "__", found: false },
    { text: "init", found: true },
    { text: "__ 👍 **x**", found: false },
  ]);
  expect(highlighted("plan", [{ start: 0, end: 4 }])).toEqual([{ text: "plan", found: true }]);
});
