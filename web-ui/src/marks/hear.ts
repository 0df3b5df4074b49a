// Tells open lists and read receipts of the events that change them.
import type { LiveEvent } from "../realtime/events";
import { channelOf } from "../store/place";
import { changed } from "./news";
import { hasRead, hasWritten } from "./reading";
import { revise } from "./revisions";

export function hear(event: LiveEvent): void {
  if (event.event === "message.pinned" || event.event === "reply.pinned") revise("pins", channelOf(event));
  if (event.event === "replies.updated") revise("replies", event.channel_id);
  if (event.event === "channel.updated") revise("readers", event.channel.id);
  if (event.event === "message.saved") changed();
  if (event.event === "message.updated") changed(event.message.id);
  if (event.event === "read_by") hasRead(event.channel_id, event.user_id, event.read_seq);
  if (event.event === "message.created") hasWritten(event.message);
  if (event.event === "message.updated" && event.message.deleted_ms != null) revise("pins", channelOf(event.message));
}
