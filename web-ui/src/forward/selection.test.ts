import { expect, test } from "vitest";
import type { Message } from "../api/types";
import { SELECTED_MAX } from "./limits";
import { isSelectable, refreshed, type Selection, toggled } from "./selection";

const message = (channel_id: string, seq: number, over: Partial<Message> = {}) =>
  ({ channel_id, seq, version: 1, body: "", ...over }) as Message;
const root = message("channel", 9);
const reply = (seq: number, over: Partial<Message> = {}) => message("thread", seq, { root, ...over });
const startAt = (first: Message): Selection => ({ streamId: "thread", root, messages: [first], anchor: first });
const places = ({ messages }: Selection) => messages.map((one) => `${one.channel_id} ${one.seq}`);

test("a selection is in the order of the conversation, with a thread's root first", () => {
  const selection = [root, reply(9), reply(1)].reduce((held, one) => toggled(held, one), startAt(reply(3)));
  expect(places(selection)).toEqual(["channel 9", "thread 1", "thread 3", "thread 9"]);
  expect(places(toggled(selection, reply(9)))).toEqual(["channel 9", "thread 1", "thread 3"]);
  expect(isSelectable(selection, message("channel", 3))).toBe(false);
});

test("a range skips deleted messages and notices, and stops at the limit", () => {
  const loaded = [reply(1), reply(2, { deleted_ms: 5 }), reply(3, { added: ["4"] }), reply(4), reply(5)];
  expect(places(toggled(startAt(reply(4)), root, loaded))).toEqual(["channel 9", "thread 1", "thread 4"]);
  const many = Array.from({ length: SELECTED_MAX + 5 }, (_, at) => reply(at + 1));
  expect(toggled(startAt(reply(1)), reply(many.length), many).messages).toEqual(many.slice(0, SELECTED_MAX));
});

test("a selected message follows its edits and leaves when it is deleted", () => {
  const selection = startAt(reply(1));
  expect(refreshed(selection, reply(1))).toBe(selection);
  expect(refreshed(selection, reply(1, { version: 2, body: "new" })).messages[0]?.body).toBe("new");
  expect(refreshed(selection, reply(1, { version: 2, deleted_ms: 5 })).messages).toEqual([]);
});
