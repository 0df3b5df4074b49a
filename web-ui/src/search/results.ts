// What was found, page by page. The search and the way from hit to hit beside a conversation share it.
import { keepPreviousData, useInfiniteQuery } from "@tanstack/react-query";
import { useEffect, useMemo } from "react";
import { NETWORK_ERROR, toApiError } from "../api/errors";
import { useNews } from "../marks/news";
import { useStore } from "../store/live";
import { type Answer, type Hit, search } from "./calls";
import { useScope } from "./scope";

const PAGE_ROWS = 30;
/** How often it is asked again while older messages are still being added. */
const FILLING_MS = 3_000;
const AGAIN_MS = 2_000;

export interface Results {
  hits: readonly Hit[];
  /** The first page: names, and what was not understood. */
  first: Answer | undefined;
  /** This is the answer to the question, not to the one before. */
  current: boolean;
  loading: boolean;
  error: unknown;
  /** Fetches the next page, if there is one and none is on its way. */
  more: (() => void) | null;
  loadingMore: boolean;
  pages: number;
  retry: () => void;
}

export function useResults(asked: string): Results {
  const store = useStore();
  const { unjoined } = useScope();
  const found = useInfiniteQuery({
    queryKey: ["search", asked, unjoined],
    queryFn: ({ pageParam }) => search(asked, { limit: PAGE_ROWS, before: pageParam, unjoined }),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (last) => last.next_cursor ?? undefined,
    enabled: asked !== "",
    placeholderData: keepPreviousData,
    staleTime: 0,
    // A server that is not reached is asked until it answers.
    retry: (count, error) => toApiError(error).code === NETWORK_ERROR || (count < 2 && toApiError(error).retryable),
    retryDelay: AGAIN_MS,
    refetchInterval: ({ state }) => {
      const pages = state.data?.pages ?? [];
      const index = pages.length === 1 ? pages[0]?.index : undefined;
      return index && !index.complete && !index.off ? FILLING_MS : false;
    },
  });
  const { refetch, fetchNextPage, hasNextPage, isFetchingNextPage, isPlaceholderData } = found;
  const pages = asked === "" ? undefined : found.data?.pages;
  const hits = useMemo(() => unique(pages?.flatMap((page) => page.items) ?? []), [pages]);
  useEffect(() => store.needUsers(hits.map((hit) => hit.message.sender_id)), [store, hits]);
  useNews(
    refetch,
    hits.map((hit) => hit.message.id),
  );
  return {
    hits,
    first: pages?.[0],
    current: asked === "" || (found.isSuccess && !isPlaceholderData),
    loading: asked !== "" && found.isFetching && !isFetchingNextPage && (isPlaceholderData || found.isPending),
    error: asked === "" ? null : (found.error ?? found.failureReason),
    more: hasNextPage && !isPlaceholderData ? () => void (isFetchingNextPage || fetchNextPage()) : null,
    loadingMore: isFetchingNextPage,
    pages: pages?.length ?? 0,
    retry: () => void refetch(),
  };
}

/** Messages that came between two pages move the next one: what was there already is not shown twice. */
function unique(hits: readonly Hit[]): Hit[] {
  return [...new Map(hits.map((hit) => [hit.message.id, hit])).values()];
}
