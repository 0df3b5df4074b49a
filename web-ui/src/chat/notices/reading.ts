// Which conversations and threads have their newest messages on a screen that the user is watching. A tab holds a lock for each, so that
// the tab that presents notifications knows of all.
import { useEffect } from "react";
import { isWatched, onAttention } from "../attention";

/** Holds a lock until the signal ends it. A page without locks, as it has no HTTPS, speaks for itself. */
export function hold(name: string, signal: AbortSignal, got: () => void): void {
  if (!("locks" in navigator)) {
    got();
    return;
  }
  const held = () =>
    new Promise<void>((done) => {
      if (signal.aborted) return done();
      got();
      signal.addEventListener("abort", () => done(), { once: true });
    });
  navigator.locks.request(name, { signal }, held).catch(() => undefined);
}

const lockName = (meId: string, streamId: string): string => `holdfast.reads.${meId}.${streamId}`;
const heldHere = new Set<string>();

export async function isOnScreen(meId: string, streamId: string): Promise<boolean> {
  const lock = lockName(meId, streamId);
  if (heldHere.has(lock) || !("locks" in navigator)) return heldHere.has(lock);
  const { held = [] } = await navigator.locks.query();
  return held.some(({ name }) => name === lock);
}

/** For a timeline, which knows whether it shows its end. */
export function useOnScreen(meId: string, streamId: string, showsEnd: boolean): void {
  useEffect(() => {
    if (!showsEnd) return;
    const lock = lockName(meId, streamId);
    let end: AbortController | null = null;
    const follow = () => {
      if (isWatched() === (end !== null)) return;
      end?.abort();
      end = end ? null : new AbortController();
      if (!end) return;
      heldHere.add(lock);
      end.signal.addEventListener("abort", () => heldHere.delete(lock));
      hold(lock, end.signal, () => undefined);
    };
    follow();
    const stop = onAttention(follow);
    return () => {
      stop();
      end?.abort();
    };
  }, [meId, streamId, showsEnd]);
}
