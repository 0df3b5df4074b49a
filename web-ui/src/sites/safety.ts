// What the current site last said about the others: up to when they have its changes, and which of them it cannot reach.
import type { components } from "../api/schema";
import { shared } from "../ui/shared";

export interface Safety {
  site: number | null;
  /** When the page asked, by its own clock. */
  askedMs: number;
  /** Earlier changes need not be kept, by the site's clock. */
  beforeMs: number;
  unreachable: { name: string; sinceMs: number }[];
}

export const safety = shared<Safety | null>(null);

export function noteSafety(site: number | null, askedMs: number, list: components["schemas"]["UserSites"]): void {
  const others = list.items.filter(({ number }) => number !== site);
  // Without another site, there is nowhere to send anything again.
  const beforeMs = list.safe && others.length > 0 ? list.safe.before_ms : Number.POSITIVE_INFINITY;
  const unreachable = others.flatMap(({ name, unreachable_since_ms: sinceMs }) => (sinceMs ? [{ name, sinceMs }] : []));
  safety.put({ site, askedMs, beforeMs, unreachable });
}
