// Pure changes of the live state. Every one may be applied twice, or late, without harm: the stream repeats events after
// a resume and a fetched state may already contain them.

import type { ThreadEntry } from "../api/calls";
import type { Channel, ChannelEntry, Message, MessagePage, Sidebar, User } from "../api/types";
import type { LiveEvent } from "../realtime/events";
import { isReadBySending } from "./client-id";
import { updateQuotes, withMessage } from "./copies";
import { reduceMarks } from "./marks";
import { notificationsRead } from "./notifications";
import { reducePolls } from "./polls";
import { FIRST_PEOPLE, type Snapshot } from "./snapshot";
import { entryOf, isWrittenBy, type LiveState, type OutboxItem, type Thread } from "./state";
import { addCreated, applyUpdated, type Merge, mergePage, type Timeline } from "./timeline";

type Marked = NonNullable<ChannelEntry["unread_from"]> & { channel_id: string };

/** How long a sign of typing is shown after the last event. */
export const TYPING_SHOWN_MS = 6_000;

export function reduceEvent(held: LiveState, event: LiveEvent, nowMs: number): LiveState {
  const state = event.event === "message.updated" ? deletionSeen(held, event.message) : held;
  switch (event.event) {
    case "message.created":
      return messageCreated(state, event.message);
    case "message.updated":
      return withMessage(updateQuotes(state, event.message), event.message, (held) => newerOf(held, event.message));
    case "messages.expired":
      return raiseFirstSeq(state, event.channel_id, event.first_seq);
    case "channel.created":
      return putEntry(state, event.entry);
    case "channel.updated":
      return withEntry(state, event.channel.id, (entry) =>
        event.channel.version < entry.channel.version
          ? entry
          : {
              ...entry,
              channel: { ...event.channel, ...highestSeqs(event.channel, entry.channel) },
            },
      );
    case "member.added":
    case "member.updated":
      return bumpMembers(
        ownRoleChanged(state, event.channel_id, event.member.user_id, event.member.role),
        event.channel_id,
      );
    case "member.removed":
      return event.user_id === state.me.id
        ? dropChannel(state, event.channel_id)
        : bumpMembers(state, event.channel_id);
    case "members.changed":
      return bumpMembers(state, event.channel_id);
    case "following.updated":
      return withThread(state, event.thread_id, (thread) => ({
        ...thread,
        // The server hears a moment later what was read here.
        read_seq: event.read_seq == null ? null : Math.max(event.read_seq, thread.read_seq ?? 0),
        quiet: event.quiet,
        unread_from: event.read_seq == null ? undefined : thread.unread_from,
      }));
    case "read":
      return event.user_id === state.me.id ? readTo(state, event.channel_id, event.read_seq) : state;
    case "membership.updated":
      return withEntry(state, event.channel_id, (entry) => ({
        ...entry,
        member: { ...event.member, read_seq: Math.max(event.member.read_seq, entry.member.read_seq) },
      }));
    case "conversation.closed":
      return putClosed(state, event.channel_id, event.last_seq ?? undefined);
    case "unread.marked":
      return putUnreadMark(state, event.channel_id, event.from ?? undefined);
    case "user.created":
      return Object.keys(state.users).length < FIRST_PEOPLE ? putUsers(state, [event.user]) : state;
    case "user.updated":
    case "webhook.updated":
      return putUsers(state, [event.user]);
    case "settings.updated":
      return event.settings.version < state.settings.version ? state : { ...state, settings: event.settings };
    case "typing":
      return typingSeen(state, event.channel_id, event.user_id, nowMs);
    case "presence":
      return presenceChanged(state, event.online, event.offline);
    case "watched": {
      const those = (online: boolean) => event.people.filter((one) => one.online === online).map((one) => one.user_id);
      const changed = event.people.flatMap((one) => one.user ?? []);
      return presenceChanged(putUsers(state, changed), those(true), those(false));
    }
    default:
      return reduceMarks(reducePolls(state, event), event);
  }
}

