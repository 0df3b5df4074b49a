// Dates, times and numbers in the language of the page, written as in the region of the browser, in the time zone of the
// device: somebody in Britain reads 21 November, somebody in America November 21.
import { currentLocale, type Locale, nearestLocale } from "./index";

/** The language of the page with the region of the browser: `en-GB`, or `en-DE` for English on a German machine. */
export function regional(locale: Locale, tags: readonly string[]): string {
  const same = tags.find((tag) => nearestLocale(tag) === locale && regionOf(tag));
  const region = regionOf(same) ?? tags.map(regionOf).find(Boolean);
  // Simplified Chinese is written in one way only.
  return region && locale !== "zh-CN" ? `${locale}-${region}` : locale;
}

function regionOf(tag: string | undefined): string | undefined {
  return tag?.split("-").find((part, index) => index > 0 && /^([A-Z]{2}|\d{3})$/i.test(part));
}

const cache = new Map<string, Intl.DateTimeFormat>();

function formatter(name: string, options: Intl.DateTimeFormatOptions): Intl.DateTimeFormat {
  const key = `${currentLocale()} ${name}`;
  let found = cache.get(key);
  if (!found) {
    found = new Intl.DateTimeFormat(regional(currentLocale(), navigator.languages), options);
    cache.set(key, found);
  }
  return found;
}

/** "14:05" */
export function timeOfDay(ms: number): string {
  return formatter("time", { hour: "2-digit", minute: "2-digit", hourCycle: "h23" }).format(ms);
}

/** "Saturday, 21 November 2026 at 14:05" */
export function fullDate(ms: number): string {
  return formatter("full", { dateStyle: "full", timeStyle: "short", hourCycle: "h23" }).format(ms);
}

/** "21 Nov 2026, 14:05" */
export function shortDate(ms: number): string {
  return formatter("short", { dateStyle: "medium", timeStyle: "short", hourCycle: "h23" }).format(ms);
}

/** "21 Nov 2026, 14:05:09" */
export function exactDate(ms: number): string {
  return formatter("exact", { dateStyle: "medium", timeStyle: "medium", hourCycle: "h23" }).format(ms);
}

/** "21 Nov 2026" */
export function dateOnly(ms: number): string {
  return formatter("date", { dateStyle: "medium" }).format(ms);
}

/** "Saturday, November 21"; with the year when it is not this one. */
export function dayName(ms: number, nowMs: number): string {
  const sameYear = new Date(ms).getFullYear() === new Date(nowMs).getFullYear();
  return formatter(sameYear ? "day" : "day-year", {
    weekday: "long",
    month: "long",
    day: "numeric",
    ...(sameYear ? {} : { year: "numeric" }),
  }).format(ms);
}

/** When something last happened, as short as a list has room for: "14:05" today, "Mon" this week, else "21 Nov". */
export function lately(ms: number, nowMs: number): string {
  const days = dayNumber(nowMs) - dayNumber(ms);
  if (days <= 0) return timeOfDay(ms);
  if (days < 7) return formatter("weekday", { weekday: "short" }).format(ms);
  const sameYear = new Date(ms).getFullYear() === new Date(nowMs).getFullYear();
  return sameYear
    ? formatter("short-day", { month: "short", day: "numeric" }).format(ms)
    : formatter("month", { month: "short", year: "numeric" }).format(ms);
}

export function number(value: number): string {
  return new Intl.NumberFormat(regional(currentLocale(), navigator.languages)).format(value);
}

/** The local day as a number that grows by one per day, for comparing days. */
export function dayNumber(ms: number): number {
  const date = new Date(ms);
  return Math.round(Date.UTC(date.getFullYear(), date.getMonth(), date.getDate()) / 86_400_000);
}
