// The departments of given people.
import { toApiError } from "../api/errors";
import { card } from "../people/calls";
import { staff } from "./calls";

const PAGE_ROWS = 200;

/** Guests and users of apps may not see everybody. */
function ignoreHidden(cause: unknown): undefined {
  if (![403, 404].includes(toApiError(cause).status)) throw cause;
}

/** Department paths by user ID. Reads the staff directory until the remaining profiles take fewer requests. Throws ApiError. */
export async function fetchDepartments(ids: readonly string[]): Promise<Map<string, string>> {
  const found = new Map<string, string>();
  const missing = new Set(ids);
  let cursor: string | undefined;
  for (let read = 0, total = 0; missing.size > (total - read) / PAGE_ROWS; read += PAGE_ROWS) {
    const page = await staff({ limit: PAGE_ROWS, ...(cursor ? { cursor } : {}) }).catch(ignoreHidden);
    for (const { user, department } of page?.items ?? []) if (missing.delete(user.id)) found.set(user.id, department);
    if (!page?.next_cursor) return found;
    cursor = page.next_cursor;
    total = page.total;
  }
  for (const id of missing) found.set(id, (await card(id).catch(ignoreHidden))?.department ?? "");
  return found;
}

/** A department and those above it: "Sales/East" gives "Sales" and "Sales/East". */
export function withParents(path = ""): string[] {
  const levels = path
    .split("/")
    .map((level) => level.trim())
    .filter(Boolean);
  return levels.map((_, depth) => levels.slice(0, depth + 1).join("/"));
}
