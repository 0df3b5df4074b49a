// The people that this tab shows. The server tells a page only of their presence, status and account.
import { useEffect } from "react";

/** People who appear together are named together. */
const BATCH_MS = 50;
/** The server's limit. */
const WATCHED_MAX = 500;

/** How many places show each person, the newest last. */
const shown = new Map<string, number>();
let named = new Set<string>();
let listener: ((ids: string[]) => void) | undefined;
let isDue = false;

/** Names all who are shown: the server forgets those that were named longest ago, by any tab. */
export function nameWatched(): void {
  if (isDue) return;
  isDue = true;
  setTimeout(() => {
    isDue = false;
    named = new Set([...shown.keys()].slice(-WATCHED_MAX));
    listener?.([...named]);
  }, BATCH_MS);
}

export function onWatched(next: typeof listener): void {
  listener = next;
  nameWatched();
}

/** Watches a person until the returned function is called. */
export function watch(id: string): () => void {
  shown.set(id, (shown.get(id) ?? 0) + 1);
  if (!named.has(id)) nameWatched();
  return () => {
    const left = (shown.get(id) ?? 0) - 1;
    if (left > 0) shown.set(id, left);
    else shown.delete(id);
    // Somebody who did not fit does now.
    if (shown.size >= WATCHED_MAX) nameWatched();
  };
}

/** Keeps the presence and status of these people current while the component is mounted. */
export function useWatched(...ids: (string | null)[]): void {
  const list = ids.join(" ");
  useEffect(() => {
    const ends = (list.match(/\b\d+\b/g) ?? []).map(watch);
    return () => {
      for (const end of ends) end();
    };
  }, [list]);
}
