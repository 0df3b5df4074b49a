// Carries the session of a shared computer from one page of a tab to the next. It is in sessionStorage only between the two, so a copy
// of the tab gets nothing. Browsers restore sessionStorage with a closed tab; the time tells that from a reload.
import { attempt } from "./attempt";

const KEY = "holdfast.shared";
/** For the difference between two clocks. */
const SLACK_MS = 1_000;

/** A reload begins before the old page is left, however slowly it loads. A restored tab begins afterwards. */
export const isRecent = (leftMs: number, begunMs: number): boolean => begunMs - leftMs < SLACK_MS;

export function handOver(token: string): void {
  attempt(() => sessionStorage.setItem(KEY, JSON.stringify({ token, leftMs: Date.now() })), undefined);
}

export function takeHandover(): { token: string; leftMs: number; isReload: boolean } | null {
  return attempt(() => {
    const found = JSON.parse(sessionStorage.getItem(KEY) ?? "null");
    sessionStorage.removeItem(KEY);
    return found && { ...found, isReload: isRecent(found.leftMs, Date.now() - performance.now()) };
  }, null);
}