/** Both ends of a conversation only move forward. */
function highestSeqs(one: Channel, other: Channel): Pick<Channel, "first_seq" | "last_seq"> {
  const first_seq = Math.max(one.first_seq ?? 0, other.first_seq ?? 0);
  return { ...(first_seq ? { first_seq } : {}), last_seq: Math.max(one.last_seq, other.last_seq) };
}

/** The messages below `first_seq` of a conversation or thread have expired, so they count as read. */
function raiseFirstSeq(state: LiveState, id: string, first_seq: number): LiveState {
  if (first_seq <= (entryOf(state, id)?.channel.first_seq ?? 0)) return state;
  const next = state.threads[id]
    ? withThread(state, id, (thread) => ({ ...thread, first_seq }))
    : withEntry(state, id, (entry) => ({ ...entry, channel: { ...entry.channel, first_seq } }));
  return readTo(next, id, first_seq - 1);
}

function messageCreated(held: LiveState, message: Message): LiveState {
  const state = message.root ? answered(held, message, message.root) : held;
  let next = withEntry(state, message.channel_id, (entry) =>
    message.seq <= entry.channel.last_seq
      ? entry
      : {
          ...entry,
          // What arrived late has an older time.
          channel: {
            ...entry.channel,
            last_seq: message.seq,
            last_ms: Math.max(entry.channel.last_ms, message.created_ms),
          },
        },
  );
  next = withTimeline(messagesSeen(next, [message]), message.channel_id, (held) => addCreated(held, message));
  if (message.sender_id === state.me.id) {
    next = dropOutbox(next, message.client_id);
    const read = entryOf(next, message.channel_id)?.member.read_seq ?? 0;
    const isRead = isWrittenBy(message, state.me.id) && isReadBySending(message, read);
    next = isRead ? readTo(next, message.channel_id, message.seq) : skipUnread(next, message, "own_seqs");
  }
  return typingOver(next, message.channel_id, message.sender_id);
}

/** An answer: its thread goes on, and the message that it answers tells of it. */
function answered(state: LiveState, message: Message, root: Thread["root"]): LiveState {
  const { channel_id: id, seq, created_ms, sender_id } = message;
  const next = withThread(state, id, (thread) =>
    seq <= thread.last_seq ? thread : { ...thread, last_seq: seq, last_ms: Math.max(thread.last_ms, created_ms) },
  );
  return withMessage(next, root, (asked) => {
    if ((asked.thread?.last_seq ?? 0) >= seq) return asked;
    const people = [sender_id, ...(asked.thread?.people ?? []).filter((other) => other !== sender_id)].slice(0, 5);
    return { ...asked, thread: { ...asked.thread, id, last_seq: seq, last_ms: created_ms, people } };
  });
}

/** Threads as fetched. */
export function putThreads(state: LiveState, threads: Readonly<Record<string, Thread>>): LiveState {
  const next = { ...state.threads };
  for (const [id, thread] of Object.entries(threads)) {
    const held = next[id];
    const read = Math.max(held?.read_seq ?? 0, thread.read_seq ?? 0);
    next[id] = {
      ...thread,
      first_seq: thread.first_seq ?? held?.first_seq,
      // A reply may have come while the thread was being fetched.
      last_seq: Math.max(held?.last_seq ?? 0, thread.last_seq, state.newest[id]?.seq ?? 0),
      last_ms: Math.max(held?.last_ms ?? 0, thread.last_ms),
      read_seq: thread.read_seq === null ? null : read,
      deleted_seqs: joinSeqs(held?.deleted_seqs, thread.deleted_seqs),
      own_seqs: joinSeqs(held?.own_seqs, thread.own_seqs),
    };
  }
  return { ...state, threads: next };
}

/** The latest and the unread followed threads. Any other counts as not followed until it is fetched again. */
export function setFollowed(state: LiveState, followed: readonly (Thread & { thread_id: string })[]): LiveState {
  const unfollowed = Object.entries(state.threads).map(([id, thread]) => [id, { ...thread, read_seq: null }]);
  const fetched = followed.map(({ thread_id, ...thread }) => [thread_id, thread]);
  return putThreads(state, Object.fromEntries([...unfollowed, ...fetched]));
}

