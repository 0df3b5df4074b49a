// What this browser sent, edited or deleted and is not yet safe at another site. A site acknowledges it before any other site has it,
// so it is kept in `sessionData`, one key for each message, where every tab and the next page find it.

import { onSessionEnd } from "../api/session";
import { currentSite } from "../api/site";
import type { Message } from "../api/types";
import { isEmbedded } from "../embed/mode";
import * as shelf from "../files/shelf";
import type { Outgoing } from "../forward/calls";
import { attempt } from "../session/attempt";
import { sessionData } from "../session/data";
import { loadOutbox } from "../store/keep";
import type { LiveStore } from "../store/live";
import { samePlace } from "../store/place";
import type { OutboxItem } from "../store/state";
import { type Change, originOf, refOf } from "./refs";
import { type Safety, safety } from "./safety";

const PREFIX = isEmbedded ? "holdfast.embed.recent." : "holdfast.recent.";
/** Even what is safe stays for a minute, and the time that it takes to notice a silent site: the page may move to a third one. */
const KEPT_MS_MIN = 75_000;
/** As long as the browser keeps files. */
const KEPT_MS_MAX = 7 * 86_400_000;
/** With what waits in the outbox, these are within the 256 sends that the server deduplicates. */
const KEPT_RECORDS_MAX = 192;
/** Each text is stored twice, and the outbox needs room in the same storage. */
const KEPT_CHARACTERS_MAX = 500_000;

export interface Recent {
  site: number | null;
  at_ms: number;
  /** The time of the last change by the site's clock; absent in the records of version 0.2. */
  changed_ms?: number;
  /** The server's history when the page started. In another one, the site may have been set back. */
  history?: string | undefined;
  /** As it is now. */
  message: Change;
  /** How it was sent; absent if only the change is recent. */
  item?: OutboxItem | undefined;
}

let latest: Recent | undefined;
let history: string | undefined;

onSessionEnd(() => {
  latest = undefined;
});

export function setHistory(current: string | undefined): void {
  history = current;
}

const keyOf = ({ sender_id, client_id }: Change) => `${PREFIX}${sender_id}.${client_id}`;

function read(key: string): Recent | undefined {
  const found = attempt(() => JSON.parse(sessionData.get(key) ?? "") as Recent | null, null);
  return found?.message ? found : undefined;
}

function write(message: Message, item: OutboxItem | undefined): void {
  const { body, mentions, edited_ms, deleted_ms } = message;
  latest = {
    site: currentSite(),
    at_ms: Date.now(),
    history,
    changed_ms: Math.max(message.created_ms, edited_ms ?? 0, deleted_ms ?? 0),
    message: { ...refOf(message), body, mentions, edited_ms, deleted_ms },
    item,
  };
  sessionData.set(keyOf(message), JSON.stringify(latest));
}

/** The records of one user, or of all. */
export function listRecent(userId?: string): Recent[] {
  return sessionData
    .storedKeys()
    .filter((key) => key.startsWith(userId ? `${PREFIX}${userId}.` : PREFIX))
    .flatMap((key) => read(key) ?? []);
}

/** What another site must have before the page moves there voluntarily: all that is kept, and the last message however old. */
export function writtenHere(userId: string): Change[] {
  const records = listRecent(userId);
  const all = records.length === 0 && latest?.message.sender_id === userId ? [latest] : records;
  return all.filter(({ site }) => site === currentSite()).map(({ message }) => message);
}

/** Removes a record, unless another tab has replaced it. Its files stay if the outbox has taken them. */
export function forgetRecent({ message, item, at_ms }: Recent): void {
  const key = keyOf(message);
  if (read(key)?.at_ms !== at_ms) return;
  sessionData.remove(key);
  if (!item?.files || loadOutbox(message.sender_id).some(({ client_id }) => client_id === item.client_id)) return;
  for (const file of item.files) void shelf.forget(file.key);
}

/** The records that are safe at another site, or beyond the bounds. Those of other sites wait to be sent again. */
export function expired(records: readonly Recent[], site: number | null, safe: Safety | null, nowMs: number): Recent[] {
  let [count, characters] = [0, 0];
  const newestFirst = [...records].sort((one, other) => other.at_ms - one.at_ms);
  return newestFirst.filter((record) => {
    const ageMs = nowMs - record.at_ms;
    if (record.site !== site || ageMs > KEPT_MS_MAX) return ageMs > KEPT_MS_MAX;
    count += 1;
    characters += record.message.body.length;
    const isSafe = safe?.site === site && safe.askedMs > record.at_ms && (record.changed_ms ?? 0) < safe.beforeMs;
    return ageMs > KEPT_MS_MIN && (isSafe || count > KEPT_RECORDS_MAX || characters > KEPT_CHARACTERS_MAX);
  });
}

/** Call it only while the site answers: the last minute before an outage has to outlast the outage. */
export function expireRecent(): void {
  for (const record of expired(listRecent(), currentSite(), safety.get(), Date.now())) forgetRecent(record);
}

export const keepsFile = (key: string): boolean =>
  listRecent().some(({ item }) => item?.files?.some((file) => file.key === key));

/** Sees each message from the server before it takes its item out of the outbox. */
export function noteMessage(store: LiveStore, message: Message): void {
  const { me, outbox } = store.get();
  if (message.sender_id !== me.id || message.copy_of) return;
  const item = outbox.find(({ client_id }) => client_id === message.client_id);
  const held = read(keyOf(message));
  if (item && message.deleted_ms == null) write(message, item);
  if (item || held?.message.id !== message.id || held.message.deleted_ms != null) return;
  // A folded duplicate looks deleted too, so only `noteChange` records a deletion.
  if (message.deleted_ms != null) forgetRecent(held);
  else if ((message.edited_ms ?? 0) > (held.message.edited_ms ?? 0)) write(message, held.item);
}

/** The user has edited or deleted a message in this tab. */
export function noteChange(store: LiveStore, message: Message): void {
  if (message.sender_id === store.get().me.id) write(message, read(keyOf(message))?.item);
}

/** Forwarding bypasses the outbox. `selected` are all messages of the dialog. */
export function noteForward(
  store: LiveStore,
  message: Message,
  outgoing: Outgoing,
  selected: readonly Message[],
): void {
  const { client_id, channel_id, body } = message;
  const sources = selected.filter((one) => !("copy" in outgoing) || samePlace(one, outgoing.copy));
  const forward = "body" in outgoing ? undefined : { sources: sources.map(refOf), combined: "transcript" in outgoing };
  const origin = { ...originOf(store, channel_id), forward };
  write(message, { client_id, channel_id, body, origin, created_ms: Date.now(), status: "sending", code: null });
}
