// @vitest-environment happy-dom
import { expect, test } from "vitest";
import type { ChannelEntry, Message } from "../api/types";
import * as reduce from "./reduce";
import { firstUnread, initialState, type LiveState, unreadCount } from "./state";

/** A channel with so many messages, three of them read. */
const entry = (last_seq: number, over = {}) =>
  ({ channel: { id: "7", version: 1, last_seq, last_ms: 0 }, member: { read_seq: 3 }, ...over }) as ChannelEntry;
const message = (seq: number, over = {}) => ({ channel_id: "7", seq, sender_id: "2", version: 1, ...over }) as Message;
const start = () =>
  reduce.setChannels(initialState({ id: "1" } as LiveState["me"], {} as LiveState["settings"]), [entry(6)]);
const gone = (seq: number) =>
  ({ event: "message.updated", pos: "10", message: message(seq, { version: 2, deleted_ms: 9 }) }) as const;
const told = (state: LiveState) => {
  const held = state.channels["7"] as ChannelEntry;
  return [unreadCount(held), firstUnread(held)];
};

test("a message that was taken back is not to be read, and nothing begins with it", () => {
  const state = reduce.reduceEvent(start(), gone(4), 0);
  expect(told(state)).toEqual([2, 5]);
  expect(reduce.reduceEvent(state, gone(4), 0)).toBe(state);
  expect(told(reduce.readTo(state, "7", 5))).toEqual([1, 6]);
  expect(told(reduce.reduceEvent(reduce.reduceEvent(state, gone(5), 0), gone(6), 0))).toEqual([0, null]);
});

test("deletions are known from the fetched list, and stay known after an older one", () => {
  const state = reduce.setChannels(start(), [entry(6, { deleted_seqs: [2, 5] })]);
  expect(told(state)).toEqual([2, 4]);
  expect(told(reduce.setChannels(state, [entry(6)]))).toEqual([2, 4]);
});
