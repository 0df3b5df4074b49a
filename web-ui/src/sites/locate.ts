// Finds at the current site what a reference names.
import * as calls from "../api/calls";
import { ApiError, toApiError } from "../api/errors";
import type { Message } from "../api/types";
import type { LiveStore } from "../store/live";
import { putEntry } from "../store/reduce";
import { open as openThread } from "../threads/calls";
import type { MessageRef, StreamRef } from "./refs";

/** The client's code for a conversation or message that this site does not have. */
export const NOT_AT_SITE = "not_at_site";
/** A message that was sent again is among the newest. */
const NEWEST_ROWS = 100;

async function rows(streamId: string, at: calls.PageAt, limit: number): Promise<Message[]> {
  try {
    return (await calls.messages(streamId, at, limit)).items;
  } catch (cause) {
    if (toApiError(cause).retryable) throw cause;
    return [];
  }
}

/** Throws ApiError if the site does not answer. */
export async function findMessage(ref: MessageRef, streamId = ref.channel_id): Promise<Message | undefined> {
  const [found] = await rows(streamId, { around_id: ref.id }, 1);
  // Of two copies of a message, one looks deleted.
  if (found && found.deleted_ms == null) return found;
  const copies = (await rows(streamId, {}, NEWEST_ROWS)).filter(
    ({ client_id, sender_id }) => client_id === ref.client_id && sender_id === ref.sender_id,
  );
  return copies.find((copy) => copy.deleted_ms == null) ?? found ?? copies[0];
}

export async function requireMessage(ref: MessageRef, streamId?: string): Promise<Message> {
  const found = await findMessage(ref, streamId);
  if (!found) throw new ApiError({ code: NOT_AT_SITE });
  return found;
}

async function openConversation(store: LiveStore, { channel_id, peer, group }: StreamRef): Promise<string> {
  const { channels, threads } = store.get();
  if (channel_id in channels || channel_id in threads) return channel_id;
  const entry = peer ? await calls.openDirect(peer) : group && (await calls.openGroup(group));
  if (!entry) throw new ApiError({ code: NOT_AT_SITE });
  store.apply((state) => putEntry(state, entry));
  return entry.channel.id;
}

/** The ID of a conversation or thread at this site, where it is opened if necessary. Throws ApiError. */
export async function openStream(store: LiveStore, stream: StreamRef): Promise<string> {
  const channelId = await openConversation(store, stream);
  if (!stream.root) return channelId;
  const root = await requireMessage(stream.root, channelId);
  const opened = await store.fetchThread(() =>
    root.thread ? calls.thread(root.thread.id) : openThread(channelId, root.seq, root.id),
  );
  return opened.root.thread?.id ?? "";
}
