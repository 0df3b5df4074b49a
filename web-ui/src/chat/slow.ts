// Slow mode: how long one waits before the next message in a channel.
import { useEffect, useState } from "react";
import { useLive } from "../store/live";
import { may } from "../store/state";
import { useEntry } from "./names";

/** In seconds; 0: now. */
export function useSlowMode(id: string): number {
  const entry = useEntry(id);
  const pauseMs = entry && !may(entry, "moderate") ? (entry.channel.slow_seconds ?? 0) * 1_000 : 0;
  const lastMs = useLive(({ timelines, me }) =>
    pauseMs > 0 ? (timelines[id]?.messages.findLast((message) => message.sender_id === me.id)?.created_ms ?? 0) : 0,
  );
  const [now, setNow] = useState(Date.now);
  // A clock that is wrong must not lengthen it.
  const leftMs = Math.min(pauseMs, lastMs + pauseMs - now);
  useEffect(() => {
    if (lastMs + pauseMs <= Date.now()) return;
    setNow(Date.now());
    const timer = setInterval(() => setNow(Date.now()), 500);
    return () => clearInterval(timer);
  }, [lastMs, pauseMs]);
  return Math.max(0, Math.ceil(leftMs / 1_000));
}
