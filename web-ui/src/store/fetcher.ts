// Puts fetched records into the state without undoing what the stream said meanwhile.
import { toApiError } from "../api/errors";
import type { LiveEvent } from "../realtime/events";
import { reduceEvent } from "./reduce";
import type { LiveState } from "./state";

type Put<Value> = (state: LiveState, value: Value) => LiveState;

export class Fetcher {
  /** Counts the resyncs and expiries. */
  generation = 0;
  /** For each request under way, the events that its answer may lack. */
  private readonly missed = new Set<LiveEvent[]>();
  private readonly running = new Set<string>();
  private readonly failed = new Map<string, () => void>();

  constructor(private readonly apply: (change: (state: LiveState) => LiveState) => void) {}

  hear(event: LiveEvent): void {
    if (event.event !== "typing") for (const events of this.missed) events.push(event);
  }

  /** Events were lost or messages have expired, so every request under way is made again. */
  expire(): void {
    this.generation += 1;
  }

  /** Throws ApiError. */
  async fetch<Value>(request: () => Promise<Value>, put: Put<Value>): Promise<Value> {
    const { generation } = this;
    const events: LiveEvent[] = [];
    this.missed.add(events);
    try {
      const value = await request();
      if (generation !== this.generation) return this.fetch(request, put);
      this.apply((held) => {
        const state = put(held, value);
        const { memberEpoch, typing } = state;
        return { ...events.reduce((next, event) => reduceEvent(next, event, Date.now()), state), memberEpoch, typing };
      });
      return value;
    } finally {
      this.missed.delete(events);
    }
  }

  /** Runs work that nobody waits for, unless it is running. After a temporary failure, `retry` repeats it. */
  async inBackground(key: string, work: () => Promise<unknown>): Promise<void> {
    if (this.running.has(key)) return;
    this.running.add(key);
    this.failed.delete(key);
    try {
      await work();
    } catch (cause) {
      if (toApiError(cause).retryable) this.failed.set(key, () => void this.inBackground(key, work));
    } finally {
      this.running.delete(key);
    }
  }

  retry(): void {
    for (const repeat of [...this.failed.values()]) repeat();
  }
}
