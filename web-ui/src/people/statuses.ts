// What people do just now, as far as one may know. It ends by itself and nobody is told, so the next end is waited for here.
import type { LiveEvent } from "../realtime/events";
import { useWatched } from "../store/watched";
import { shared } from "../ui/shared";
import { type Status, statuses } from "./calls";

/** No timer of a browser waits longer than some days. */
const WAIT_MAX_MS = 86_400_000;

const held = shared<ReadonlyMap<string, Status>>(new Map());
let timer: ReturnType<typeof setTimeout> | undefined;

const isOver = ({ until_ms: end }: Status, nowMs: number) => end != null && end <= nowMs;

function take(next: Iterable<readonly [string, Status]>): void {
  const now = Date.now();
  const left = new Map([...next].filter(([, status]) => !isOver(status, now)));
  clearTimeout(timer);
  const end = [...left.values()].reduce((first, { until_ms }) => Math.min(first, until_ms ?? first), now + WAIT_MAX_MS);
  if (left.size > 0) timer = setTimeout(() => take(left), end - now + 1);
  held.put(left);
}

/** Asks anew, after a start and whenever something may have been missed. */
export async function refresh(): Promise<void> {
  const { items } = await statuses();
  take(items.map(({ user_id, ...status }) => [user_id, status] as const));
}

export function hear(event: LiveEvent): void {
  const told = event.event === "watched" ? event.people : event.event === "status.updated" ? [event] : [];
  const next = new Map(held.get());
  for (const { user_id, status } of told) {
    if (status) next.set(user_id, status);
    else next.delete(user_id);
  }
  take(next);
}

export function useStatus(id: string): Status | undefined {
  useWatched(id);
  return held.usePart((all) => all.get(id));
}
