// Names for messages and conversations that are valid at every site.
import { currentSite } from "../api/site";
import type { Message } from "../api/types";
import type { LiveStore } from "../store/live";
import { directPeer } from "../store/state";

/** A message that is sent again gets a new ID, but keeps its sender and client ID. */
export type MessageRef = Pick<Message, "channel_id" | "id" | "client_id" | "sender_id">;

/** A conversation or thread, with what is needed to open it at a site that has not heard of it. */
export interface StreamRef {
  channel_id: string;
  /** The other person of a direct message. */
  peer?: string | undefined;
  /** The other people of a group message. */
  group?: string[] | undefined;
  root?: MessageRef | undefined;
}

/** An edit or a deletion. */
export type Change = MessageRef & Pick<Message, "body" | "mentions" | "edited_ms" | "deleted_ms">;

/** Where an item of the outbox was written, and what it refers to. */
export interface ItemOrigin {
  site: number | null;
  stream: StreamRef;
  quote?: MessageRef | undefined;
  forward?: { sources: MessageRef[]; combined: boolean } | undefined;
  /** The item is no new message, but repeats this change. */
  change?: Change;
}

export const refOf = ({ channel_id, id, client_id, sender_id }: MessageRef): MessageRef => ({
  channel_id,
  id,
  client_id,
  sender_id,
});

export function streamOf(store: LiveStore, id: string): StreamRef {
  const { channels, me } = store.get();
  const root = store.get().roots[id];
  const channel_id = root?.channel_id ?? id;
  const entry = channels[channel_id];
  return {
    channel_id,
    peer: entry?.channel.kind === "direct" ? directPeer(entry, me.id) : undefined,
    group: entry?.channel.group?.user_ids.filter((user) => user !== me.id),
    root: root && refOf(root),
  };
}

export const originOf = (store: LiveStore, streamId: string, quote?: Message): ItemOrigin => ({
  site: currentSite(),
  stream: streamOf(store, streamId),
  quote: quote && refOf(quote),
});

/** Whether a site's copy of a message lacks this change. A deletion beats an edit, and the later edit wins. */
export function lacksChange(found: Pick<Message, "body" | "edited_ms" | "deleted_ms">, change: Change): boolean {
  if (found.deleted_ms != null) return false;
  return change.deleted_ms != null || (found.body !== change.body && (found.edited_ms ?? 0) < (change.edited_ms ?? 0));
}
