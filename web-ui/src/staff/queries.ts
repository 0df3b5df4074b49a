// People and departments, page by page.
import { keepPreviousData, useInfiniteQuery } from "@tanstack/react-query";
import * as calls from "./calls";

/** The server's limits. */
const DEPARTMENTS_PER_PAGE = 200;
export const QUERY_CHARS_MAX = 80;

const PAGED = {
  initialPageParam: undefined as string | undefined,
  getNextPageParam: (last: { next_cursor?: string | null }) => last.next_cursor ?? undefined,
  staleTime: 0,
};

export function usePeople(query: calls.StaffQuery) {
  const found = useInfiniteQuery({
    queryKey: ["staff", query],
    queryFn: ({ pageParam: cursor }) => calls.staff({ ...query, ...(cursor ? { cursor } : {}) }),
    placeholderData: keepPreviousData,
    ...PAGED,
  });
  // When somebody is hired between two pages, another person is on both.
  const all = (found.data?.pages ?? []).flatMap((page) => page.items);
  const people = [...new Map(all.map((entry) => [entry.user.id, entry])).values()];
  return { found, people, total: found.data?.pages[0]?.total };
}

/** The departments below a path, or those of any level that match a query. */
export function useDepartments(where: { parent: string } | { query: string }) {
  const found = useInfiniteQuery({
    queryKey: ["departments", where],
    queryFn: ({ pageParam: cursor }) =>
      calls.departments({ ...where, limit: DEPARTMENTS_PER_PAGE, ...(cursor ? { cursor } : {}) }),
    ...PAGED,
  });
  return { found, departments: (found.data?.pages ?? []).flatMap((page) => page.items) };
}
