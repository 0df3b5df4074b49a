// Session consistency in a cluster. The page remembers the highest log position it has seen and sends it with each request, so
// that a node that lags behind never answers with older data. Only a cluster sends positions: they also tell the page that it is in one.

/** Compares two positions (decimal digits without leading zeros): negative when `a` is earlier. */
export function comparePos(a: string, b: string): number {
  if (a.length !== b.length) return a.length - b.length;
  return a < b ? -1 : a > b ? 1 : 0;
}

const POSITION = /^(0|[1-9]\d{0,19})$/;

let highest: string | null = null;
const listeners = new Set<() => void>();

/** The highest position seen; null for a single server or a pair. */
export const position = (): string | null => highest;

/** Whether the server is a cluster. Known from the first answer on. */
export const clustered = (): boolean => highest !== null;

/** Calls `listener` when `clustered()` changes. Returns the function that unsubscribes. */
export function subscribeClustered(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

function set(next: string | null): void {
  const before = clustered();
  highest = next;
  if (before !== clustered()) for (const listener of listeners) listener();
}

/** Notes the position of an event. */
export function advance(pos: string): void {
  if (highest !== null && POSITION.test(pos) && comparePos(pos, highest) > 0) highest = pos;
}

/** Notes the position of the answer to a request that carried `after`. */
export function noteAnswer({ ok, headers }: Pick<Response, "ok" | "headers">, after: string | undefined): void {
  const pos = headers.get("holdfast-pos") ?? "";
  // An error may come from a proxy, and an answer that may be stored from the browser's cache.
  const isCurrent = ok && headers.get("cache-control") === "no-store";
  if (!POSITION.test(pos)) {
    if (isCurrent && after !== undefined) set(null);
    return;
  }
  // A node answers from before `after` only if the log no longer reaches that far: after a restore or a forced recovery.
  const wentBack = isCurrent && after !== undefined && comparePos(pos, after) < 0;
  if (highest === null || wentBack) set(pos);
  else advance(pos);
}
