// The hit that the address shows: a message of the channel, or a reply in the open thread.
import { useParams } from "@tanstack/react-router";
import { useView, type ViewSearch } from "../chat/router";
import { channelOf, type Place, viewOf } from "../store/place";
import type { Hit } from "./calls";

/** The number of the reply that the view points at, if its thread is that of the marked message. */
export function replyIn({ m, panel }: ViewSearch): number | undefined {
  const [kind, root, reply] = panel?.split("-") ?? [];
  return kind === "thread" && Number(root) === m && reply ? Number(reply) : undefined;
}

function isShown(place: Place, channelId: string | undefined, view: ViewSearch): boolean {
  const own = viewOf(place);
  return channelOf(place) === channelId && own.m === view.m && replyIn(own) === replyIn(view);
}

/** Its place among the hits; -1 if it is none of them. */
export function useShownIndex(hits: readonly Hit[]): number {
  const view = useView();
  const { channelId } = useParams({ strict: false });
  return hits.findIndex(({ message }) => isShown(message, channelId, view));
}
