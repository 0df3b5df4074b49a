// Makes the browser forget a session, however it ends. Everything is removed that is not listed here, so new data is covered by default.
// What the user had not sent stays in this page's memory, unless they signed out, and returns only if they sign in again.
import { type Ending, getToken, isSharedComputer, onSessionEnd, SIGNED_OUT_KEY } from "../api/session";
import { isEmbedded, isWebView } from "../embed/mode";
import { removeCookie } from "../files/access/cookie";
import * as shelf from "../files/shelf";
import { shared } from "../ui/shared";
import { attempt } from "./attempt";
import { closeData, entries, openData, sessionData, userOf } from "./data";
import { embeddedUsers } from "./embedded";
import { dropPad, preparePad, seal, unseal } from "./handover";
import { clearHttpCaches, HTTP_CACHE_KEYS } from "./http-cache";
import { PENDING_KEY } from "./sign-out";
import { countUnsent, isUnsent, NOTHING } from "./unsent";

/** The preferences and addresses of the device, and the state of a tab that names no user. */
const DEVICE =
  /^holdfast\.(locale|chat|notices(\.offered)?|calls|search|first-steps|browser|nodes|failover|tab|reloaded|update\.page|site-ticket)$/;
/** What finishes the end of a session. */
const ENDING = new Set([SIGNED_OUT_KEY, PENDING_KEY, ...HTTP_CACHE_KEYS]);
const HANDOVER_KEY = "holdfast.shared.unsent";

const isOfSession = (key: string) => key.startsWith("holdfast.") && !DEVICE.test(key) && !ENDING.has(key);

/** The user of the current or last session; unknown until the server has accepted the token. */
let userId: string | undefined;
let held = { entries: new Map<string, string>(), files: new Map<string, shelf.Kept>() };
let collecting: Promise<unknown> = Promise.resolve();

/** What this page holds of a session that has ended. */
export const heldUnsent = shared(NOTHING);

function count(): void {
  const marks = [...held.files.values()].map(({ mark }) => mark);
  heldUnsent.put(countUnsent([...held.entries], marks));
}

function dropHeld(): void {
  held = { entries: new Map(), files: new Map() };
  count();
}

/** Holds files that were in memory or in the storage when the session ended. */
export function holdFiles(finding: Promise<readonly shelf.Kept[]>): void {
  const into = held;
  const adding = finding.then((files) => {
    for (const kept of files) into.files.set(kept.mark.key, kept);
    count();
  });
  collecting = Promise.allSettled([collecting, adding]);
}

function forget({ isVoluntary, isSuperseded }: Ending): void {
  // A frame shares the storage with the ordinary client and with other frames.
  const users = userId !== undefined ? [userId] : isWebView ? embeddedUsers("") : [];
  const isWhole = !isEmbedded && !isSuperseded;
  const isRemoved = (user: string | undefined) => isWhole || (user !== undefined && users.includes(user));
  const isHeld = (user: string | undefined) => !isVoluntary && (userId === undefined || user === userId);

  const removed = closeData(userId, (key) => isOfSession(key) && isRemoved(userOf(key)));
  if (isVoluntary) dropHeld();
  for (const entry of removed) if (isUnsent(entry) && isHeld(userOf(entry[0]))) held.entries.set(...entry);
  count();
  holdFiles(shelf.takeAll(isRemoved, isHeld));
  if (isEmbedded) return;
  attempt(() => {
    for (const key of Object.keys(sessionStorage).filter(isOfSession)) sessionStorage.removeItem(key);
  }, undefined);
  if (isSharedComputer() || isSuperseded) return;
  removeCookie();
  clearHttpCaches();
}

onSessionEnd(forget);

/** Removes what the chats of one embedding page have stored, except for one user. */
export async function forgetEmbedded(origin: string, except?: string): Promise<void> {
  const users = embeddedUsers(origin).filter((user) => user !== except);
  if (users.length === 0) return;
  const isRemoved = (user: string | undefined) => user !== undefined && users.includes(user);
  for (const key of sessionData.storedKeys()) if (isRemoved(userOf(key))) sessionData.remove(key);
  await shelf.removeStored(isRemoved);
}

/** Call it when the server has named the session's user, before their chat starts. Puts back what was held for them. */
export async function resumeAs(id: string): Promise<void> {
  const token = getToken();
  await collecting;
  if (token === null || token !== getToken()) return;
  if (userId !== undefined && userId !== id) {
    dropHeld();
    // Modules cache the previous user's data.
    window.location.reload();
    return new Promise(() => undefined);
  }
  userId = id;
  openData(id);
  const { entries, files } = held;
  dropHeld();
  for (const [key, value] of entries)
    if (userOf(key) === id && sessionData.get(key) === null) sessionData.set(key, value);
  for (const { mark, file } of files.values()) if (mark.user_id === id) void shelf.keep(mark, file);
}

// On a shared computer, what is unsent goes from one page of the tab to the next as the token does.
if (!isEmbedded) {
  const takeUnsent = () => {
    const handed = unseal<[string, string][]>(HANDOVER_KEY) ?? [];
    if (isSharedComputer() && getToken() !== null) preparePad();
    else dropPad();
    return handed;
  };
  for (const entry of takeUnsent()) if (isSharedComputer()) sessionData.set(...entry);
  window.addEventListener("pageshow", ({ persisted }) => persisted && takeUnsent());
  window.addEventListener("pagehide", () => {
    const unsent = isSharedComputer() ? entries().filter(isUnsent) : [];
    if (unsent.length > 0) seal(HANDOVER_KEY, unsent);
  });
}
