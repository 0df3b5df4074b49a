// Keeps the quote, the request to confirm and "also send to channel" of each draft in `sessionData`, so that they outlive the page
// as its text and files do.
import { attempt } from "../session/attempt";
import { sessionData } from "../session/data";
import type { Beside } from "./state";

const prefixOf = (userId: string) => `holdfast.beside.${userId}.`;

export function saveBeside(userId: string, channelId: string, beside: Beside): void {
  const key = prefixOf(userId) + channelId;
  const isEmpty = !Object.values({ ...beside, quote_site: null }).some(Boolean);
  // What the quoted message itself quotes is not shown, and may expire sooner.
  const quote = beside.quote && { ...beside.quote, quote: undefined };
  if (isEmpty) sessionData.remove(key);
  else sessionData.set(key, JSON.stringify({ ...beside, quote }));
}

/** By conversation or thread. What cannot be read is skipped. */
export function loadBeside(userId: string): Record<string, Beside> {
  const prefix = prefixOf(userId);
  const found: Record<string, Beside> = {};
  for (const key of sessionData.storedKeys().filter((key) => key.startsWith(prefix))) {
    const beside = attempt(() => JSON.parse(sessionData.get(key) ?? "null") as Beside | null, null);
    if (beside) found[key.slice(prefix.length)] = beside;
  }
  return found;
}
