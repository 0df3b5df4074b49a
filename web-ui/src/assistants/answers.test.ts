// @vitest-environment happy-dom
import { beforeEach, expect, test, vi } from "vitest";
import { answers, clearAnswers, finishAnswer, receivePart, refreshAnswers } from "./answers";
import { type AnswerPart, listAnswers } from "./calls";

vi.mock("./calls");

const part = (offset: number, text: string, more: Partial<AnswerPart> = {}): AnswerPart => ({
  question_id: "1",
  channel_id: "2",
  sender_id: "3",
  attempt: "a",
  state: "writing",
  offset,
  text,
  ...more,
});
const shown = () => answers.get().map(({ text }) => text);
const serverHas = (...items: AnswerPart[]) => vi.mocked(listAnswers).mockReset().mockResolvedValue({ items });

beforeEach(clearAnswers);

test("parts append or rewrite at UTF-16 offsets, and a new attempt starts again", () => {
  for (const next of [part(0, "好😀"), part(3, " no"), part(4, "yes")]) receivePart(next);
  expect(shown()).toEqual(["好😀 yes"]);
  receivePart(part(0, "B", { attempt: "b" }));
  expect(shown()).toEqual(["B"]);
  receivePart(part(0, "", { state: "ended" }));
  expect(shown()).toEqual([]);
});

test.each([
  ["a gap", "a", "o"],
  ["the middle of another attempt", "b", "older text"],
])("%s is fetched once, and parts that arrive meanwhile are kept", async (_, attempt, before) => {
  serverHas(part(0, "one two", { attempt }));
  for (const next of [part(0, before), part(4, "two", { attempt }), part(7, " three", { attempt })]) receivePart(next);
  expect(shown()).toEqual([before]);
  await expect.poll(shown).toEqual(["one two three"]);
  expect(listAnswers).toHaveBeenCalledOnce();
});

test("neither a late part nor a late list brings back a stored answer", async () => {
  serverHas(part(0, "late"));
  const fetching = refreshAnswers();
  finishAnswer("1", "3");
  receivePart(part(0, "late"));
  await fetching;
  expect(shown()).toEqual([]);
});

test("a keyword reply to the same question leaves the answer open; a list without it ends it", async () => {
  receivePart(part(0, "open"));
  finishAnswer("1", "9");
  expect(shown()).toEqual(["open"]);
  serverHas();
  await refreshAnswers();
  expect(shown()).toEqual([]);
});

test("a list that arrives after sign-out is dropped", async () => {
  serverHas(part(0, "private"));
  const fetching = refreshAnswers();
  clearAnswers();
  await fetching;
  expect(shown()).toEqual([]);
});
