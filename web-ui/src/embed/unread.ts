// Tells the parent page how many messages are unread, and whether its next page should load the chat while it is closed.
import { useParams } from "@tanstack/react-router";
import { useEffect } from "react";
import { useLive } from "../store/live";
import { entryOf, isThreadUnread, type LiveState, unreadCount } from "../store/state";
import { shared } from "../ui/shared";
import { reportToParent } from "./parent";

/** A message that the user sees arrive is unread for a moment. */
const SETTLE_MS = 300;

/** Whether the open help desk case has nothing outstanding. */
export const isCaseIdle = shared(false);

function countUnread(state: LiveState, id: string): number {
  const entry = state.channels[id];
  const first = state.timelines[id]?.messages[0];
  if (!entry || !first || (entry.channel.last_seq === 1 && first.automatic?.kind === "greeting")) return 0;
  return Object.entries(state.threads)
    .filter(([, thread]) => thread.root.channel_id === id && isThreadUnread(thread))
    .flatMap(([threadId]) => entryOf(state, threadId) ?? [])
    .reduce((sum, thread) => sum + unreadCount(thread), unreadCount(entry));
}

export function useUnreadReport(): void {
  const { channelId = "" } = useParams({ strict: false });
  const count = useLive((state) => countUnread(state, channelId));
  const isIdle = isCaseIdle.use();
  const expectsReply = useLive(({ channels, timelines, me }) => {
    const timeline = timelines[channelId];
    if (count > 0 || !timeline) return true;
    return channels[channelId]?.channel.desk_id ? !isIdle : timeline.messages.at(-1)?.sender_id === me.id;
  });
  useEffect(() => {
    const timer = setTimeout(() => reportToParent({ type: "holdfast:unread", count }), SETTLE_MS);
    return () => clearTimeout(timer);
  }, [count]);
  useEffect(() => () => reportToParent({ type: "holdfast:unread", count: 0 }), []);
  useEffect(() => reportToParent({ type: "holdfast:expects-reply", value: expectsReply }), [expectsReply]);
}
