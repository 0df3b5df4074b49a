// What the stream tells of reactions, pins and saved messages. Each may come twice or late: the count is told whole, not its change.
import type { Message } from "../api/types";
import type { LiveEvent } from "../realtime/events";
import { channelOf } from "../store/place";
import type { LiveState } from "../store/state";
import { isSame } from "./emoji";
import { changed } from "./news";
import { hasRead } from "./reading";
import { revise } from "./revisions";

export type Reacted = Extract<LiveEvent, { event: "message.reacted" }>;

/** The state after an event; lists that it changes hear of it. */
export function hear(state: LiveState, event: LiveEvent): LiveState {
  switch (event.event) {
    case "message.reacted":
      return withMessage(state, event, (message) => reacted(message, event, event.user_id === state.me.id));
    case "message.pinned":
    case "reply.pinned":
      revise("pins", channelOf(event));
      return withMessage(state, event, (message) => ({ ...message, pinned: event.pinned }));
    case "replies.updated":
      revise("replies", event.channel_id);
      return state;
    case "message.saved":
      changed();
      return withMessage(state, event, (message) => ({ ...message, saved: event.saved }));
    case "message.confirmed":
      return withMessage(state, event, (message) => ({
        ...message,
        receipt: { confirmed: event.confirmed, mine: message.receipt?.mine === true || event.user_id === state.me.id },
      }));
    case "message.counts":
      return withMessage(state, event, (message) => counted(message, event));
    case "read_by":
      hasRead(event.channel_id, event.user_id, event.read_seq);
      return state;
    case "message.created":
      hasRead(event.message.channel_id, event.message.sender_id, event.message.seq);
      return state;
    case "message.updated":
      if (event.message.deleted_ms != null) revise("pins", channelOf(event.message));
      changed();
      return state;
    default:
      return state;
  }
}

export function reacted(
  message: Message,
  { emoji, count, added }: Pick<Reacted, "emoji" | "count" | "added">,
  own: boolean,
): Message {
  const held = message.reactions ?? [];
  const known = held.find((one) => isSame(one.emoji, emoji));
  const next = { emoji: known?.emoji ?? emoji, count, mine: own ? added : known?.mine === true };
  const reactions = known ? held.map((one) => (one === known ? next : one)) : [...held, next];
  return { ...message, reactions: reactions.filter((one) => one.count > 0) };
}

function counted(message: Message, { reactions, confirmed }: Extract<LiveEvent, { event: "message.counts" }>): Message {
  const next = reactions.reduce((held, reaction) => reacted(held, { ...reaction, added: false }, false), message);
  return confirmed == null ? next : { ...next, receipt: { confirmed, mine: message.receipt?.mine === true } };
}

function withMessage(
  state: LiveState,
  { channel_id: id, seq }: Pick<Message, "channel_id" | "seq">,
  change: (message: Message) => Message,
): LiveState {
  const timeline = state.timelines[id];
  const held = timeline?.messages.find((message) => message.seq === seq);
  if (!timeline || !held || held.deleted_ms != null) return state;
  const messages = timeline.messages.map((message) => (message === held ? change(held) : message));
  return { ...state, timelines: { ...state.timelines, [id]: { ...timeline, messages } } };
}
