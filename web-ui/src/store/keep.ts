// What must survive a reload: drafts and unsent messages, in `sessionData`, one key each so that tabs never overwrite
// each other's work. When storage is forbidden or full the page still works, only without this safety.

import { onSessionEnd } from "../api/session";
import { currentSite, isThisSite } from "../api/site";
import { attempt } from "../session/attempt";
import { mayStore, sessionData } from "../session/data";
import type { OutboxItem } from "./state";

const outboxPrefix = (userId: string) => `holdfast.outbox.${userId}.`;

/** Names this tab, also after a reload. */
const TAB = "holdfast.tab";
/** How long the draft of a tab that is gone is kept after another one took it over. */
const TAKEN_KEPT_MS = 7 * 86_400_000;

/** What the server keeps of a draft: see `drafts/`. */
export interface Seen {
  body: string;
  saved_ms: number;
}

/** What a text has to do with the one that the server keeps. */
export interface Origin {
  /** What the server had when this text was the same, or went on from it; absent: nothing. */
  seen?: Seen | undefined;
  /** What was sent there last: it may have arrived although no answer came. */
  sent?: string | undefined;
  /** By site: earlier texts of this draft that stayed there when the page moved. */
  left?: Record<string, string[]> | undefined;
}

interface Draft extends Origin {
  text: string;
  ms: number;
  /** Another tab went on with it: only the tab that wrote it shows it again. */
  taken?: boolean;
  /** The site that `seen` and `sent` refer to. */
  site?: number | undefined;
  /** The channel of its conversation or thread, which the store forgets when the user is removed from it. */
  channel?: string | undefined;
}

/** The name is stored only between two pages of a tab: a copy of the tab gets a name of its own. */
const tab = attempt(() => sessionStorage.getItem(TAB), null) ?? Math.random().toString(36).slice(2);
const forgetTab = () => attempt(() => sessionStorage.removeItem(TAB), undefined);
forgetTab();
window.addEventListener("pageshow", forgetTab);
window.addEventListener("pagehide", () => attempt(() => sessionStorage.setItem(TAB, tab), undefined));

/** The places this page has written to; there it looks at no other tab's draft any more. */
const written = new Set<string>();
/** The draft of another tab that is shown in a place, until something is changed in it. */
const shown = new Map<string, { key: string; draft: Draft }>();
/** The drafts of this page: storage may be full or forbidden. */
const own = new Map<string, Draft>();
/** The channel of each conversation and thread that has had a message box in this page. */
export const draftChannels = new Map<string, string>();

onSessionEnd(() => {
  for (const held of [written, shown, own, draftChannels]) held.clear();
});

const draftPlace = (userId: string, place: string) => `holdfast.draft.${userId}.${place}@`;

function readDraft(key: string): Draft | null {
  const found = attempt(() => JSON.parse(sessionData.get(key) ?? "null") as Draft | null, null);
  return typeof found?.text === "string" ? found : null;
}

/** What was being written in a place (a channel, or a message that is changed): in this tab, else last in any other. */
export function loadDraft(userId: string, place: string): string {
  const prefix = draftPlace(userId, place);
  const mine = own.get(prefix) ?? readDraft(prefix + tab);
  if (mine || written.has(prefix)) return mine?.text ?? "";
  const others = sessionData
    .storedKeys()
    .filter((key) => key.startsWith(prefix))
    .map((key) => ({ key, draft: readDraft(key) }));
  let newest: { key: string; draft: Draft } | null = null;
  for (const { key, draft } of others) {
    if (!draft) continue;
    // What the server has comes from there.
    const isSaved = draft.text === draft.seen?.body && isThisSite(draft.site);
    if (!draft.taken && !isSaved && draft.ms > (newest?.draft.ms ?? 0)) newest = { key, draft };
    if (draft.taken && draft.ms < Date.now() - TAKEN_KEPT_MS) sessionData.remove(key);
  }
  if (newest) shown.set(prefix, newest);
  return newest?.draft.text ?? "";
}

