// @vitest-environment happy-dom
import { beforeEach, expect, test, vi } from "vitest";
import * as calls from "../api/calls";
import type { ChannelEntry, Notification, Settings, User } from "../api/types";
import type { LiveEvent } from "../realtime/events";
import { NotificationFeed } from "./notification-feed";
import { inboxOf } from "./notifications";
import { readTo } from "./reduce";
import { callCount, initialState, type LiveState } from "./state";

vi.mock("../api/calls", () => ({ notifications: vi.fn() }));

const entry = {
  channel: { id: "7", kind: "public", last_seq: 9 },
  member: { read_seq: 2, notify: "mentions" },
} as ChannelEntry;
const note = (seq: number, over: Partial<Notification> = {}): Notification => ({
  id: `m${seq}`,
  reason: "mention",
  channel_id: "7",
  seq,
  sender_id: "2",
  body: "look",
  at_ms: seq,
  ...over,
});
const reply = (seq: number) =>
  note(seq, { id: `r${seq}`, reason: "reply", channel_id: "70", root: { channel_id: "7", seq: 1 } });
const told = (notification: Notification, quiet = false): LiveEvent => ({ event: "notification", notification, quiet });

let state: LiveState;
let feed: NotificationFeed;
let heard: string[];
const ids = () => state.notifications.map(({ id }) => id);

/** Lets the feed fetch this list, with `meanwhile` happening before the answer. */
async function fetchList(items: Notification[], meanwhile = () => {}) {
  vi.mocked(calls.notifications).mockResolvedValueOnce({ items, quiet: false });
  feed.catchUp();
  meanwhile();
  await new Promise((resolve) => setTimeout(resolve));
}

beforeEach(() => {
  state = { ...initialState({ id: "1" } as User, {} as Settings), channels: { "7": entry } };
  heard = [];
  const apply = (change: (held: LiveState) => LiveState) => {
    state = change(state);
  };
  feed = new NotificationFeed({ get: () => state, apply, prepare: () => {} });
  feed.listen(({ id }) => heard.push(id));
});

test("a notification is announced once, also after an edit, and not in quiet hours or when it is read already", () => {
  feed.hear(told(note(4)));
  feed.hear({ event: "message.updated", message: { id: "m4" } } as LiveEvent);
  expect(ids()).toEqual([]);
  for (const event of [told(note(4)), told(note(5), true), told(note(2))]) feed.hear(event);
  expect([ids(), heard]).toEqual([["m5", "m4"], ["m4"]]);
  expect(callCount(state, entry)).toBe(2);
});

test("reading ends mentions and replies, but not requests to confirm or reminders", () => {
  for (const item of [note(3), note(4, { reason: "confirm" }), note(5, { reason: "reminder" }), reply(1), reply(2)])
    feed.hear(told(item));
  expect(inboxOf(state.notifications).map(({ count }) => count)).toEqual([1, 1, 1, 2]);
  state = readTo(readTo(state, "7", 9), "70", 1);
  expect(ids()).toEqual(["m5", "m4", "r2"]);
  feed.hear({ event: "message.confirmed", channel_id: "7", seq: 4, user_id: "1" } as LiveEvent);
  feed.hear({ event: "planned.updated", planned: { id: "m5" }, ended: true } as LiveEvent);
  expect(ids()).toEqual(["r2"]);
});

test("what came while the connection was down is announced, but not what waited when the page opened", async () => {
  await fetchList([note(3)], () => feed.hear(told(note(4))));
  expect([ids(), heard]).toEqual([["m4", "m3"], ["m4"]]);
  await fetchList([note(6), note(5), note(4), note(3), reply(1)]);
  expect(heard).toEqual(["m4", "m6", "r1"]);
});

test("a fetch that overtakes the event does not silence it, and an edit of an old message is silent", async () => {
  await fetchList([note(4), note(3)]);
  feed.hear(told(note(4)));
  feed.hear({ event: "message.updated", message: { id: "m3" } } as LiveEvent);
  feed.hear(told(note(3)));
  expect(heard).toEqual(["m4"]);
});

test("reading the copy in the channel ends the notification of its reply", () => {
  for (const item of [{ ...reply(1), copy_seq: 9 }, reply(2)]) feed.hear(told(item));
  state = readTo(state, "7", 9);
  expect(ids()).toEqual(["r2"]);
});
