// @vitest-environment happy-dom
import { expect, test } from "vitest";
import { askedAt, codeAt } from "./asked";

const asked = (text: string) => askedAt(text, text.length);
const code = (text: string) => codeAt(text, text.length);

test("a colon that begins a word asks for an emoji", () => {
  expect(asked(":smi")).toEqual({ kind: "emoji", from: 0, word: "smi", sure: true });
  expect(asked("well done :+1")).toEqual({ kind: "emoji", from: 10, word: "+1", sure: true });
  expect(asked("a\n:笑")).toEqual({ kind: "emoji", from: 2, word: "笑", sure: true });
  expect(asked("：笑")).toEqual({ kind: "emoji", from: 0, word: "笑", sure: true });
});

test("behind Chinese it may ask for one", () => {
  expect(asked("好的:smi")).toEqual({ kind: "emoji", from: 2, word: "smi", sure: false });
  expect(asked("时间:明天")).toBeNull();
});

test("times, addresses, names and code ask for none", () => {
  const texts = [
    "10:30",
    "at 10:30",
    ":30",
    "at :30",
    ":)",
    ":D",
    "http://nas",
    "std::move",
    "C:\\temp",
    "Note: yes",
    "a:bc",
  ];
  for (const text of [...texts, "`puts :name", "```ruby\nputs :name"]) expect(asked(text), text).toBeNull();
});

test("a code between colons is whole", () => {
  expect(["ok :smile:", "好的:+1:", ":100:"].map(code)).toEqual(["smile", "+1", "100"]);
  expect(["10:30:", "a::b:", "`:smile:", "10:30:15:"].map(code)).toEqual([null, null, null, null]);
});

test("an at sign calls somebody, but in an address of mail", () => {
  expect(asked("请@zw")).toEqual({ kind: "person", from: 1, word: "zw", sure: true });
  expect(asked("hi ＠")).toEqual({ kind: "person", from: 3, word: "", sure: false });
  for (const text of ["mail@acme", "a.b@c", "@anna hello", "`@anna"]) expect(asked(text), text).toBeNull();
});

test("a slash at the beginning asks for a command, also the one of a Chinese input method", () => {
  expect(asked("/de")).toEqual({ kind: "command", from: 0, word: "de", sure: true });
  expect(asked("、部")).toEqual({ kind: "command", from: 0, word: "部", sure: true });
  expect(asked("/")).toEqual({ kind: "command", from: 0, word: "", sure: false });
  for (const text of ["/etc/hosts", "either/or", "/deploy web", "see /de", "\n/de"])
    expect(asked(text), text).toBeNull();
});
