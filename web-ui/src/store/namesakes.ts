// The labels that tell people with the same name apart: a department or a username. Only the server knows everybody, so it is asked
// about each person whose name is shown, in batches.
import * as calls from "../api/calls";
import { toApiError } from "../api/errors";
import type { User } from "../api/types";
import { shared } from "../ui/shared";

/** The server's limit for one request. */
const IDS_MAX = 80;
/** Names that appear together are asked for together. */
const BATCH_MS = 30;
/** No event tells of a changed department, so labels are fetched again after this time. */
const FRESH_MS = 5 * 60_000;

type Labels = Readonly<Record<string, string | undefined>>;

export const labels = shared<Labels>({});
const asked = new Set<string>();
const waiting: string[] = [];

/** The labels stay on screen until the new ones arrive. */
export function expireLabels(): void {
  asked.clear();
  labels.put({ ...labels.get() });
}

/** The label of a person, if one is needed and known. The first call for a person fetches it. */
export function labelOf(held: Labels, id: string): string | undefined {
  if (!asked.has(id)) {
    if (asked.add(id).size === 1) setTimeout(expireLabels, FRESH_MS);
    if (waiting.push(id) === 1) setTimeout(fetchWaiting, BATCH_MS);
  }
  return held[id];
}

function fetchWaiting(): void {
  while (waiting.length > 0) {
    const ids = waiting.splice(0, IDS_MAX);
    calls.namesakes(ids).then(
      ({ items }) => {
        const found = ids.map((id) => [id, items.find((one) => one.user_id === id)?.label] as const);
        const held = labels.get();
        if (found.some(([id, label]) => held[id] !== label)) labels.put({ ...held, ...Object.fromEntries(found) });
      },
      (cause) => {
        if (toApiError(cause).retryable) for (const id of ids) asked.delete(id);
      },
    );
  }
}

/** An account was created or changed: the labels that may depend on it are fetched again where they are shown. */
export function forgetLabels(changed: User, users: Readonly<Record<string, User>>): void {
  const held = labels.get();
  const name = changed.display_name.toLowerCase();
  const stale = [...asked].filter(
    (id) => users[id]?.display_name.toLowerCase() === name || (held[changed.id] && held[id]),
  );
  for (const id of stale) asked.delete(id);
  if (stale.length > 0) labels.put({ ...held });
}
