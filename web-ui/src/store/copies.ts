// A message can be held in a timeline, as a conversation's last line and as a thread's root. Every change goes to all three.
import type { Channel, Message } from "../api/types";
import { channelOf } from "./place";
import type { LiveState } from "./state";
import { lastSeq } from "./timeline";

type Address = Pick<Message, "channel_id" | "seq">;

export function withMessage(state: LiveState, at: Address, change: (message: Message) => Message): LiveState {
  const id = at.channel_id;
  const changed = (held: Message | undefined) => {
    const next = held?.channel_id === id && held.seq === at.seq ? change(held) : held;
    return next === held ? undefined : next;
  };
  let next = state;
  const timeline = state.timelines[id];
  const row = changed(timeline?.messages.find(({ seq }) => seq === at.seq));
  if (timeline && row) {
    const messages = timeline.messages.map((held) => (held.seq === at.seq ? row : held));
    next = { ...next, timelines: { ...next.timelines, [id]: { ...timeline, messages } } };
  }
  const newest = changed(state.newest[id]);
  if (newest) next = { ...next, newest: { ...next.newest, [id]: newest } };
  for (const [thread, held] of Object.entries(state.roots)) {
    const root = changed(held);
    if (root) next = { ...next, roots: { ...next.roots, [thread]: root } };
  }
  return next;
}

/** An edit or deletion also changes the quotes of that message. */
export function updateQuotes(state: LiveState, { channel_id, seq, body, deleted_ms }: Message): LiveState {
  const held = [...(state.timelines[channel_id]?.messages ?? []), ...Object.values(state.roots)];
  const update = (message: Message): Message =>
    message.quote && !message.quote.deleted
      ? { ...message, quote: { ...message.quote, body, deleted: deleted_ms != null } }
      : message;
  const quoting = held.filter((message) => message.channel_id === channel_id && message.quote?.seq === seq);
  return quoting.reduce((next, message) => withMessage(next, message, update), state);
}

/** Imported messages have no events. Before `channel.updated` is applied, this drops what an import may have changed. */
export function expireImported(state: LiveState, { id, importing, last_seq }: Channel): LiveState {
  const timeline = state.timelines[id];
  const isBehind = timeline && !timeline.hasAfter && lastSeq(timeline) < last_seq;
  if (!isBehind && !importing && !state.channels[id]?.channel.importing) return state;
  const isKept = ([key]: [string, unknown]) => key !== id && state.threads[key]?.root.channel_id !== id;
  const { [id]: _, ...newest } = state.newest;
  return { ...state, newest, timelines: Object.fromEntries(Object.entries(state.timelines).filter(isKept)) };
}

/** After events were lost. Whatever shows a message or a list of members fetches it again; an open thread fetches its root. */
export function expireCopies(state: LiveState): LiveState {
  const epochs = Object.keys(state.channels).map((id) => [id, (state.memberEpoch[id] ?? 0) + 1]);
  return { ...state, timelines: {}, newest: {}, memberEpoch: { ...state.memberEpoch, ...Object.fromEntries(epochs) } };
}

/** Drops what may hold a message that retention has deleted. Whatever shows it fetches it again. */
export function dropExpired(state: LiveState, channelId: string, beforeMs: number): LiveState {
  // A quote does not say how old it is.
  const isStale = (message: Message) =>
    channelOf(message) === channelId &&
    (message.created_ms < beforeMs || Boolean(message.quote && !message.quote.deleted));
  const without = <Held>(all: Readonly<Record<string, Held>>, drops: (held: Held) => boolean) =>
    Object.fromEntries(Object.entries(all).filter(([, held]) => !drops(held)));
  return {
    ...state,
    timelines: without(state.timelines, ({ messages }) => messages.some(isStale)),
    newest: without(state.newest, isStale),
    roots: without(state.roots, isStale),
  };
}
