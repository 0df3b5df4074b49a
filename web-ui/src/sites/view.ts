// Carries the open conversation, message and thread to another site.

import { address, setAddress } from "../chat/address";
import { newMessageId } from "../store/client-id";
import { loadDraft, saveDraft } from "../store/keep";
import type { LiveStore } from "../store/live";
import { threadPanel } from "../store/place";
import { redirectFocus } from "./focus";
import { findMessage, NOT_AT_SITE, openStream } from "./locate";
import { type ItemOrigin, type MessageRef, originOf, refOf } from "./refs";

interface OpenStream {
  id: string;
  origin: ItemOrigin;
}

export interface View {
  conversation: OpenStream;
  thread: OpenStream | undefined;
  /** The message in the middle of the screen, unless the newest ones are shown. */
  message: MessageRef | undefined;
}

/** A timeline that is scrolled away from its newest message. */
export const SCROLLED_LOG = '[role="log"][aria-live="off"]';

export const openChannelId = (): string | undefined => /^\/c\/(\d+)/.exec(address().pathname)?.[1];

export function captureView(store: LiveStore): View | undefined {
  const { channels, timelines } = store.get();
  const channelId = openChannelId();
  if (!channelId || !channels[channelId]) return undefined;
  const stream = (id: string) => ({ id, origin: originOf(store, id) });
  const threadId = document.querySelector<HTMLElement>(".th-page")?.dataset.thread;
  const rows = [...document.querySelectorAll<HTMLElement>(`#messages ${SCROLLED_LOG} [data-seq]`)];
  const row = rows.find((one) => one.getBoundingClientRect().bottom > window.innerHeight / 2);
  const message = timelines[channelId]?.messages.find(({ seq }) => seq === Number(row?.dataset.seq));
  return {
    conversation: stream(channelId),
    thread: threadId ? stream(threadId) : undefined,
    message: message && refOf(message),
  };
}

/** The stream's ID at this site. Its draft follows it, or is shown as a failed message if the site lacks the stream. */
async function reopen(store: LiveStore, { id, origin }: OpenStream): Promise<string | undefined> {
  const found = await openStream(store, origin.stream).catch(() => undefined);
  if (found === id || store.stopped) return found;
  redirectFocus(id, found);
  const { me, beside } = store.get();
  const body = loadDraft(me.id, id);
  if (found && beside[id]) store.accompany(found, beside[id]);
  if (!body) return found;
  if (found) saveDraft(me.id, found, body);
  else
    store.keepFailed({
      client_id: newMessageId(),
      channel_id: id,
      body,
      origin,
      created_ms: Date.now(),
      status: "failed",
      code: NOT_AT_SITE,
      draft: true,
    });
  saveDraft(me.id, id, "");
  return found;
}

export async function showView(store: LiveStore, view: View): Promise<void> {
  const channelId = await reopen(store, view.conversation);
  const [threadId, message] = await Promise.all([
    view.thread && reopen(store, view.thread),
    view.message && findMessage(view.message, channelId).catch(() => undefined),
  ]);
  if (!channelId || store.stopped) return;
  const root = store.get().roots[threadId ?? ""];
  setAddress(`/c/${channelId}`, { ...(message && { m: message.seq }), ...(root && { panel: threadPanel(root.seq) }) });
}
