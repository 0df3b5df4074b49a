// Waits until the conversation has scrolled to a message and marked it.

/** How long a message may take until it is in view. */
const ARRIVAL_MS = 10_000;

/**
 * `act` hears whether somebody has done something else meanwhile: then the focus is theirs. `area` selects the channel or the
 * thread, whose numbers overlap. Gives what ends the waiting.
 */
export function whenMarked(
  seq: number | undefined,
  act: (row: HTMLElement, busy: boolean) => void,
  area = "",
): () => void {
  const until = Date.now() + ARRIVAL_MS;
  const ended = new AbortController();
  let busy = false;
  const look = () => {
    if (ended.signal.aborted) return;
    const found = document.querySelector<HTMLElement>(`${area} .ch-msg[data-marked][data-seq="${seq}"]`);
    if (!found && Date.now() < until) return void requestAnimationFrame(look);
    ended.abort();
    if (found) act(found, busy);
  };
  requestAnimationFrame(look);
  for (const deed of ["keydown", "pointerdown"]) {
    window.addEventListener(deed, () => (busy = true), { signal: ended.signal });
  }
  return () => ended.abort();
}
