// Whether somebody looks at the page: it is shown, its window has the focus, and there was a sign of life lately. A page
// that was left open over lunch has seen nothing.
import { useEffect } from "react";

/** Somebody who reads without touching anything for longer counts as away until the next movement. */
const AWAY_MS = 2 * 60_000;
const SIGNS = ["pointermove", "pointerdown", "keydown", "wheel", "touchstart"] as const;

let lastSignMs = Date.now();
const waiting = new Set<() => void>();

/** Is somebody there at this moment? */
export function isWatched(): boolean {
  return document.visibilityState === "visible" && document.hasFocus() && Date.now() - lastSignMs < AWAY_MS;
}

function sign(): void {
  const back = Date.now() - lastSignMs >= AWAY_MS;
  lastSignMs = Date.now();
  if (back) tell();
}

/** Nobody brings a page to the front and is not there. */
function arrival(): void {
  if (document.visibilityState === "visible") lastSignMs = Date.now();
  tell();
}

function tell(): void {
  for (const act of waiting) act();
}

for (const name of SIGNS) window.addEventListener(name, sign, { capture: true, passive: true });
window.addEventListener("focus", arrival);
window.addEventListener("blur", tell);
document.addEventListener("visibilitychange", arrival);

/** Calls `act` whenever `isWatched` may have changed, until the returned function is called. */
export function onAttention(act: () => void): () => void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const awaitAbsence = () => {
    clearTimeout(timer);
    if (isWatched()) timer = setTimeout(changed, lastSignMs + AWAY_MS - Date.now());
  };
  const changed = () => {
    act();
    awaitAbsence();
  };
  waiting.add(changed);
  awaitAbsence();
  return () => {
    waiting.delete(changed);
    clearTimeout(timer);
  };
}

/** Calls it whenever somebody comes back to the page. */
export function useReturn(act: () => void): void {
  useEffect(() => {
    const ifBack = () => isWatched() && act();
    waiting.add(ifBack);
    return () => {
      waiting.delete(ifBack);
    };
  }, [act]);
}
