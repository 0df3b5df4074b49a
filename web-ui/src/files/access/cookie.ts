// The cookie that opens the file routes. The page sets it itself, so that it can remove it without a connection.
import { attempt } from "../../session/attempt";

const { port, protocol } = window.location;
/** Cookies ignore the port, and one host may run two servers. */
const NAME = `holdfast_files_${port}`;
const FLAGS = `SameSite=Lax${protocol === "https:" ? "; Secure" : ""}`;

function write(name: string, value: string, path: string, seconds: number | null): void {
  const lifetime = seconds === null ? "" : `; Max-Age=${seconds}`;
  // biome-ignore lint/suspicious/noDocumentCookie: the oldest browsers have no Cookie Store API
  attempt(() => (document.cookie = `${name}=${value}; Path=${path}${lifetime}; ${FLAGS}`), "");
}

/** The page cannot read a cookie of another path, so it tries with one of its own. */
export function acceptsCookies(): boolean {
  write("holdfast_probe", "1", "/", 10);
  const isSet = attempt(() => document.cookie.includes("holdfast_probe=1"), false);
  write("holdfast_probe", "", "/", 0);
  return isSet;
}

export function setCookie(value: string, expiresMs: number): void {
  const seconds = Math.floor((expiresMs - Date.now()) / 1_000);
  // With a clock that is ahead of the server's, it lasts until the browser is closed.
  write(NAME, value, "/api/v1/", seconds > 0 ? seconds : null);
}

export const removeCookie = (): void => write(NAME, "", "/api/v1/", 0);
