// Sends at this site what was written at another. Every number is looked up again by ID.

import * as calls from "../api/calls";
import { ApiError, toApiError } from "../api/errors";
import { isThisSite } from "../api/site";
import type { Message } from "../api/types";
import { send as sendForward } from "../forward/calls";
import { saveOutboxItem } from "../store/keep";
import type { LiveStore } from "../store/live";
import { entryOf, firstUnread, type OutboxItem } from "../store/state";
import { findMessage, NOT_AT_SITE, openStream, requireMessage } from "./locate";
import { keepUnread } from "./read-marks";
import { expireRecent, forgetRecent, listRecent, type Recent, setHistory } from "./recent";
import { type Change, type ItemOrigin, lacksChange } from "./refs";
import { reuploadFiles } from "./reupload";

/** For this long after a move, a missing message may still be sent again by its author's page. */
const GRACE_MS = 10_000;
/** Many messages at once may meet the rate limit. Waiting for it keeps their order. */
const RATE_PAUSE_MS = 1_000;
const RATE_TRIES = 3;

/** Stands for this site before a restore or a rollback, whose numbers mean nothing any more. */
const EARLIER_SITE = -1;

let arrivedMs = 0;

/** What the outbox has to do for a record, given this site's copy of its message: null if it has none, undefined if that is unknown. */
export function itemsFor({ site, at_ms, message, item }: Recent, found: Message | null | undefined): OutboxItem[] {
  const { channel_id, body, mentions } = message;
  const isDeleted = message.deleted_ms != null;
  const isEdited = message.edited_ms != null;
  const items: OutboxItem[] = [];
  if (!found && item && !isDeleted) {
    const origin = { stream: { channel_id }, ...item.origin, site };
    const beside = { ...item.beside, quote_seq: undefined, quote_id: undefined, ...(isEdited ? { mentions } : {}) };
    items.push({ ...item, origin, beside, body: isEdited ? body : item.body });
  }
  if (found ? lacksChange(found, message) : found === null ? !item && !isDeleted : isDeleted || isEdited) {
    items.push({
      client_id: `change-${message.id}`,
      channel_id,
      body: body || (found?.body ?? ""),
      origin: { site, stream: { channel_id }, change: message },
      created_ms: at_ms,
      status: "sending",
      code: null,
    });
  }
  return items;
}

/** Moves what this site lacks of the records from other sites or histories into the stored outbox, and returns it. */
export async function requeueRecent(userId: string, history: string | undefined): Promise<OutboxItem[]> {
  arrivedMs = Date.now();
  setHistory(history);
  // A site that was set back calls everything safe, so its records must not expire first.
  const earlier = listRecent(userId).filter((record) => isThisSite(record.site) && record.history !== history);
  if (earlier.length === 0) expireRecent();
  const requeue = async (record: Recent) => {
    const found = await findMessage(record.message).then(
      (message) => message ?? null,
      () => undefined,
    );
    const isOwn = isThisSite(record.site);
    const items = itemsFor(isOwn ? { ...record, site: EARLIER_SITE } : record, found);
    if (isOwn && items.length === 0) return items;
    for (const item of items) saveOutboxItem(userId, item);
    const forget = () => forgetRecent(record);
    // After a failure the record stays, and the next page tries again.
    if (found && record.item?.files) reuploadFiles(found, record.item.files).then(forget, () => undefined);
    else forget();
    return items;
  };
  const foreign = listRecent(userId).filter(({ site }) => !isThisSite(site));
  return (await Promise.all([...foreign, ...earlier].map(requeue))).flat();
}

async function repeatChange(store: LiveStore, change: Change): Promise<void> {
  const isDeletion = change.deleted_ms != null;
  const found = await (isDeletion ? findMessage : requireMessage)(change);
  if (!found || !lacksChange(found, change)) return;
  await (isDeletion ? store.remove(found) : store.edit(found, change.body, { mentions: change.mentions }));
}

/** Looks up and uploads what the message needs, and returns the request that sends it. */
async function prepare(
  store: LiveStore,
  item: OutboxItem,
  { quote, forward }: ItemOrigin,
): Promise<() => Promise<Message>> {
  const { channel_id, client_id } = item;
  if (forward) {
    const sources = await Promise.all(forward.sources.map((source) => requireMessage(source)));
    const copy = forward.combined ? undefined : sources[0];
    return () => sendForward(channel_id, copy ? { client_id, copy } : { client_id, transcript: sources });
  }
  const quoted = quote && (await requireMessage(quote, channel_id));
  const uploads = item.files ? await (await store.uploads()).uploaded(item) : [];
  return () =>
    calls.sendMessage({ ...item, beside: { ...item.beside, quote_seq: quoted?.seq, quote_id: quoted?.id } }, uploads);
}

async function repeatMessage(store: LiveStore, item: OutboxItem, origin: ItemOrigin): Promise<void> {
  const channel_id = await openStream(store, origin.stream);
  const send = await prepare(store, { ...item, channel_id }, origin);
  if (store.stopped || !store.get().outbox.some(({ client_id }) => client_id === item.client_id)) return;
  const entry = entryOf(store.get(), channel_id);
  const unread = entry && firstUnread(entry);
  store.messageKnown(await send());
  // At a site of an older version, sending marks the conversation as read, but nobody has looked at it.
  if (unread) await keepUnread(store, channel_id, unread);
}

/** Throws ApiError. */
export async function resend(store: LiveStore, item: OutboxItem, origin: ItemOrigin): Promise<void> {
  for (let tries = 1; !store.stopped; tries += 1) {
    try {
      return await (origin.change ? repeatChange(store, origin.change) : repeatMessage(store, item, origin));
    } catch (cause) {
      const { code } = toApiError(cause);
      if (code === NOT_AT_SITE && Date.now() - arrivedMs < GRACE_MS) throw new ApiError({ code, status: 503 });
      if (code !== "rate_limited" || tries === RATE_TRIES) throw cause;
      await new Promise((resolve) => setTimeout(resolve, RATE_PAUSE_MS));
    }
  }
}