/** One thread with its root, as fetched. */
export function putThread(state: LiveState, { root, read_seq = null, quiet, unread_from }: ThreadEntry): LiveState {
  if (!root.thread) return state;
  const { id, people: _, ...replies } = root.thread;
  const thread = { ...replies, root: { channel_id: root.channel_id, seq: root.seq }, read_seq, quiet, unread_from };
  return putThreads({ ...state, roots: { ...state.roots, [id]: root } }, { [id]: thread });
}

/** Keeps of messages what lists of conversations show: the last line. */
export function messagesSeen(state: LiveState, messages: readonly Message[]): LiveState {
  const newest = { ...state.newest };
  for (const message of messages) {
    const { channel_id: id, seq } = message;
    const held = newest[id];
    if (seq >= (held?.seq ?? 0)) newest[id] = held?.seq === seq ? newerOf(held, message) : message;
  }
  return { ...state, newest };
}

function newerOf(held: Message, message: Message): Message {
  return applyUpdated({ messages: [held], hasBefore: false, hasAfter: false }, message).messages[0] ?? held;
}

/** The own list of channels as fetched; read marks and heads never go back. */
export function setChannels(state: LiveState, entries: readonly ChannelEntry[]): LiveState {
  const channels: Record<string, ChannelEntry> = {};
  for (const entry of entries) {
    const { id } = entry.channel;
    channels[id] = mergeEntry(state.channels[id], entry);
  }
  const timelines: Record<string, Timeline> = {};
  for (const [id, timeline] of Object.entries(state.timelines)) if (channels[id]) timelines[id] = timeline;
  return { ...state, channels, timelines };
}

/** How one arranges the list, and what is marked as unread, as fetched. */
export function setSidebar(
  state: LiveState,
  sidebar: Sidebar,
  unread: { items: readonly Marked[] },
  closed: readonly { channel_id: string; last_seq: number }[] = [],
): LiveState {
  const closedAt = new Map(closed.map((one) => [one.channel_id, one.last_seq]));
  const channels = Object.entries(state.channels).map(([id, entry]) => {
    const from = unread.items.find((mark) => mark.channel_id === id);
    return [id, { ...entry, unread_from: from, closed_seq: closedAt.get(id) }] as const;
  });
  return { ...state, sidebar, channels: Object.fromEntries(channels) };
}

export const putClosed = (state: LiveState, id: string, closed_seq: number | undefined): LiveState =>
  withEntry(state, id, (entry) => ({ ...entry, closed_seq }));

export function putEntry(state: LiveState, entry: ChannelEntry): LiveState {
  const id = entry.channel.id;
  return { ...state, channels: { ...state.channels, [id]: mergeEntry(state.channels[id], entry) } };
}

function mergeEntry(held: ChannelEntry | undefined, entry: ChannelEntry): ChannelEntry {
  if (!held) return entry;
  const { unread_from, closed_seq } = { ...held, ...entry };
  const channel = entry.channel.version < held.channel.version ? held.channel : entry.channel;
  return {
    channel: {
      ...channel,
      ...highestSeqs(held.channel, entry.channel),
      last_ms: Math.max(held.channel.last_ms, entry.channel.last_ms),
    },
    member: { ...entry.member, read_seq: Math.max(held.member.read_seq, entry.member.read_seq) },
    may: entry.may,
    unread_from,
    closed_seq,
    mentioned_seqs: held.mentioned_seqs,
    deleted_seqs: joinSeqs(held.deleted_seqs, entry.deleted_seqs),
    own_seqs: joinSeqs(held.own_seqs, entry.own_seqs),
  };
}

