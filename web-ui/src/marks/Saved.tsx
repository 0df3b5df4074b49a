// The messages that one has saved, and those that call one by name, from all conversations that one is in.
import { useInfiniteQuery, useQueryClient } from "@tanstack/react-query";
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Message } from "../api/types";
import { useTitles } from "../chat/names";
import { useLive } from "../store/live";
import { inboxCount } from "../store/notifications";
import { channelOf } from "../store/place";
import { ErrorNote } from "../ui/feedback";
import { More } from "../ui/More";
import * as calls from "./calls";
import { Line } from "./Line";
import { useNews } from "./news";

type Found = Awaited<ReturnType<typeof calls.saved>>;

export function Saved() {
  const { t } = useTranslation();
  const [failure, setFailure] = useState<unknown>(null);
  const forget = (message: Message, refetch: () => unknown) => {
    setFailure(null);
    calls.save(message, false).then(refetch, setFailure);
  };
  return (
    <>
      <ErrorNote error={failure} />
      <List
        name={t("nav.saved")}
        empty={t("marks.no_saved")}
        what="saved"
        ask={calls.saved}
        remove={{ label: t("marks.unsave"), act: forget }}
      />
    </>
  );
}

export function Mentions() {
  const { t } = useTranslation();
  const queries = useQueryClient();
  const waiting = useLive(inboxCount);
  // biome-ignore lint/correctness/useExhaustiveDependencies: a new mention changes the count
  useEffect(() => void queries.invalidateQueries({ queryKey: ["mentions"] }), [waiting]);
  return <List name={t("nav.mentions")} empty={t("marks.no_mentions")} what="mentions" ask={calls.mentions} />;
}

interface Props {
  name: string;
  empty: string;
  what: string;
  ask: (cursor?: string) => Promise<Found>;
  remove?: { label: string; act: (message: Message, refetch: () => unknown) => void };
}

function List({ name, empty, what, ask, remove }: Props) {
  const titles = useTitles();
  const channels = useLive((state) => state.channels);
  const found = useInfiniteQuery({
    queryKey: [what],
    queryFn: ({ pageParam }) => ask(pageParam),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (last) => last.next_cursor ?? undefined,
    staleTime: 0,
  });
  const { data, refetch } = found;
  useNews(refetch);
  const messages = data?.pages.flatMap((page) => page.items) ?? [];
  return (
    <>
      <ul className="mk-list" aria-label={name}>
        {messages.map((message) => {
          const entry = channels[channelOf(message)];
          return entry ? (
            <Line
              key={message.id}
              message={message}
              about={titles(entry)}
              remove={remove ? { label: remove.label, act: () => remove.act(message, refetch) } : null}
            />
          ) : null;
        })}
      </ul>
      <More found={found} />
      {data && messages.length === 0 && !found.hasNextPage ? (
        <p className="hf-empty" role="status">
          {empty}
        </p>
      ) : null}
    </>
  );
}
