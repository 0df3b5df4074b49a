// Empties the browser's HTTP cache of every origin that pictures came from. Only an answer of that origin can do so, so one that
// does not answer is asked again when the connection returns, and by later pages.
import { candidates, own } from "../api/nodes";
import { attempt } from "./attempt";

/** The origins other than the page's own that this session has used. */
const USED_KEY = "holdfast.cache.used";
/** The origins that still have to be asked, each with the time when its session ended. */
const DUE_KEY = "holdfast.cache.due";
export const HTTP_CACHE_KEYS = [USED_KEY, DUE_KEY];
/** A node that has not answered for so long has been removed. */
const DUE_MS_MAX = 30 * 86_400_000;
const RETRY_MS = 30_000;
/** After this time, only a new page or a new connection asks again. */
const RETRY_FOR_MS = 3_600_000;

type Origins = Record<string, number>;

/** For a browser without storage. */
const unstored: Record<string, Origins> = {};
const read = (key: string): Origins =>
  attempt(() => JSON.parse(localStorage.getItem(key) ?? "{}"), unstored[key] ?? {});

function write(key: string, origins: Origins): void {
  unstored[key] = origins;
  const isEmpty = Object.keys(origins).length === 0;
  attempt(
    () => (isEmpty ? localStorage.removeItem(key) : localStorage.setItem(key, JSON.stringify(origins))),
    undefined,
  );
}

export function noteCachedOrigin(origin: string): void {
  const used = read(USED_KEY);
  if (origin !== own && !(origin in used)) write(USED_KEY, { ...used, [origin]: 0 });
}

export function clearHttpCaches(): void {
  // Pages of earlier versions have noted no origins.
  const origins = [own, ...candidates(), ...Object.keys(read(USED_KEY))];
  write(DUE_KEY, { ...read(DUE_KEY), ...Object.fromEntries(origins.map((origin) => [origin, Date.now()])) });
  write(USED_KEY, {});
  clearDueCaches();
}

let retry: ReturnType<typeof setTimeout> | undefined;

export function clearDueCaches(): void {
  for (const [origin, endedMs] of Object.entries(read(DUE_KEY))) {
    void clear(origin).then((isCleared) => {
      const { [origin]: latestMs, ...others } = read(DUE_KEY);
      if (isCleared || Date.now() - endedMs > DUE_MS_MAX) {
        if (latestMs === endedMs) write(DUE_KEY, others);
        return;
      }
      if (Date.now() - endedMs > RETRY_FOR_MS) return;
      clearTimeout(retry);
      retry = setTimeout(clearDueCaches, RETRY_MS);
    });
  }
}

/** Browsers obey `Clear-Site-Data` only for a request with credentials. Another origin's answer is then opaque. */
const clear = (origin: string): Promise<boolean> =>
  fetch(`${origin}/api/v1/files/clear-cache`, { mode: "no-cors", credentials: "include", cache: "no-store" }).then(
    ({ ok, type }) => ok || type === "opaque",
    () => false,
  );
