import MarkdownIt from "markdown-it";
import { expect, test } from "vitest";
import { callsOf, type Mentioning, markCalls } from "./calls";

/** The highlighted mentions of a text, with `!` after those of the reader. */
function marked(body: string, message: Mentioning): string[] {
  const markdown = new MarkdownIt({ linkify: true });
  markdown.core.ruler.push("calls", markCalls);
  const tokens = markdown.parse(body, { calls: callsOf(message, "1") }).flatMap((block) => block.children ?? []);
  return tokens.filter(({ type }) => type === "call").map(({ content, info }) => content + (info ? "!" : ""));
}

test("people and departments are highlighted", () => {
  const departments = [
    { name: "销售部", count: 3, mine: true },
    { name: "销售部/华东区", count: 1 },
  ];
  const message = { mentions: [{ user_id: "2", name: "刘洋" }], departments };
  expect(marked("API@刘洋，@销售部请看 @销售部/华东区", message)).toEqual(["@刘洋", "@销售部!", "@销售部/华东区"]);
});

test("the same name is not highlighted where it mentions nobody", () => {
  const body = "> @here\n@在线 see https://x.example/@here and @在线客服, ops@here.example";
  expect(marked(body, { everybody: "online" })).toEqual(["@在线!"]);
});
