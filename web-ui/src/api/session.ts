// The session token of this browser. Kept in localStorage so that every tab is signed in, and watched so that signing
// out in one tab signs out all of them. An embedded page has its own token: a frame in memory, a web view in sessionStorage.
import { isEmbedded, isWebView } from "../embed/mode";

const KEY = "holdfast.token";

const storage = () => (isWebView ? sessionStorage : isEmbedded ? undefined : localStorage);

type Listener = () => void;
const listeners = new Set<Listener>();

let token: string | null = read();
/** Why the last session ended, shown once on the login page. */
let endReason: "expired" | null = null;

function read(): string | null {
  try {
    return storage()?.getItem(KEY) ?? null;
  } catch {
    return null;
  }
}

export function getToken(): string | null {
  return token;
}

export function getEndReason(): "expired" | null {
  return endReason;
}

export function setToken(next: string | null, reason: "expired" | null = null): void {
  token = next;
  endReason = next === null ? reason : null;
  try {
    if (next === null) storage()?.removeItem(KEY);
    else storage()?.setItem(KEY, next);
  } catch {
    // Storage may be forbidden; the session then lasts as long as the page.
  }
  for (const listener of listeners) listener();
}

export function subscribeToken(listener: Listener): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

window.addEventListener("storage", (event) => {
  if (isEmbedded || event.key !== KEY) return;
  token = event.newValue;
  for (const listener of listeners) listener();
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
