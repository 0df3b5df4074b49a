// @vitest-environment happy-dom
import { describe, expect, test } from "vitest";
import type { Message, Settings, User } from "../api/types";
import { reacted, reduceMarks } from "./marks";
import { initialState } from "./state";
import { applyUpdated } from "./timeline";

const me = { id: "1", username: "ann" } as User;
const plain = { id: "9", channel_id: "7", seq: 3, body: "hello", version: 1, deleted_ms: null } as Message;

function stateWith(message: Message) {
  const timeline = { messages: [message], hasBefore: false, hasAfter: false };
  return { ...initialState(me, {} as Settings), newest: {}, roots: {}, timelines: { "7": timeline } };
}

const place = { channel_id: "7", seq: 3, pos: "5" };
const thumb = { ...place, event: "message.reacted", emoji: "👍", user_id: "2", count: 4, added: true } as const;

describe("a reaction", () => {
  test("says how many there are now, and may come twice", () => {
    const once = reduceMarks(stateWith(plain), thumb);
    const twice = reduceMarks(once, thumb);
    for (const state of [once, twice]) {
      expect(state.timelines["7"]?.messages[0]?.reactions).toEqual([{ emoji: "👍", count: 4, mine: false }]);
    }
    expect(
      reduceMarks(twice, { ...thumb, user_id: "1", count: 5 }).timelines["7"]?.messages[0]?.reactions?.[0]?.mine,
    ).toBe(true);
  });
  test("keeps its place and its form, and goes with the last one", () => {
    const held = {
      ...plain,
      reactions: [
        { emoji: "❤", count: 1, mine: true },
        { emoji: "👍", count: 2 },
      ],
    };
    const more = reacted(held, { emoji: "❤️", count: 2, added: true }, false);
    expect(more.reactions?.map(({ emoji, count, mine }) => [emoji, count, mine])).toEqual([
      ["❤", 2, true],
      ["👍", 2, undefined],
    ]);
    expect(reacted(held, { emoji: "❤️", count: 0, added: false }, true).reactions).toEqual([{ emoji: "👍", count: 2 }]);
  });
  test("to a message that is not held, or that is gone, changes nothing", () => {
    const gone = stateWith({ ...plain, deleted_ms: 5 });
    expect(reduceMarks(gone, thumb)).toBe(gone);
    const other = stateWith(plain);
    expect(reduceMarks(other, { ...thumb, seq: 4 })).toBe(other);
  });
});

test("an edit keeps what is on the message, a deletion takes it off", () => {
  const held = { ...plain, reactions: [{ emoji: "👍", count: 2 }], pinned: true, saved: true };
  const timeline = { messages: [held], hasBefore: false, hasAfter: false };
  const edited = applyUpdated<Message>(timeline, { ...plain, body: "hi", version: 2 });
  expect(edited.messages[0]).toEqual({ ...held, body: "hi", version: 2 });
  const deleted = { ...plain, body: "", version: 2, deleted_ms: 6 };
  expect(applyUpdated<Message>(timeline, deleted).messages[0]).toEqual(deleted);
});

test("the counts of a large channel replace those that changed, and keep what is one's own", () => {
  const reactions = [
    { emoji: "👍", count: 2, mine: true },
    { emoji: "🎉", count: 1, mine: false },
    { emoji: "❤", count: 3, mine: false },
  ];
  const held = stateWith({ ...plain, reactions, receipt: { confirmed: 1, mine: true } });
  const changed = [
    { emoji: "👍", count: 90 },
    { emoji: "🎉", count: 0 },
  ];
  const after = (confirmed: number | null) =>
    reduceMarks(held, { ...place, event: "message.counts", reactions: changed, confirmed }).timelines["7"]?.messages[0];
  expect(after(70)?.reactions).toEqual([{ emoji: "👍", count: 90, mine: true }, reactions[2]]);
  expect([after(70)?.receipt, after(null)?.receipt?.confirmed]).toEqual([{ confirmed: 70, mine: true }, 1]);
});
