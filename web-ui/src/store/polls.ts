// The results of the polls that this page has shown, and the user's own votes.
import type { Message, Poll, PollState } from "../api/types";
import type { LiveEvent } from "../realtime/events";
import type { LiveState } from "./state";

type Address = Pick<Message, "channel_id" | "seq">;

/** The poll of a message. Programs can put anything into `data`. */
export function pollOf({ data, copy_of }: Message): Poll | null {
  const poll = (data as Record<string, Partial<Poll> | null> | null | undefined)?.["holdfast.poll"];
  const options = poll?.options ?? [];
  if (copy_of || !poll?.kind || !["single", "multiple", "sign_up"].includes(poll.kind)) return null;
  if (!Array.isArray(options) || options.some((option) => typeof option !== "string")) return null;
  return Number.isNaN(new Date(poll.deadline_ms ?? 0).getTime()) ? null : { ...poll, kind: poll.kind, options };
}

export const pollKey = ({ channel_id, seq }: Address): string => `${channel_id} ${seq}`;

export const putPoll = (state: LiveState, at: Address, poll: PollState): LiveState => ({
  ...state,
  polls: { ...state.polls, [pollKey(at)]: poll },
});

export function reducePolls(state: LiveState, event: LiveEvent): LiveState {
  if (event.event !== "poll.voted" && event.event !== "poll.updated" && event.event !== "message.counts") return state;
  const held = state.polls[pollKey(event)];
  if (!held) return state;
  if (event.event === "poll.voted") return putPoll(state, event, { ...held, vote: event.vote ?? null });
  const results = event.event === "poll.updated" ? event.results : event.poll;
  // Votes from another site arrive together, with one version. A summary from before the poll closed has no counts.
  if (!results || results.version < held.results.version || (held.results.counts && !results.counts)) return state;
  return putPoll(state, event, { ...held, results });
}
