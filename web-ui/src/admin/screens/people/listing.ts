// Lists people by any combination of filters. Only the staff directory knows departments, and only `/users` searches just names.
import type { User } from "../../../api/types";
import { staff } from "../../../staff/calls";
import { type PeopleFilter, people, ROWS, ROWS_MAX } from "./calls";

/** With a name of 80 Chinese characters, these fit into the server's 2,048 bytes for a URL. */
const IDS_PER_SEARCH = 50;

export type ListFilter = PeopleFilter & { department: string };
/** `department` is absent if the list did not come from the staff directory. */
export type ListedUser = User & { department?: string };

interface Page<Item> {
  items: Item[];
  next_cursor?: string | null | undefined;
}

export async function listPeople(
  { department, ...filter }: ListFilter,
  cursor: string | undefined,
  limit = ROWS,
): Promise<Page<ListedUser>> {
  if (!department) return people(filter, cursor, limit);
  // Disabled accounts are in no department.
  if (filter.disabled) return { items: [] };
  const isNarrowed = Boolean(filter.query || filter.role);
  const items: ListedUser[] = [];
  let next = cursor;
  do {
    const page = await staff({ department, limit: isNarrowed ? ROWS_MAX : limit, ...(next ? { cursor: next } : {}) });
    const users = page.items.map((entry) => ({ ...entry.user, department: entry.department }));
    items.push(...(await keepMatching(users, filter)));
    next = page.next_cursor ?? undefined;
  } while (next && items.length < limit);
  return { items, next_cursor: next };
}

async function keepMatching(users: ListedUser[], { query, role }: PeopleFilter): Promise<ListedUser[]> {
  const candidates = users.filter((user) => !role || user.role === role);
  if (!query) return candidates;
  const ids = candidates.map(({ id }) => id);
  const matching = new Set<string>();
  while (ids.length > 0) {
    const { items } = await people({ query, ids: ids.splice(0, IDS_PER_SEARCH).join() }, undefined, IDS_PER_SEARCH);
    for (const { id } of items) matching.add(id);
  }
  return candidates.filter(({ id }) => matching.has(id));
}

export async function readAllPages<Item>(read: (cursor: string | undefined) => Promise<Page<Item>>): Promise<Item[]> {
  const items: Item[] = [];
  let cursor: string | undefined;
  do {
    const page = await read(cursor);
    items.push(...page.items);
    cursor = page.next_cursor ?? undefined;
  } while (cursor);
  return items;
}

/** The staff directory pages by offset, so a person can be on two pages. */
export const distinct = <Row extends User>(users: readonly Row[]): Row[] => [
  ...new Map(users.map((user) => [user.id, user])).values(),
];
