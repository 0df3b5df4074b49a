// Times of others: what their clocks show, and when something is over.
import { currentLocale } from "../i18n";
import { dayNumber, regional, timeOfDay } from "../i18n/format";

const HOUR_MS = 3_600_000;

const format = (options: Intl.DateTimeFormatOptions) =>
  new Intl.DateTimeFormat(regional(currentLocale(), navigator.languages), options);

/** What the clocks of a time zone show, and how many hours they are ahead of the ones here; null: the browser does not know the zone. */
export function clockIn(timeZone: string, ms: number): { time: string; ahead: number } | null {
  try {
    const time = format({ timeZone, hour: "2-digit", minute: "2-digit", hourCycle: "h23" }).format(ms);
    return { time, ahead: (wallClock(ms, timeZone) - wallClock(ms)) / HOUR_MS };
  } catch {
    return null;
  }
}

/** The date and time that clocks show, as if they stood at UTC. */
function wallClock(ms: number, timeZone?: string): number {
  const numeric = { year: "numeric", month: "numeric", day: "numeric", hour: "numeric", minute: "numeric" } as const;
  const parts = new Intl.DateTimeFormat("en", { timeZone, hourCycle: "h23", ...numeric }).formatToParts(ms);
  const part = (type: string) => Number(parts.find((found) => found.type === type)?.value);
  return Date.UTC(part("year"), part("month") - 1, part("day"), part("hour"), part("minute"));
}

/** The last minute of a day that is so many days from now. */
export function endOfDay(nowMs: number, days = 0): number {
  const date = new Date(nowMs);
  return new Date(date.getFullYear(), date.getMonth(), date.getDate() + days, 23, 59).getTime();
}

/** When something is over, as short as it is clear: "15:00", "Friday", "24 Dec, 15:00". A day alone means all of it. */
export function endText(ms: number, nowMs: number): string {
  const days = dayNumber(ms) - dayNumber(nowMs);
  const wholeDay = ms === endOfDay(ms);
  if (days <= 0) return timeOfDay(ms);
  const day = days < 7 ? ({ weekday: "long" } as const) : ({ month: "short", day: "numeric" } as const);
  const time = wholeDay ? {} : ({ hour: "2-digit", minute: "2-digit", hourCycle: "h23" } as const);
  return format({ ...day, ...time }).format(ms);
}

/** A moment as a field for date and time takes it. */
export const localTime = (ms: number) =>
  new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
