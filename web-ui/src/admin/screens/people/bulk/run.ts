// Applies one idempotent request to many items, and gives each item exactly one outcome.
import { type ApiError, toApiError } from "../../../../api/errors";

/** Leaves two of the browser's six connections to the rest of the page. */
const PARALLEL = 4;
const TRIES = 3;
const RETRY_SECONDS = 1;

/** `unknown`: a request got no definite answer, so it may have been applied. */
export type Outcome = { state: "done" | "unknown" | "not_tried" } | { state: "refused"; error: ApiError };

export interface Run {
  stop: AbortController;
  onProgress: (finished: number) => void;
}

export async function attempt(request: () => Promise<unknown>, stop: AbortController): Promise<Outcome> {
  let mayBeApplied = false;
  for (let tries = 1; ; tries += 1) {
    try {
      await request();
      return { state: "done" };
    } catch (cause) {
      const error = toApiError(cause);
      mayBeApplied ||= error.retryable && error.status !== 429 && error.code !== "disk_full";
      // The server is unavailable, and the remaining items would fail alike.
      if (error.retryable && tries === TRIES) stop.abort();
      if (!error.retryable || stop.signal.aborted)
        return mayBeApplied ? { state: "unknown" } : { state: "refused", error };
      await new Promise((resolve) => setTimeout(resolve, (error.retryAfterSeconds ?? RETRY_SECONDS) * 1_000));
    }
  }
}

/** After `stop`, no further item starts, and those in progress are awaited. */
export async function runAll<Item>(
  items: readonly Item[],
  request: (item: Item) => Promise<unknown>,
  { stop, onProgress }: Run,
): Promise<Map<Item, Outcome>> {
  const outcomes = new Map<Item, Outcome>(items.map((item) => [item, { state: "not_tried" }]));
  const queue = items.values();
  let finished = 0;
  const work = async () => {
    for (const item of queue) {
      if (stop.signal.aborted) return;
      outcomes.set(item, await attempt(() => request(item), stop));
      finished += 1;
      onProgress(finished);
    }
  };
  await Promise.all(Array.from({ length: PARALLEL }, work));
  return outcomes;
}
