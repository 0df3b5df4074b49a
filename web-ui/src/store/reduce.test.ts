// @vitest-environment happy-dom
import { describe, expect, test } from "vitest";
import type { ChannelEntry, Message, User } from "../api/types";
import { dropExpired } from "./copies";
import * as reduce from "./reduce";
import { entryOf, initialState, type LiveState, replyCount, unreadCount } from "./state";

const person = (id: string, over: Partial<User> = {}): User => ({
  id,
  username: `u${id}`,
  display_name: `User ${id}`,
  role: "member",
  locale: "",
  disabled: false,
  version: 1,
  created_ms: 0,
  must_change_password: false,
  ...over,
});

const entry = (id: string, lastSeq: number, readSeq: number): ChannelEntry => ({
  channel: {
    id,
    kind: "public",
    name: `c${id}`,
    topic: "",
    creator_id: "1",
    created_ms: 0,
    archived: false,
    version: 1,
    direct_user_ids: [],
    last_seq: lastSeq,
    last_ms: 0,
    member_count: 2,
  },
  member: { role: "member", joined_ms: 0, read_seq: readSeq, notify: "all" },
  may: { read: true, write: true, moderate: false, manage: false, add: true, join: false },
});

const message = (seq: number, over: Partial<Message> = {}): Message => ({
  id: String(seq),
  channel_id: "7",
  seq,
  sender_id: "2",
  client_id: `c${seq}`,
  body: "hi",
  version: 1,
  created_ms: seq,
  edited_ms: null,
  deleted_ms: null,
  ...over,
});

function start(): LiveState {
  const settings = {
    version: 1,
    organisation: "Org",
    default_locale: "en",
    time_zone: "UTC",
    session_days: 30,
    edit_window_seconds: 0,
  };
  return reduce.setChannels(initialState(person("1"), settings), [entry("7", 3, 3)]);
}

const created = (m: Message) => ({ event: "message.created", pos: "9", message: m }) as const;

describe("unread", () => {
  test("stays at nothing when one writes oneself, also from another device", () => {
    const state = reduce.reduceEvent(start(), created(message(4, { sender_id: "1" })), 0);
    expect(state.channels["7"]?.member.read_seq).toBe(4);
  });

  test("grows with a message and shrinks with the read mark, which never goes back", () => {
    let state = reduce.reduceEvent(start(), created(message(4)), 0);
    expect(unreadCount(state.channels["7"] as ChannelEntry)).toBe(1);
    state = reduce.reduceEvent(state, { event: "read", pos: "10", channel_id: "7", user_id: "1", read_seq: 4 }, 0);
    expect(unreadCount(state.channels["7"] as ChannelEntry)).toBe(0);
    state = reduce.reduceEvent(state, { event: "read", pos: "11", channel_id: "7", user_id: "1", read_seq: 2 }, 0);
    expect(unreadCount(state.channels["7"] as ChannelEntry)).toBe(0);
  });
  test("is not touched by a repeated event or by a list fetched before it", () => {
    let state = reduce.reduceEvent(start(), created(message(4)), 0);
    state = reduce.reduceEvent(state, created(message(4)), 0);
    state = reduce.setChannels(state, [entry("7", 3, 3)]);
    expect(unreadCount(state.channels["7"] as ChannelEntry)).toBe(1);
  });
});

describe("channels", () => {
  test("being removed drops the channel and its messages", () => {
    let state = start();
    const page = { items: [message(3)], last_seq: 3, has_before: false, has_after: false, pos: "1" };
    state = reduce.pageFetched(state, "7", page, "replace");
    state = reduce.reduceEvent(state, { event: "member.removed", pos: "10", channel_id: "7", user_id: "1" }, 0);
    expect([state.channels["7"], state.timelines["7"]]).toEqual([undefined, undefined]);
  });
  test("an older version of a channel is ignored, the head never goes back", () => {
    const newer = { ...entry("7", 2, 0).channel, version: 3, name: "new" };
    let state = reduce.reduceEvent(start(), { event: "channel.updated", pos: "10", channel: newer }, 0);
    state = reduce.reduceEvent(
      state,
      { event: "channel.updated", pos: "9", channel: { ...newer, version: 2, name: "old" } },
      0,
    );
    expect([state.channels["7"]?.channel.name, state.channels["7"]?.channel.last_seq]).toEqual(["new", 3]);
  });
});