/** The channels in which an event may change what this user may do: the server is asked, not guessed at. */
export function rightsTouched(state: LiveState, event: LiveEvent): string[] {
  switch (event.event) {
    case "channel.updated": {
      const held = state.channels[event.channel.id];
      const differs = (field: "archived" | "only_managers_add") => held?.channel[field] !== event.channel[field];
      return held && (differs("archived") || differs("only_managers_add")) ? [event.channel.id] : [];
    }
    case "member.updated":
      return event.member.user_id === state.me.id && state.channels[event.channel_id] ? [event.channel_id] : [];
    case "user.updated":
      return event.user.id === state.me.id && event.user.role !== state.me.role ? Object.keys(state.channels) : [];
    default:
      return [];
  }
}

export function dropChannel(state: LiveState, id: string): LiveState {
  const { [id]: _entry, ...channels } = state.channels;
  const { [id]: _timeline, ...timelines } = state.timelines;
  const { [id]: _newest, ...newest } = state.newest;
  return { ...state, channels, timelines, newest };
}

export function readTo(held: LiveState, channelId: string, seq: number): LiveState {
  const state = notificationsRead(held, channelId, seq);
  if (state.threads[channelId]) {
    return withThread(state, channelId, (thread) =>
      thread.read_seq === null || seq <= thread.read_seq ? thread : { ...thread, read_seq: seq },
    );
  }
  return withEntry(state, channelId, (entry) =>
    seq <= entry.member.read_seq ? entry : { ...entry, member: { ...entry.member, read_seq: seq } },
  );
}

/** Marks a conversation or thread as unread, or removes the mark. */
export function putUnreadMark(state: LiveState, id: string, unread_from: ChannelEntry["unread_from"]): LiveState {
  if (state.threads[id]) return withThread(state, id, (thread) => ({ ...thread, unread_from }));
  return withEntry(state, id, (entry) => ({ ...entry, unread_from }));
}

export function putUsers(state: LiveState, users: readonly User[]): LiveState {
  const changed = users.filter((user) => {
    const held = state.users[user.id];
    return !held || user.version >= held.version;
  });
  if (changed.length === 0) return state;
  const next = { ...state.users };
  for (const user of changed) next[user.id] = user;
  return { ...state, users: next, me: next[state.me.id] ?? state.me };
}

/** A fetched page of messages, joined to what is held. */
export function pageFetched(state: LiveState, channelId: string, page: MessagePage, merge: Merge): LiveState {
  const known = entryOf(state, channelId)?.channel.last_seq ?? 0;
  const newest = Math.max(known, page.last_seq);
  const timeline = mergePage(state.timelines[channelId], page, merge, newest);
  const next = withEntry(raiseFirstSeq(state, channelId, page.first_seq ?? 0), channelId, (entry) =>
    newest > entry.channel.last_seq ? { ...entry, channel: { ...entry.channel, last_seq: newest } } : entry,
  );
  const sent = new Set(page.items.filter((message) => message.sender_id === state.me.id).map((m) => m.client_id));
  return {
    ...next,
    timelines: { ...next.timelines, [channelId]: timeline },
    outbox: next.outbox.some((item) => sent.has(item.client_id))
      ? next.outbox.filter((item) => !sent.has(item.client_id))
      : next.outbox,
  };
}

export function putOutbox(state: LiveState, item: OutboxItem): LiveState {
  const index = state.outbox.findIndex((held) => held.client_id === item.client_id);
  if (index < 0) return { ...state, outbox: [...state.outbox, item].sort((a, b) => a.created_ms - b.created_ms) };
  const outbox = [...state.outbox];
  outbox[index] = item;
  return { ...state, outbox };
}

export function dropOutbox(state: LiveState, clientId: string): LiveState {
  if (!state.outbox.some((item) => item.client_id === clientId)) return state;
  return { ...state, outbox: state.outbox.filter((item) => item.client_id !== clientId) };
}

/** Removes signs of typing that have run out; the same state when there are none. */
export function expireTyping(state: LiveState, nowMs: number): LiveState {
  let changed = false;
  const typing: Record<string, Record<string, number>> = {};
  for (const [channelId, people] of Object.entries(state.typing)) {
    const left = Object.entries(people).filter(([, until]) => until > nowMs);
    if (left.length !== Object.keys(people).length) changed = true;
    if (left.length > 0) typing[channelId] = Object.fromEntries(left);
  }
  return changed ? { ...state, typing } : state;
}

