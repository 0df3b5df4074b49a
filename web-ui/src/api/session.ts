// The session token of this browser. Kept in localStorage so that every tab is signed in, and watched so that signing
// out in one tab signs out all of them. An embedded page has its own token: a frame in memory, a web view in sessionStorage.
// On a shared computer it is in the memory of one tab.
import { isEmbedded, isWebView } from "../embed/mode";
import { attempt } from "../session/attempt";
import { dropPad, handOver, isRecent, preparePad, takeHandover } from "../session/handover";

const KEY = "holdfast.token";
/** Tells the other tabs that the user signed out. It holds the end of the token, which names the session. */
export const SIGNED_OUT_KEY = "holdfast.signed-out";

/** A page from the back/forward cache is shown before the other one is left. */
const HANDOVER_WAIT_MS = 2_000;

export type EndReason = "expired" | "signed_out" | null;

export interface Ending {
  token: string;
  /** The user signed out, here or in another tab, and has agreed to lose what is unsent. */
  isVoluntary: boolean;
  /** Another tab has begun the next session, whose data must stay. */
  isSuperseded: boolean;
}

const listeners = new Set<() => void>();
const endListeners: ((ending: Ending) => void)[] = [];

const handover = isEmbedded ? null : takeHandover();
/** The session of a shared computer whose tab has come back from another site. It has to be ended on the server. */
export const abandonedToken = handover && !handover.isReload ? handover.token : null;

let isShared = handover?.isReload ?? false;
const storage = () => (isWebView ? sessionStorage : isEmbedded || isShared ? undefined : localStorage);
const read = () => attempt(() => storage()?.getItem(KEY) ?? null, null);
const nameOf = (session: string) => session.slice(-6);

let token = handover?.isReload ? handover.token : read();
/** Why the last session ended, shown once on the login page. */
let endReason: EndReason = null;

export const getToken = (): string | null => token;
export const getEndReason = (): EndReason => endReason;

/** Whether the current or last session was begun with "This is a shared computer". */
export const isSharedComputer = (): boolean => isShared;

/** Begins a session, or ends it with `null`. Storage may be forbidden; the session then lasts as long as the page. */
export function setToken(next: string | null, reason: EndReason = null): void {
  if (next !== null) {
    beginSession(next, false);
    return;
  }
  const stored = read();
  if (stored !== null && stored !== token) {
    followStorage();
    return;
  }
  if (token !== null && reason === "signed_out") {
    const name = nameOf(token);
    attempt(() => storage()?.setItem(SIGNED_OUT_KEY, name), undefined);
  }
  attempt(() => storage()?.removeItem(KEY), undefined);
  end(reason, false);
  notify();
}

export function beginSession(next: string, onSharedComputer: boolean): void {
  if (next === token) return;
  if (token !== null) setToken(null);
  isShared = onSharedComputer;
  if (isShared) preparePad();
  token = next;
  endReason = null;
  attempt(() => storage()?.setItem(KEY, next), undefined);
  notify();
}

function end(reason: EndReason, isSuperseded: boolean): void {
  const ended = token;
  if (ended === null) return;
  const isVoluntary =
    reason === "signed_out" || attempt(() => storage()?.getItem(SIGNED_OUT_KEY), null) === nameOf(ended);
  token = null;
  dropPad();
  endReason = isVoluntary ? "signed_out" : reason;
  for (const listener of endListeners) listener({ token: ended, isVoluntary, isSuperseded });
}

function notify(): void {
  for (const listener of listeners) listener();
}

export function subscribeToken(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** Runs however a session ends, before anything is rendered again. */
export const onSessionEnd = (listener: (ending: Ending) => void): void => void endListeners.push(listener);

/** Reads the storage and not the event, which a sleeping tab gets late. */
function followStorage(): void {
  if (isEmbedded || (isShared && token !== null)) return;
  const stored = attempt(() => localStorage.getItem(KEY), token);
  if (stored === token) return;
  end("expired", stored !== null);
  isShared = false;
  token = stored;
  notify();
}

window.addEventListener("storage", ({ key }) => (key === KEY || key === null) && followStorage());

window.addEventListener("pagehide", () => {
  if (isShared && token !== null) handOver(token);
});
// A page from the back/forward cache has missed what happened since it was left.
window.addEventListener("pageshow", ({ persisted }) => {
  if (!persisted) return;
  if (!isShared) return followStorage();
  const [shownMs, { style }] = [Date.now(), document.documentElement];
  style.visibility = "hidden";
  const check = () => {
    const returned = takeHandover();
    if (returned === null && Date.now() - shownMs < HANDOVER_WAIT_MS) return void setTimeout(check, 50);
    const isHandedBack = returned !== null && isRecent(returned.leftMs, shownMs);
    if (isHandedBack && returned.token !== token) {
      // Someone else has signed in since. A new page gets their session.
      token = returned.token;
      return window.location.reload();
    }
    // The next page of this tab may have signed out, and then has handed nothing back.
    if (!isHandedBack) setToken(null, "signed_out");
    style.visibility = "";
  };
  check();
});

/** The server's code, and the window's event, for a session that may do nothing until a second factor is set up. */
export const FACTOR_NEEDED = "second_factor_needed";

export function demandFactor(): void {
  window.dispatchEvent(new Event(FACTOR_NEEDED));
}

export const ME_CHANGED = "holdfast:me-changed";

/** Makes the gate fetch `/me` again, after a change of duties or sign-in rules. */
export function reloadMe(): void {
  window.dispatchEvent(new Event(ME_CHANGED));
}