describe("outbox", () => {
  const item = {
    client_id: "c4",
    channel_id: "7",
    body: "hi",
    created_ms: 0,
    status: "sending",
    code: null,
  } as const;
  test("the own message from the stream confirms it", () => {
    const state = reduce.putOutbox(start(), item);
    expect(reduce.reduceEvent(state, created(message(4, { sender_id: "1" })), 0).outbox).toEqual([]);
  });
  test("somebody else's message with the same client id does not", () => {
    const state = reduce.putOutbox(start(), item);
    expect(reduce.reduceEvent(state, created(message(4, { sender_id: "2" })), 0).outbox).toHaveLength(1);
  });
  test("a fetched page confirms it too", () => {
    const state = reduce.putOutbox(start(), item);
    const page = { items: [message(4, { sender_id: "1" })], last_seq: 4, has_before: true, has_after: false, pos: "1" };
    expect(reduce.pageFetched(state, "7", page, "replace").outbox).toEqual([]);
  });
  test("putting it again replaces it in its place", () => {
    let state = reduce.putOutbox(reduce.putOutbox(start(), item), { ...item, client_id: "c5" });
    state = reduce.putOutbox(state, { ...item, status: "failed", code: "forbidden" });
    expect(state.outbox.map((held) => [held.client_id, held.status])).toEqual([
      ["c4", "failed"],
      ["c5", "sending"],
    ]);
  });
});

describe("people", () => {
  test("typing ends by time and by the message", () => {
    const typed = reduce.reduceEvent(start(), { event: "typing", channel_id: "7", user_id: "2" }, 1000);
    expect(typed.typing["7"]).toEqual({ "2": 1000 + reduce.TYPING_SHOWN_MS });
    expect(reduce.expireTyping(typed, 1001)).toBe(typed);
    expect(reduce.expireTyping(typed, 1000 + reduce.TYPING_SHOWN_MS).typing).toEqual({});
    expect(reduce.reduceEvent(typed, created(message(4)), 1001).typing["7"]).toEqual({});
  });
  test("own typing is not shown", () => {
    const state = start();
    expect(reduce.reduceEvent(state, { event: "typing", channel_id: "7", user_id: "1" }, 0)).toBe(state);
  });
  test("presence comes and goes", () => {
    let state = reduce.reduceEvent(start(), { event: "presence", online: ["2", "3"], offline: [] }, 0);
    state = reduce.reduceEvent(state, { event: "presence", online: [], offline: ["2"] }, 0);
    expect([...state.online]).toEqual(["3"]);
  });
  test("an older record of a person is ignored and the own record follows", () => {
    let state = reduce.reduceEvent(
      start(),
      { event: "user.updated", pos: "5", user: person("1", { version: 3, display_name: "New" }) },
      0,
    );
    state = reduce.reduceEvent(
      state,
      { event: "user.updated", pos: "4", user: person("1", { version: 2, display_name: "Old" }) },
      0,
    );
    expect(state.me.display_name).toBe("New");
  });
});

describe("what one may do", () => {
  const me = person("1");
  const settings = { version: 1 } as LiveState["settings"];
  const state = reduce.setChannels(initialState(me, settings), [entry("7", 3, 3), entry("8", 1, 1)]);
  const touched = (event: Parameters<typeof reduce.rightsTouched>[1]) => reduce.rightsTouched(state, event);

  test("is asked anew when a role or the channel changes", () => {
    const channel = entry("7", 3, 3).channel;
    expect(touched({ event: "channel.updated", pos: "1", channel: { ...channel, archived: true } })).toEqual(["7"]);
    expect(touched({ event: "channel.updated", pos: "1", channel: { ...channel, topic: "x" } })).toEqual([]);
    const member = (user_id: string) => ({ user_id, role: "manager" as const, joined_ms: 0 });
    expect(touched({ event: "member.updated", pos: "1", channel_id: "7", member: member("1") })).toEqual(["7"]);
    expect(touched({ event: "member.updated", pos: "1", channel_id: "7", member: member("2") })).toEqual([]);
    expect(touched({ event: "user.updated", pos: "1", user: person("1", { role: "admin" }) })).toEqual(["7", "8"]);
  });

  test("is what the newest answer says", () => {
    const may = { ...entry("7", 3, 3).may, manage: true };
    expect(reduce.putEntry(state, { ...entry("7", 3, 3), may }).channels["7"]?.may).toEqual(may);
  });
});