function typingSeen(state: LiveState, channelId: string, userId: string, nowMs: number): LiveState {
  if (userId === state.me.id) return state;
  const people = { ...state.typing[channelId], [userId]: nowMs + TYPING_SHOWN_MS };
  return { ...state, typing: { ...state.typing, [channelId]: people } };
}

function typingOver(state: LiveState, channelId: string, userId: string): LiveState {
  const people = state.typing[channelId];
  if (!people || !(userId in people)) return state;
  const { [userId]: _gone, ...left } = people;
  return { ...state, typing: { ...state.typing, [channelId]: left } };
}

function presenceChanged(state: LiveState, online: readonly string[], offline: readonly string[]): LiveState {
  const next = new Set(state.online);
  for (const id of online) next.add(id);
  for (const id of offline) next.delete(id);
  return { ...state, online: next };
}

function ownRoleChanged(state: LiveState, channelId: string, userId: string, role: "member" | "manager"): LiveState {
  if (userId !== state.me.id) return state;
  return withEntry(state, channelId, (entry) => ({ ...entry, member: { ...entry.member, role } }));
}

function bumpMembers(state: LiveState, channelId: string): LiveState {
  return { ...state, memberEpoch: { ...state.memberEpoch, [channelId]: (state.memberEpoch[channelId] ?? 0) + 1 } };
}

function withThread(state: LiveState, id: string, change: (thread: Thread) => Thread): LiveState {
  const thread = state.threads[id];
  if (!thread) return state;
  const next = change(thread);
  return next === thread ? state : { ...state, threads: { ...state.threads, [id]: next } };
}

export function withEntry(state: LiveState, id: string, change: (entry: ChannelEntry) => ChannelEntry): LiveState {
  const entry = state.channels[id];
  if (!entry) return state;
  const next = change(entry);
  return next === entry ? state : { ...state, channels: { ...state.channels, [id]: next } };
}

function withTimeline(state: LiveState, id: string, change: (held: Timeline) => Timeline): LiveState {
  const held = state.timelines[id];
  if (!held) return state;
  const next = change(held);
  return next === held ? state : { ...state, timelines: { ...state.timelines, [id]: next } };
}

/** A message that was taken back before it was read is not to be read any more. */
function deletionSeen(state: LiveState, message: Message): LiveState {
  if (message.deleted_ms == null) return state;
  const next = skipUnread(state, message, "deleted_seqs");
  if (!message.root) return next;
  return withMessage(next, message.root, (root) =>
    root.thread
      ? { ...root, thread: { ...root.thread, deleted_seqs: joinSeqs(root.thread.deleted_seqs, [message.seq]) } }
      : root,
  );
}

/** Notes that a message need not be read. */
function skipUnread(state: LiveState, { channel_id: id, seq }: Message, list: "deleted_seqs" | "own_seqs"): LiveState {
  const entry = entryOf(state, id);
  if (!entry || seq <= entry.member.read_seq || entry[list]?.includes(seq)) return state;
  const add = <Held>(held: Held): Held => ({ ...held, [list]: joinSeqs(entry[list], [seq]) });
  return state.threads[id] ? withThread(state, id, add) : withEntry(state, id, add);
}

/** What is deleted stays so: an older answer may not know it yet. */
function joinSeqs(held: readonly number[] = [], more: readonly number[] = []): number[] {
  return [...new Set([...held, ...more])].sort((a, b) => a - b);
}

export function putSnapshot(state: LiveState, snapshot: Snapshot): LiveState {
  const next = setFollowed(setChannels(putUsers(state, snapshot.people), snapshot.list.items), snapshot.followed);
  return snapshot.arranged ? setSidebar(next, ...snapshot.arranged, snapshot.closed) : next;
}
