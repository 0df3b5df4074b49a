// The live state of a poll, and the user's answers on their way to the server.
import { useQuery } from "@tanstack/react-query";
import { useRef, useState } from "react";
import { toApiError } from "../api/errors";
import type { Message, Poll } from "../api/types";
import { useLive, useStore } from "../store/live";
import { pollKey } from "../store/polls";
import * as calls from "./calls";

const RETRY_MS = 5_000;
/** The browser's clock may be wrong, so the server is asked this often whether the deadline has passed. */
const DEADLINE_CHECK_MS_MAX = 600_000;

export function usePoll(message: Message, { deadline_ms }: Poll) {
  const store = useStore();
  const state = useLive(({ polls }) => polls[pollKey(message)]);
  const loading = useQuery({
    queryKey: ["poll", message.id, message.version],
    queryFn: () => store.fetchPoll(message, () => calls.state(message)),
    refetchOnWindowFocus: deadline_ms != null && !state?.closed,
    refetchInterval: ({ state: { error, data, dataUpdatedAt } }) => {
      if (error) return toApiError(error).retryable && RETRY_MS;
      if (deadline_ms == null || data?.closed) return false;
      return Math.min(Math.max(deadline_ms - dataUpdatedAt, RETRY_MS), DEADLINE_CHECK_MS_MAX);
    },
  });
  const [pending, setPending] = useState<{ answer: calls.Answer | null } | null>(null);
  const [error, setError] = useState<unknown>(null);
  const queue = useRef<Promise<unknown>>(Promise.resolve());
  /** Answers are sent one after the other, so that the last click wins. */
  const answer = (next: calls.Answer | null): void => {
    const own = { answer: next };
    setPending(own);
    queue.current = queue.current
      .then(() => store.fetchPoll(message, () => calls.vote(message, next)))
      .then(
        () => setError(null),
        (cause) => {
          setError(cause);
          void loading.refetch();
        },
      )
      .then(() => setPending((held) => (held === own ? null : held)));
  };
  return {
    state,
    vote: pending ? pending.answer : state?.vote,
    isSending: pending !== null,
    answer,
    isUnsaved: error !== null && toApiError(error).retryable,
    error: error ?? loading.error,
  };
}
