// The live state of one signed-in tab: plain immutable data, changed only by the pure functions beside this file.

import type { ChannelEntry, May, Message, Notification, Poll, PollState, Settings, Sidebar, User } from "../api/types";
import type { LinkStatus } from "../realtime/socket";
import type { ItemOrigin } from "../sites/refs";
import { callRecordOf } from "../voice-calls/message";
import { isPersonal, isPlan } from "./notifications";
import { pollOf } from "./polls";
import type { Timeline } from "./timeline";

/** A file that somebody sends. */
export interface Attachment {
  /** Names it in this browser. */
  key: string;
  name: string;
  bytes: number;
  /** Its media type, as the browser guesses it. */
  type: string;
}

/** How far the upload of a file is. */
export interface Progress {
  sent: number;
  /** local: it stays in the browser until its message is sent · waiting: for the server, and goes on by itself · failed: refused. */
  status: "local" | "going" | "waiting" | "done" | "failed";
  /** The code of the refusal, when failed. */
  code: string | null;
  /** The browser has a copy, so that it outlives the page. */
  kept: boolean;
}

/** The person who was chosen for a name in a text. */
export interface ChosenMention {
  user_id: string;
  /** As it stands behind the `@`. */
  name: string;
}

/** What goes with the next message beside its text. */
export interface Beside {
  /** The people who were chosen for the names in it. */
  mentions?: ChosenMention[] | undefined;
  /** The message that it quotes. */
  quote?: Message | undefined;
  /** The site whose numbers `quote` has. */
  quote_site?: number | null;
  /** Everybody is asked to confirm it. */
  receipt?: boolean;
  /** It is a reply that is also sent to the channel. */
  also?: boolean;
}

/** The same as it is sent. */
export interface SentBeside {
  also_to_channel?: boolean;
  mentions?: ChosenMention[];
  quote_seq?: number;
  quote_id?: string;
  receipt?: boolean;
  poll?: Poll;
  remind?: { name: string; user_ids: string[] };
  /** The message that is forwarded: only in an outbox that an earlier version saved. */
  forward?: { channel_id: string; seq: number };
}

/** Everything that goes with one message beside its text. */
export interface Attached {
  files: readonly Attachment[];
  beside: SentBeside;
  quote?: Message | undefined;
}

/** A message that the server has not confirmed yet. */
export interface OutboxItem {
  client_id: string;
  channel_id: string;
  body: string;
  files?: readonly Attachment[];
  beside?: SentBeside;
  /** Only with sites. */
  origin?: ItemOrigin;
  /** A draft whose conversation was lost with its site. It is sent only if the user asks. */
  draft?: boolean;
  /** The user lets later messages go ahead of its upload. */
  yields?: boolean;
  created_ms: number;
  /** sending: a call is under way · waiting: the server was not reached, sent again later · failed: refused. */
  status: "sending" | "waiting" | "failed";
  /** The code of the refusal, when failed. */
  code: string | null;
}

/** The answers to a message: those that this user follows, and what is open. */
export interface Thread {
  root: { channel_id: string; seq: number };
  /** The replies below it have expired. */
  first_seq?: number | null | undefined;
  last_seq: number;
  last_ms: number;
  /** null: this user does not follow it. */
  read_seq: number | null;
  /** This user is not notified of replies. */
  quiet: boolean;
  /** The reply from which this user marked it as unread. */
  unread_from?: ChannelEntry["unread_from"] | null;
  /** Replies after the read mark that need not be read. */
  deleted_seqs?: number[];
  own_seqs?: number[];
}

