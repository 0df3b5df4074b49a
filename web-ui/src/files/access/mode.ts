// Decides how the browser reaches files. No address that it is given opens more than one file, or lasts more than minutes.
import { useEffect, useSyncExternalStore } from "react";
import { http, unwrap } from "../../api/client";
import { toApiError } from "../../api/errors";
import { here, MOVED, own } from "../../api/nodes";
import { getToken, isSharedComputer, onSessionEnd } from "../../api/session";
import { isEmbedded } from "../../embed/mode";
import { shared } from "../../ui/shared";
import { acceptsCookies, setCookie } from "./cookie";

/** cookie: plain addresses work · token: the page fetches the file, or a ticket for it. */
export type Mode = "cookie" | "token";

/** Between two requests for the cookie, after one has failed or the cookie has not worked. */
const RETRY_MS = 30_000;

/** Whether the cookie is set; null until that is known. */
const hasCookie = shared<boolean | null>(null);
let asking: { done: Promise<void>; staleMs: number } | undefined;

onSessionEnd(() => {
  asking = undefined;
  hasCookie.put(null);
});

/** Whether the browser may keep a cookie and cached pictures for this session. */
export const mayLeaveTraces = (): boolean => !isEmbedded && !isSharedComputer();

const mayUseCookie = () => mayLeaveTraces() && here() === own;

/** null: not known yet. */
export function currentMode(): Mode | null {
  if (!mayUseCookie() || hasCookie.get() === false) return "token";
  return hasCookie.get() ? "cookie" : null;
}

async function fetchCookie(): Promise<void> {
  const token = getToken();
  const cookie = acceptsCookies() ? await unwrap(http.GET("/api/v1/files/cookie")).catch(() => null) : null;
  if (token !== getToken()) return;
  if (cookie) setCookie(cookie.value, cookie.expires_ms);
  if (cookie && asking) asking.staleMs = Number.POSITIVE_INFINITY;
  hasCookie.put(cookie !== null);
}

export async function findMode(): Promise<Mode> {
  if (mayUseCookie() && getToken() !== null) {
    if (!asking || Date.now() > asking.staleMs) asking = { done: fetchCookie(), staleMs: Date.now() + RETRY_MS };
    await asking.done;
  }
  return currentMode() ?? "token";
}

/** A file came with the token but not with the cookie, which may have been deleted or filtered. It is set again later. */
export function distrustCookie(): void {
  if (!hasCookie.get() || !asking) return;
  asking.staleMs = Date.now() + RETRY_MS;
  hasCookie.put(false);
}

function subscribe(listener: () => void): () => void {
  const stop = hasCookie.listen(listener);
  window.addEventListener(MOVED, listener);
  return () => {
    stop();
    window.removeEventListener(MOVED, listener);
  };
}

export function useMode(): Mode | null {
  const mode = useSyncExternalStore(subscribe, currentMode);
  useEffect(() => {
    if (mode !== "cookie") void findMode();
  }, [mode]);
  return mode;
}

/** An address with a ticket for this one file, at the node in use. Null if that node is too old to have them. Throws ApiError. */
export async function ticketAddress(target: string): Promise<string | null> {
  const [path = "", query] = target.split("?");
  try {
    const { ticket } = await unwrap(http.GET("/api/v1/files/object-ticket", { params: { query: { path } } }));
    return `${here()}${path}?${query ? `${query}&` : ""}${new URLSearchParams({ ticket })}`;
  } catch (cause) {
    if (toApiError(cause).status === 404) return null;
    throw cause;
  }
}
