// How long somebody is kept out, and how long one waits in slow mode: the usual choices.
const [MINUTE, HOUR, DAY] = [60, 3_600, 86_400];

export const KEPT_OUT = [HOUR, DAY, 7 * DAY, 30 * DAY] as const;
export const SLOW = [5, 10, 30, MINUTE, 5 * MINUTE, 15 * MINUTE, HOUR] as const;

/** The length in the largest unit that it fills: its name and how many. */
export function inUnits(seconds: number): ["days" | "hours" | "minutes" | "seconds", number] {
  if (seconds % DAY === 0) return ["days", seconds / DAY];
  if (seconds % HOUR === 0) return ["hours", seconds / HOUR];
  if (seconds % MINUTE === 0) return ["minutes", seconds / MINUTE];
  return ["seconds", seconds];
}