export interface LiveState {
  me: User;
  settings: Settings;
  channels: Readonly<Record<string, ChannelEntry>>;
  threads: Readonly<Record<string, Thread>>;
  /** How one arranges the list of conversations. */
  sidebar: Sidebar;
  users: Readonly<Record<string, User>>;
  timelines: Readonly<Record<string, Timeline>>;
  /** By `pollKey`. */
  polls: Readonly<Record<string, PollState>>;
  outbox: readonly OutboxItem[];
  /** channel id → files that wait for the message they go with. */
  trays: Readonly<Record<string, readonly Attachment[]>>;
  /** conversation or thread id → what one was writing there, on whatever device. */
  drafts: Readonly<Record<string, string>>;
  /** channel id → what goes with its next message. */
  beside: Readonly<Record<string, Beside>>;
  /** By the key of the file. */
  uploads: Readonly<Record<string, Progress>>;
  online: ReadonlySet<string>;
  /** channel id → user id → when the sign of typing ends (ms). */
  typing: Readonly<Record<string, Readonly<Record<string, number>>>>;
  link: { status: LinkStatus; retryAtMs: number | null; everOnline: boolean };
  /** Grows whenever members of a channel changed; lists that show them fetch again. */
  memberEpoch: Readonly<Record<string, number>>;
  /** The newest message of a channel, where it is known: the last line in a list of conversations. */
  newest: Readonly<Record<string, Message>>;
  /** The root messages of the threads that were opened, by thread. */
  roots: Readonly<Record<string, Message>>;
  /** What waits for this user, as the server decides it; the newest first. */
  notifications: readonly Notification[];
  /** The words that notify this user. */
  keywords: readonly string[];
}

export function initialState(me: User, settings: Settings): LiveState {
  return {
    me,
    settings,
    channels: {},
    threads: {},
    sidebar: { version: 0, sections: [] },
    users: { [me.id]: me },
    polls: {},
    timelines: {},
    outbox: [],
    trays: {},
    drafts: {},
    beside: {},
    uploads: {},
    online: new Set(),
    typing: {},
    link: { status: "connecting", retryAtMs: null, everOnline: false },
    memberEpoch: {},
    newest: {},
    roots: {},
    notifications: [],
    keywords: [],
  };
}

const shaped = new WeakMap<Thread, { parent: ChannelEntry; entry: ChannelEntry }>();

/** A conversation, or a thread in the shape of one: what holds in its conversation holds in it, but for numbers and read mark. */
export function entryOf(state: Pick<LiveState, "channels" | "threads">, id: string): ChannelEntry | undefined {
  const thread = state.threads[id];
  const parent = state.channels[thread?.root.channel_id ?? id];
  if (!thread || !parent) return parent;
  const held = shaped.get(thread);
  if (held?.parent === parent) return held.entry;
  const { first_seq, last_seq, last_ms, read_seq, deleted_seqs = [], own_seqs = [] } = thread;
  const entry = {
    ...parent,
    deleted_seqs,
    own_seqs,
    mentioned_seqs: undefined,
    channel: { ...parent.channel, id, first_seq, last_seq, last_ms },
    member: { ...parent.member, read_seq: read_seq ?? last_seq },
    unread_from: thread.unread_from ?? undefined,
  };
  shaped.set(thread, { parent, entry });
  return entry;
}

/** Whether this user follows a thread and has replies to read in it, or marked it as unread. */
export function isThreadUnread(thread: Thread): boolean {
  const { read_seq, last_seq, unread_from } = thread;
  if (read_seq === null) return false;
  return read_seq + skippedSeqs(thread, read_seq, last_seq).length < last_seq || unread_from?.read_seq === read_seq;
}

/** The messages after a read mark that are deleted or the user's own. */
function skippedSeqs(
  { deleted_seqs = [], own_seqs = [] }: Pick<Thread, "deleted_seqs" | "own_seqs">,
  readSeq: number,
  lastSeq: number,
): number[] {
  return [...new Set([...deleted_seqs, ...own_seqs])].filter((seq) => seq > readSeq && seq <= lastSeq);
}

/** The server looks for deleted replies among this many of the newest. */
const DELETED_REPLIES_WINDOW = 100;

/** How many messages at the start of a conversation or thread have expired. */
export const expiredCount = ({ first_seq }: Pick<Thread, "first_seq">): number => (first_seq ?? 1) - 1;

export function replyCount(thread: NonNullable<Message["thread"]>): number {
  const { last_seq, deleted_seqs = [] } = thread;
  const after = Math.max(expiredCount(thread), last_seq - DELETED_REPLIES_WINDOW);
  return last_seq - expiredCount(thread) - deleted_seqs.filter((seq) => seq > after).length;
}

/** How many of the threads that this user follows have answers to be read. */
export function unreadThreads({ threads, channels }: Pick<LiveState, "channels" | "threads">): number {
  const isUnread = (thread: Thread) => isThreadUnread(thread) && channels[thread.root.channel_id] !== undefined;
  return Object.values(threads).filter(isUnread).length;
}

