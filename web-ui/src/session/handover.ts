// Carries the session of a shared computer from one page of a tab to the next.
//
// Browsers write sessionStorage to the disk, so what is put there is encrypted with a one-time pad. The pad is the window's name, which
// outlives a page but not its tab. Another site that the tab visits can read the name, but not the storage.
import { attempt } from "./attempt";

const KEY = "holdfast.shared";
/** How much of the pad has been used. */
const USED_KEY = "holdfast.shared.used";
const PAD_PREFIX = "holdfast:";
/** Half of it is left for each page's unsent work. */
const PAD_BYTES = 256 << 10;
/** The most that `getRandomValues` fills. */
const RANDOM_BYTES_MAX = 64 << 10;
/** For the difference between two clocks. */
const SLACK_MS = 1_000;

const binary = (bytes: Uint8Array): string => Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");
const pad = (): string => (window.name.startsWith(PAD_PREFIX) ? atob(window.name.slice(PAD_PREFIX.length)) : "");
const used = (): number => Number(sessionStorage.getItem(USED_KEY));

function xor(bytes: Uint8Array, offset: number): Uint8Array {
  const part = pad().slice(offset, offset + bytes.length);
  if (part.length < bytes.length) throw new Error("the pad is too short");
  return bytes.map((byte, at) => byte ^ part.charCodeAt(at));
}

/** Call it while the page runs: a name that is set when the page is left may come too late for the next. */
export function preparePad(): void {
  attempt(() => {
    if (sessionStorage.getItem(USED_KEY) !== null && pad().length - used() >= PAD_BYTES / 2) return;
    const random = () => binary(crypto.getRandomValues(new Uint8Array(RANDOM_BYTES_MAX)));
    window.name = PAD_PREFIX + btoa(Array.from({ length: PAD_BYTES / RANDOM_BYTES_MAX }, random).join(""));
    sessionStorage.setItem(USED_KEY, "0");
  }, undefined);
}

export function dropPad(): void {
  if (window.name.startsWith(PAD_PREFIX)) window.name = "";
}

/** Stores a value for the next page, if the pad is long enough. */
export function seal(key: string, value: unknown): void {
  attempt(() => {
    const offset = used();
    const sealed = xor(new TextEncoder().encode(JSON.stringify(value)), offset);
    sessionStorage.setItem(USED_KEY, String(offset + sealed.length));
    sessionStorage.setItem(key, `${offset}:${btoa(binary(sealed))}`);
  }, undefined);
}

/** Removes and returns what an earlier page of this tab has stored. */
export function unseal<T>(key: string): T | null {
  return attempt(() => {
    const [offset, text] = sessionStorage.getItem(key)?.split(":") ?? [];
    if (text === undefined) return null;
    sessionStorage.removeItem(key);
    const bytes = Uint8Array.from(atob(text), (char) => char.charCodeAt(0));
    return JSON.parse(new TextDecoder().decode(xor(bytes, Number(offset)))) as T;
  }, null);
}

/** A reload begins before the old page is left, however slowly it loads. A return from another site begins afterwards. */
export const isRecent = (leftMs: number, begunMs: number): boolean => begunMs - leftMs < SLACK_MS;

export const handOver = (token: string): void => seal(KEY, { token, leftMs: Date.now() });

export function takeHandover(): { token: string; leftMs: number; isReload: boolean } | null {
  const found = unseal<{ token: string; leftMs: number }>(KEY);
  return found && { ...found, isReload: isRecent(found.leftMs, Date.now() - performance.now()) };
}