/** The draft that is shown in a place, or would be. */
export function draftIn(userId: string, place: string): Origin & { text: string } {
  const prefix = draftPlace(userId, place);
  const draft = own.get(prefix) ?? readDraft(prefix + tab) ?? shown.get(prefix)?.draft;
  if (!draft || isThisSite(draft.site)) return draft ?? { text: "" };
  const texts = [draft.seen?.body, draft.sent].flatMap((text) => text || []);
  return { text: draft.text, left: texts.length > 0 ? { ...draft.left, [String(draft.site)]: texts } : draft.left };
}

/** The places in which this tab has a draft. */
export function draftPlaces(userId: string): string[] {
  const [begin, end] = [`holdfast.draft.${userId}.`, `@${tab}`];
  const keys = sessionData.storedKeys().filter((key) => key.startsWith(begin) && key.endsWith(end));
  return keys.map((key) => key.slice(begin.length, -end.length));
}

/** The conversation or thread of a place. That of an edit is `STREAM.edit.MESSAGE`. */
export const streamOf = (place: string): string => place.split(".")[0] ?? place;

/** The places in which any tab has a draft, each with its channel. */
export function storedDrafts(userId: string): Map<string, string> {
  const begin = `holdfast.draft.${userId}.`;
  const found = new Map<string, string>();
  for (const key of sessionData.storedKeys().filter((key) => key.startsWith(begin))) {
    const draft = readDraft(key);
    if (draft?.channel && draft.text && !draft.taken)
      found.set(key.slice(begin.length, key.lastIndexOf("@")), draft.channel);
  }
  return found;
}

export function saveDraft(userId: string, place: string, text: string, origin: Origin = draftIn(userId, place)): void {
  if (!mayStore(userId)) return;
  const prefix = draftPlace(userId, place);
  const { seen, sent } = origin;
  const draft: Draft = { text, ms: Date.now(), ...(seen?.body ? { seen } : {}), ...(sent ? { sent } : {}) };
  const channel = draftChannels.get(streamOf(place)) ?? readDraft(prefix + tab)?.channel;
  if (channel) draft.channel = channel;
  const site = currentSite();
  if (site !== null) draft.site = site;
  const left = Object.entries(draftIn(userId, place).left ?? {}).filter(([at]) => !seen || Number(at) !== site);
  if (left.length > 0) draft.left = Object.fromEntries(left);
  // Whoever has emptied it has to tell the server, when it has one.
  const none = text === "" && !draft.seen && !draft.sent && !draft.left;
  const other = shown.get(prefix);
  // Whoever wrote it may have gone on as well.
  const same = other && readDraft(other.key)?.ms === other.draft.ms;
  written.add(prefix);
  shown.delete(prefix);
  if (none) own.delete(prefix);
  else own.set(prefix, draft);
  if (same) sessionData.set(other.key, JSON.stringify({ ...other.draft, taken: true }));
  if (none) sessionData.remove(prefix + tab);
  else sessionData.set(prefix + tab, JSON.stringify(draft));
}

export function saveOutboxItem(userId: string, item: OutboxItem): void {
  sessionData.set(outboxPrefix(userId) + item.client_id, JSON.stringify(item));
}

export function removeOutboxItem(userId: string, clientId: string): void {
  sessionData.remove(outboxPrefix(userId) + clientId);
}

/** The unsent messages of a former page or session, oldest first; what cannot be read is skipped. */
export function loadOutbox(userId: string): OutboxItem[] {
  return sessionData
    .storedKeys()
    .filter((key) => key.startsWith(outboxPrefix(userId)))
    .map((key) => attempt(() => JSON.parse(sessionData.get(key) ?? ""), null))
    .filter((item): item is OutboxItem => typeof item?.client_id === "string" && typeof item.body === "string")
    .sort((a, b) => a.created_ms - b.created_ms);
}