describe("what a list of conversations shows", () => {
  test("the last line is the newest message, as it was edited", () => {
    let state = reduce.reduceEvent(start(), created(message(4, { body: "first" })), 0);
    state = reduce.reduceEvent(state, created(message(3, { body: "older" })), 0);
    expect(state.newest["7"]?.body).toBe("first");
    const edited = { event: "message.updated", pos: "9", message: message(4, { body: "better", version: 2 }) } as const;
    expect(reduce.reduceEvent(state, edited, 0).newest["7"]?.body).toBe("better");
  });
});

test("an away reply in the user's name leaves the conversation unread", () => {
  const state = reduce.putEntry(initialState(person("1"), {} as LiveState["settings"]), entry("7", 1, 0));
  const reply = message(2, { sender_id: "1", automatic: { kind: "away", end: "done", citations: [], links: [] } });
  const next = reduce.reduceEvent(state, { event: "message.created", pos: "1", message: reply }, 0);
  expect(next.channels["7"]?.member.read_seq).toBe(0);
});

describe("expiry", () => {
  const expired = (first_seq: number) =>
    ({ event: "messages.expired", pos: "9", channel_id: "7", first_seq, before_ms: first_seq }) as const;
  const page = (items: Message[], first_seq: number, last_seq: number) => ({
    items,
    first_seq,
    last_seq,
    has_before: false,
    has_after: false,
    pos: "9",
  });
  const unread = (state: LiveState) => unreadCount(state.channels["7"] as ChannelEntry);
  const showing = (...items: Message[]) =>
    reduce.pageFetched(start(), "7", page(items, 1, items.at(-1)?.seq ?? 0), "replace");

  test("expired messages are not unread, even if marked so, and older news does not bring them back", () => {
    let state = reduce.reduceEvent(reduce.putEntry(start(), entry("7", 10, 3)), expired(8), 0);
    expect(unread(state)).toBe(3);
    state = reduce.putUnreadMark(state, "7", { seq: 2, read_seq: 7 });
    state = reduce.reduceEvent(reduce.putEntry(state, entry("7", 10, 3)), expired(5), 0);
    state = reduce.reduceEvent(state, { event: "channel.updated", pos: "8", channel: entry("7", 10, 3).channel }, 0);
    expect(unread(state)).toBe(3);
  });

  test("a conversation that has expired completely has no gap to fill", () => {
    const state = reduce.pageFetched(showing(message(3)), "7", page([], 10, 9), "after");
    expect(state.timelines["7"]).toEqual({ messages: [], hasBefore: false, hasAfter: false });
    expect(unread(state)).toBe(0);
  });

  test("a page that starts above the window replaces it", () => {
    const state = reduce.pageFetched(showing(message(3)), "7", page([message(9)], 9, 9), "after");
    expect(state.timelines["7"]).toEqual({ messages: [message(9)], hasBefore: false, hasAfter: false });
  });

  test("no copy keeps the text, and unaffected timelines stay", () => {
    const old = message(3, { body: "marigold" });
    const quoting = message(9, { quote: { seq: 3, sender_id: "2", body: old.body } });
    const reply = { ...old, channel_id: "70", root: { channel_id: "7", seq: 3 } };
    let state = reduce.messagesSeen({ ...showing(quoting), roots: { 70: old } }, [quoting, reply]);
    state = reduce.pageFetched(state, "70", page([reply], 1, 3), "replace");
    expect(JSON.stringify(dropExpired(state, "7", 5))).not.toContain("marigold");
    expect(dropExpired(state, "8", 5)).toEqual(state);
    expect(dropExpired(showing(message(9)), "7", 5).timelines).toHaveProperty("7");
  });

  test("a thread has its own first reply", () => {
    const thread = { id: "70", last_seq: 5, last_ms: 0, people: [], deleted_seqs: [1, 4] };
    const state = reduce.putThread(reduce.reduceEvent(start(), expired(4), 0), {
      root: message(1, { thread }),
      read_seq: 0,
      quiet: false,
    });
    expect(unreadCount(entryOf(state, "70") as ChannelEntry)).toBe(3);
    expect(replyCount({ ...thread, first_seq: 3 })).toBe(2);
  });
});
