// Groups and their members, page by page.
import { useInfiniteQuery } from "@tanstack/react-query";
import * as calls from "./calls";

const PAGED = {
  initialPageParam: {} as { cursor?: string },
  getNextPageParam: ({ next_cursor: cursor }: { next_cursor?: string | null }) => (cursor ? { cursor } : undefined),
  staleTime: 0,
};
/** No event announces a change by a directory sync. */
const REFRESH_MS = 10_000;

export function useGroups(query: string) {
  const found = useInfiniteQuery({
    queryKey: ["user-groups", query],
    queryFn: ({ pageParam }) => calls.userGroups({ query, ...pageParam }),
    refetchInterval: REFRESH_MS,
    ...PAGED,
  });
  return { found, groups: (found.data?.pages ?? []).flatMap((page) => page.items) };
}

export function useGroupMembers(id: string) {
  const found = useInfiniteQuery({
    queryKey: ["user-groups", id, "members"],
    queryFn: ({ pageParam }) => calls.members(id, pageParam),
    refetchInterval: REFRESH_MS,
    ...PAGED,
  });
  return { found, members: (found.data?.pages ?? []).flatMap((page) => page.items) };
}
