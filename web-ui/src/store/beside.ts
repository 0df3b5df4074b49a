// Keeps the quote, the request to confirm and "also send to channel" of each draft in localStorage, so that they outlive the page
// as its text and files do.
import { attempt } from "./keep";
import type { Beside } from "./state";

const prefixOf = (userId: string) => `holdfast.beside.${userId}.`;

export function saveBeside(userId: string, channelId: string, beside: Beside): void {
  const key = prefixOf(userId) + channelId;
  const isEmpty = !Object.values({ ...beside, quote_site: null }).some(Boolean);
  // What the quoted message itself quotes is not shown, and may expire sooner.
  const quote = beside.quote && { ...beside.quote, quote: undefined };
  attempt(
    () => (isEmpty ? localStorage.removeItem(key) : localStorage.setItem(key, JSON.stringify({ ...beside, quote }))),
    undefined,
  );
}

/** By conversation or thread. What cannot be read is skipped. */
export function loadBeside(userId: string): Record<string, Beside> {
  const prefix = prefixOf(userId);
  const found: Record<string, Beside> = {};
  for (const key of attempt(() => Object.keys(localStorage), []).filter((key) => key.startsWith(prefix))) {
    const beside = attempt(() => JSON.parse(localStorage.getItem(key) ?? "null") as Beside | null, null);
    if (beside) found[key.slice(prefix.length)] = beside;
  }
  return found;
}
