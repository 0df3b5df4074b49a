// @vitest-environment happy-dom
import { expect, test } from "vitest";
import { chatMarkup } from "../chat/markup";
import { type AnswerRules, applyAnswerRules } from "./answer-html";

function find(selector: string, body: string, rules: Partial<AnswerRules>) {
  const box = document.createElement("div");
  box.innerHTML = applyAnswerRules(
    chatMarkup().render(body, { isAnswer: !rules.kind }),
    { kind: "ai", links: [], citations: [], ...rules },
    String,
  );
  return [...box.querySelectorAll(selector)].map((element) => element.textContent);
}

test("only exactly the listed addresses are links in an AI answer", () => {
  const links = ["https://a.lan/x?a=1&b=2", "https://a.lan/计划"];
  const body = `${links[0]} [plan](${links[1]}) ${links[0]}3 [here](https://b.lan) <https://c.lan> mailto:x@b.lan`;
  expect(find("a", body, { links })).toEqual([links[0], "plan"]);
  expect(find("p", "[here](https://b.lan) <b>", {})).toEqual(["here (https://b.lan) <b>"]);
  expect(find("a, button", `${links[0]}[1]`, { links, citations: [1] })).toEqual([links[0], "1"]);
  // These are code for the server, which leaves them unchanged, but not in a person's message.
  for (const code of ["~~~\nhttps://b.lan\n~~~", "```\nx```\nhttps://b.lan\n```"]) {
    expect([find("a", code, { kind: "keyword" }).length, find("a", code, {})]).toEqual([1, []]);
  }
  expect(find("a", "https://b.lan", { kind: "keyword" })).toEqual(["https://b.lan"]);
});

test("only listed numbers outside code are citations", () => {
  const body = "周五[1][12]，**sure [1]** [3] `list[1]`";
  expect(find("button", body, { citations: [1, 12] })).toEqual(["1", "12", "1"]);
  const lists = "[1, 2] 【1～2】 [1, 7] [0-9]";
  expect(find("p, button", lists, { citations: [1, 2] })).toEqual([lists, "1", "2", "1", "2"]);
  expect(find("p", body, { citations: [] })).toEqual(["周五[1][12]，sure [1] [3] list[1]"]);
});

test("code in an answer is shown as written", () => {
  const code = "# rows[1] *a*\nend = 1 # ```\n";
  const blocks = [`~~~py\n${code}~~~`, `\`\`\`c++ title="a"\n${code}\`\`\``];
  for (const body of [...blocks, ...blocks.map((block) => `1. Run:\n${block.replace(/^/gm, "   ")}`)]) {
    expect(find("pre, button", body, { citations: [1] })).toEqual([code]);
  }
  expect(find("p", "sys.argv[1]", { citations: [1] })).toEqual(["sys.argv[1]"]);
});

test("a table row with too many pipes loses no text", () => {
  const body = "| a | b |\n|-|-|\n| `ps | wc` | counts |\n| 1 | 2 | 3 |\n| x \\| y | z |";
  for (const text of [body, body.replace(/^/gm, "> ")]) {
    expect(find("td", text, {})).toEqual(["ps | wc", "counts", "1", "2 | 3", "x | y", "z"]);
  }
});
