import { expect, test } from "vitest";
import { appendToDraft, defangForDraft, questionBefore, withoutCitations, withoutMention } from "./text";

test("a suggestion loses its citations, but not its code, and follows what was typed", () => {
  expect(withoutCitations("Use `a[1]` [1][2]. See [3].", [1, 2])).toBe("Use `a[1]`. See [3].");
  expect([" ", "Hello\n"].map((draft) => appendToDraft(draft, "Bye"))).toEqual(["Bye", "Hello\nBye"]);
});

test("what is code only for the server stays inert in a draft", () => {
  const text = "https://a.lan `https://b.lan`\n~~~\nhttps://b.lan @all\n~~~";
  expect(defangForDraft(text, ["https://a.lan"], "")).toBe(
    "https://a.lan `https://b.lan`\n~~~\nhttps[://]b[.]lan [@]all\n~~~",
  );
  expect(defangForDraft(text, [], text)).toBe(text);
  expect(withoutCitations("Run【1，2】\n\n    a[1]", [1, 2])).toBe("Run\n\n    a[1]");
});

test("a question loses only the assistant's mention", () => {
  const mentions = [
    { user_id: "1", name: "c++ 助手" },
    { user_id: "2", name: "lei" },
  ];
  expect(withoutMention({ body: "＠C++ 助手，@lei 在哪？", mentions }, "1")).toBe("@lei 在哪？");
  expect(withoutMention({ body: "@ada hi" }, "1")).toBe("@ada hi");
});

test("the question of a reply is the visitor's last text that is not a request for a person", () => {
  const bodies = ["old", "question", "staff", "", "转人工", "staff", "thanks"];
  const messages = bodies.map((body, seq) => ({ seq, body, sender_id: body === "staff" ? "2" : "1" }));
  expect(questionBefore(messages, 5, "1")).toBe("question");
  expect(questionBefore(messages, 0, "1")).toBe("");
  const offer = { seq: 2, body: "A person?", sender_id: "3", automatic: { code: "hand_over_offer" } };
  const confirmed = [...messages.slice(0, 2), offer, { seq: 3, body: "yes", sender_id: "1" }];
  expect(questionBefore(confirmed, 4, "1")).toBe("question");
});
