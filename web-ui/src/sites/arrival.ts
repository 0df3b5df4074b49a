// What a new live store takes over from the one at the previous site, or from an earlier page, before the chat is shown.

import { isThisSite } from "../api/site";
import type { LiveStore } from "../store/live";
import type { OutboxItem } from "../store/state";
import { releaseFocusSoon } from "./focus";
import { findMessage } from "./locate";
import { preloadChat } from "./preload";
import { captureReadMarks, type ReadMark, restoreReadMark } from "./read-marks";
import type { MessageRef } from "./refs";
import { requeueRecent } from "./resend";
import { captureView, showView, type View } from "./view";

/** The open thread or a quoted message may exist only once it has been sent again. The chat waits this long for that. */
const RESEND_WAIT_MS = 3_000;

let carried: { userId: string; view: View | undefined; marks: ReadMark[]; outbox: readonly OutboxItem[] } | undefined;
let shown: LiveStore | undefined;

/** The store of the chat on the screen. */
export const shownStore = (): LiveStore | undefined => (shown?.stopped ? undefined : shown);

export function carry(store: LiveStore): void {
  const state = store.get();
  carried = { userId: state.me.id, view: captureView(store), marks: captureReadMarks(state), outbox: state.outbox };
}

/** Restores the read marks, and returns what has to be sent. */
export async function restoreState(store: LiveStore, history: string | undefined): Promise<OutboxItem[]> {
  const userId = store.get().me.id;
  if (carried?.userId !== userId) carried = undefined;
  const marking = Promise.allSettled((carried?.marks ?? []).map((mark) => restoreReadMark(store, mark)));
  const [requeued] = await Promise.all([requeueRecent(userId, history), marking]);
  return [...(carried?.outbox ?? []), ...requeued];
}

function untilSent(store: LiveStore, messages: readonly (MessageRef | undefined)[]): Promise<void> {
  const ids = messages.map((message) => message?.client_id);
  return new Promise((resolve) => {
    const end = () => {
      unsubscribe();
      clearTimeout(timer);
      resolve();
    };
    const check = () => {
      if (!store.get().outbox.some(({ client_id, status }) => status === "sending" && ids.includes(client_id))) end();
    };
    const unsubscribe = store.subscribe(check);
    const timer = setTimeout(end, RESEND_WAIT_MS);
    check();
  });
}

export async function restoreView(store: LiveStore): Promise<void> {
  const view = carried?.view;
  const quotes = Object.entries(store.get().beside).filter(
    ([, { quote, quote_site }]) => quote && !isThisSite(quote_site),
  );
  await untilSent(store, [view?.thread?.origin.stream.root, ...quotes.map(([, { quote }]) => quote)]);
  if (store.stopped) return;
  const requoting = quotes.map(async ([place, beside]) => {
    const quote = beside.quote && (await findMessage(beside.quote));
    if (quote) store.accompany(place, { quote });
  });
  await Promise.allSettled([...requoting, view && showView(store, view)]);
  if (store.stopped) return;
  carried = undefined;
  shown = store;
  releaseFocusSoon();
  void preloadChat();
}
