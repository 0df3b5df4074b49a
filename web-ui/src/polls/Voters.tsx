// Who has answered a named poll or joined a list, in order.
import { useThrottledValue } from "@mantine/hooks";
import { keepPreviousData, useInfiniteQuery, useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import type { Message, Poll, PollState } from "../api/types";
import { useNames } from "../chat/names";
import { ErrorNote } from "../ui/feedback";
import { More } from "../ui/More";
import * as calls from "./calls";

const CARD_ROWS = 10;
const PAGE_ROWS = 100;
/** The top of a long list rarely changes, and every reader would fetch it after every vote. */
const LONG_LIST_PAUSE_MS = 30_000;

interface Props {
  message: Message;
  poll: Poll;
}

function List({ poll, voters }: { poll: Poll; voters: Awaited<ReturnType<typeof calls.voters>>["items"] }) {
  const names = useNames();
  return (
    <ol className="po-voters">
      {voters.map(({ user_id, vote }) => (
        <li key={user_id}>
          <strong dir="auto">{names(user_id)}</strong>{" "}
          <span dir="auto">{vote.note || vote.options.map((at) => poll.options[at]).join(" · ")}</span>
        </li>
      ))}
    </ol>
  );
}

export function FirstVoters({ message, poll, state: { results, vote } }: Props & { state: PollState }) {
  const { t } = useTranslation();
  const [rest, delayed] = [results.voters - CARD_ROWS, useThrottledValue(results.version, LONG_LIST_PAUSE_MS)];
  const found = useQuery({
    queryKey: ["first voters", message.id, rest > 0 ? `long ${delayed}` : results.version, vote?.at_ms],
    queryFn: () => calls.voters(message, CARD_ROWS),
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
  return (
    <>
      <List poll={poll} voters={found.data?.items ?? []} />
      {found.isPending ? <div className="ch-growing" /> : null}
      {rest > 0 ? <p className="hf-dim">{t("polls.more", { count: rest })}</p> : null}
      <ErrorNote error={found.error} onRetry={() => void found.refetch()} />
    </>
  );
}

export function AllVoters({ message, poll }: Props) {
  const found = useInfiniteQuery({
    queryKey: ["voters", message.id],
    queryFn: ({ pageParam }) => calls.voters(message, PAGE_ROWS, pageParam),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (last) => last.next_cursor ?? undefined,
    gcTime: 0,
  });
  return (
    <>
      <List poll={poll} voters={found.data?.pages.flatMap((page) => page.items) ?? []} />
      <More found={found} />
    </>
  );
}
