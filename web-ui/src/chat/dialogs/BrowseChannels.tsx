// Public channels that one may join or open, with search and paging.
import { Button } from "@mantine/core";
import { keepPreviousData, useInfiniteQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import * as calls from "../../api/calls";
import type { Channel } from "../../api/types";
import { useLive } from "../../store/live";
import { Loading } from "../../ui/feedback";
import { Icon } from "../../ui/icons";
import { useJoin } from "../join";
import { PickList } from "./PickList";
import { useSearchText } from "./search";

export default function BrowseChannels() {
  const { t } = useTranslation();
  const join = useJoin();
  const search = useSearchText();
  const [archived, setArchived] = useState(false);
  const found = useInfiniteQuery({
    queryKey: ["browse", search.query, archived],
    queryFn: ({ pageParam }) => calls.browseChannels(search.query, pageParam, archived),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (last) => last.next_cursor ?? undefined,
    placeholderData: keepPreviousData,
    staleTime: 0,
  });
  const channels = found.data?.pages.flatMap((page) => page.items) ?? [];
  return (
    <div className="hf-stack">
      <PickList
        label={t("browse.search")}
        empty={search.query ? t("browse.no_match") : t("browse.empty")}
        text={search.text}
        onText={search.setText}
        items={channels.map((channel) => ({ id: channel.id, content: <ChannelLine channel={channel} /> }))}
        current={search.settled && found.isSuccess && !found.isPlaceholderData}
        onHurry={search.hurry}
        onPick={(id) => join(id)}
        error={found.error}
      />
      {found.isPending ? <Loading /> : null}
      {found.hasNextPage ? (
        <Button variant="subtle" loading={found.isFetchingNextPage} onClick={() => void found.fetchNextPage()}>
          {t("common.more")}
        </Button>
      ) : null}
      <label className="hf-check">
        <input type="checkbox" checked={archived} onChange={() => setArchived(!archived)} />
        {t("browse.archived")}
      </label>
    </div>
  );
}

function ChannelLine({ channel }: { channel: Channel }) {
  const { t } = useTranslation();
  const joined = useLive((state) => state.channels[channel.id] !== undefined);
  return (
    <>
      <Icon name={channel.kind === "announcement" ? "megaphone" : "hash"} />
      <span className="hf-pick-text">
        <span>{channel.name}</span>
        <small>{channel.topic || t("browse.members", { count: channel.member_count })}</small>
      </span>
      <span className="ch-act" data-quiet={joined || undefined}>
        {joined ? t("browse.open") : t("browse.join")}
      </span>
    </>
  );
}
