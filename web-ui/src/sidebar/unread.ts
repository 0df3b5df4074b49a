// Conversations that one wants to read again. The read mark never goes back: this lies beside it, and is over when the mark moves.
import type { LiveStore } from "../store/live";
import { putUnreadMark } from "../store/reduce";
import { entryOf, messageIdAt } from "../store/state";
import * as calls from "./calls";

type Mark = { seq: number; read_seq: number } | undefined;

const put = (store: LiveStore, id: string, unread_from: Mark) =>
  store.apply((state) => putUnreadMark(state, id, unread_from));

/** From this message on it is unread, also while it stays open: nothing counts as read there until one comes back. */
export async function markUnread(store: LiveStore, id: string, seq: number): Promise<void> {
  const entry = entryOf(store.get(), id);
  if (!entry) return;
  const { unread_from: held } = entry;
  // A reply is marked in its open thread.
  if (window.location.pathname === `/c/${id}` || id in store.get().threads) store.leaveUnread(id);
  put(store, id, { seq, read_seq: entry.member.read_seq });
  await store.sendRead(id);
  await calls.markUnread(id, seq, messageIdAt(store.get(), id, seq)).catch((cause) => {
    put(store, id, held);
    throw cause;
  });
}

/** One has read again what one wanted to. When the server does not hear of it, one only reads it once more. */
export function forgetUnread(store: LiveStore, id: string): void {
  put(store, id, undefined);
  calls.forgetUnread(id).catch(() => undefined);
}