/** Up to where it counts as read: the read mark, or what comes before the message from which on one wants to read again. */
export const readUpTo = ({ channel, member, unread_from: from }: ChannelEntry): number =>
  Math.max(expiredCount(channel), from?.read_seq === member.read_seq ? from.seq - 1 : member.read_seq);

/** How many messages are to be read; one that was taken back is not. */
export function unreadCount(entry: ChannelEntry): number {
  if (entry.channel.importing) return 0;
  const { last_seq: last } = entry.channel;
  return Math.max(0, last - readUpTo(entry) - skippedSeqs(entry, entry.member.read_seq, last).length);
}

/** The number of the first message to be read, if there is one. */
export function firstUnread(entry: ChannelEntry): number | null {
  if (unreadCount(entry) === 0) return null;
  let seq = readUpTo(entry) + 1;
  const skipped = skippedSeqs(entry, entry.member.read_seq, entry.channel.last_seq);
  while (skipped.includes(seq)) seq += 1;
  return seq;
}

/** Whether it is for certain people, and stands among the direct messages: with one person, or with several. */
export const isAmongPeople = ({ channel }: Pick<ChannelEntry, "channel">): boolean =>
  channel.kind === "direct" || channel.group != null;

/** The unread messages of a muted conversation that mention this user. */
export const mutedMentions = ({ member, mentioned_seqs = [] }: ChannelEntry): number[] =>
  member.notify === "muted" ? mentioned_seqs.filter((seq) => seq > member.read_seq) : [];

/** The numbers of the unread messages of a conversation or thread that are for the user in person, the oldest first. */
export function unreadForUser(state: LiveState, id: string): number[] {
  const entry = entryOf(state, id);
  if (!entry) return [];
  const isQuoted = (seq: number) =>
    state.timelines[id]?.messages.find((message) => message.seq === seq)?.quote?.sender_id === state.me.id;
  // Every reply in a followed thread notifies.
  const isForUser = (item: Notification) =>
    isPersonal(item) && !isPlan(item) && (!item.root || item.reason !== "reply" || isQuoted(item.seq));
  const own = state.notifications.filter(
    (item) => item.channel_id === id && item.seq > entry.member.read_seq && isForUser(item),
  );
  return [...own.map(({ seq }) => seq), ...mutedMentions(entry)].sort((a, b) => a - b);
}

/** How many unread messages of a conversation are for this user in person. */
export function callCount({ notifications }: Pick<LiveState, "notifications">, entry: ChannelEntry): number {
  const unread = (item: Notification) => item.channel_id === entry.channel.id && item.seq > entry.member.read_seq;
  const counts = (item: Notification) => item.reason === "direct" || (isPersonal(item) && !isPlan(item));
  return notifications.filter((item) => unread(item) && counts(item)).length || mutedMentions(entry).length;
}

/** Whether the server lets this user do it here. One of the version before does not tell: then it says so when it refuses. */
export function may(entry: ChannelEntry, what: keyof May): boolean {
  return (entry.may as May | undefined)?.[what] ?? true;
}

/** An away reply or keyword reply has the user as its sender, but is sent without them. */
export const isWrittenBy = (message: Message, userId: string): boolean =>
  message.sender_id === userId && (!message.automatic || message.forwarded != null);

/** Whether this user wrote the message and it still has its text: forwarded messages and notices cannot be edited. */
export const isEditable = (message: Message, meId: string): boolean =>
  isWrittenBy(message, meId) &&
  message.deleted_ms == null &&
  !message.forwarded &&
  !message.added &&
  !pollOf(message) &&
  !callRecordOf(message);

export function isAdmin(user: User): boolean {
  return user.role === "admin" || user.role === "owner";
}

/** The other person of a direct channel; oneself in the channel with oneself. */
export function directPeer(entry: ChannelEntry, meId: string): string {
  return entry.channel.direct_user_ids.find((id) => id !== meId) ?? meId;
}

export type { Message };

/** The ID of a message that the page holds. */
export const messageIdAt = (state: LiveState, channelId: string, seq: number): string | undefined =>
  [state.newest[channelId], ...(state.timelines[channelId]?.messages ?? [])].find((held) => held?.seq === seq)?.id;
