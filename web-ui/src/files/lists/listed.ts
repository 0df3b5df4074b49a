// The files of a channel or one's own, page by page. Several screens may ask: they share the answer.
import { useInfiniteQuery } from "@tanstack/react-query";
import { useEffect, useMemo, useRef } from "react";
import { useLive, useStore } from "../../store/live";
import type { LiveState } from "../../store/state";
import { list } from "./calls";
import { type FileKind, type Item, itemsOf } from "./items";

/** So many of the messages with files that the conversation holds are looked at for changes. */
const WATCHED = 20;

export interface Listed {
  items: readonly Item[];
  isPending: boolean;
  error: unknown;
  retry: () => void;
  /** Fetches the next page, if there is one and none is on its way. */
  more: (() => void) | null;
  isLoadingMore: boolean;
  pages: number;
}

/** Changes when somebody sends files in the open conversation, or deletes them, and with each reply, which may have some. */
function latest(state: LiveState, channelId: string | null): string {
  const messages = state.timelines[channelId ?? ""]?.messages ?? [];
  const withFiles = messages.filter(({ files }) => files?.length);
  const lastReply = Math.max(0, ...messages.map(({ thread }) => thread?.last_ms ?? 0));
  return [...withFiles.slice(-WATCHED).map(({ seq }) => seq), lastReply].join();
}

/** `channelId` null: one's own. */
export function useListed(channelId: string | null, kind: FileKind | null): Listed {
  const store = useStore();
  const found = useInfiniteQuery({
    queryKey: ["files", channelId, kind],
    queryFn: ({ pageParam }) => list(channelId, kind, pageParam),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (last) => last.next_cursor ?? undefined,
    staleTime: 0,
  });
  const { data, refetch, fetchNextPage, hasNextPage, isFetchingNextPage, isPending } = found;
  const items = useMemo(() => itemsOf(data?.pages.flatMap((page) => page.items) ?? []), [data]);
  useEffect(() => store.needUsers(items.map(({ message }) => message.sender_id)), [store, items]);
  const now = useLive((state) => latest(state, channelId));
  const then = useRef(now);
  useEffect(() => {
    if (then.current !== now) void refetch();
    then.current = now;
  }, [now, refetch]);
  return {
    items,
    // A page may have looked at many messages without finding any.
    isPending: isPending || (items.length === 0 && hasNextPage && !found.error),
    error: found.error,
    retry: () => void (data && hasNextPage && !found.isRefetchError ? fetchNextPage() : refetch()),
    more: hasNextPage && !found.error ? () => void (isFetchingNextPage || fetchNextPage()) : null,
    isLoadingMore: isFetchingNextPage,
    pages: data?.pages.length ?? 0,
  };
}
