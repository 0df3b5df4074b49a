// The threads that one follows, those with the latest answers first.
import { useInfiniteQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import type { Message } from "../api/types";
import { excerpt, lineOf } from "../chat/excerpt";
import { useNames, useTitles } from "../chat/names";
import { useGo } from "../chat/router";
import { useLive, useStore } from "../store/live";
import { Avatar } from "../ui/Avatar";
import { More } from "../ui/More";
import * as calls from "./calls";
import { Follow } from "./Follow";
import { Told } from "./Told";

export function Followed() {
  const { t } = useTranslation();
  const store = useStore();
  // A new answer anywhere may change the order.
  const newest = useLive((state) => Math.max(0, ...Object.values(state.threads).map((thread) => thread.last_ms)));
  const found = useInfiniteQuery({
    queryKey: ["threads", newest],
    queryFn: ({ pageParam }) => store.fetchThreads(() => calls.list(pageParam)),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (last) => last.next_cursor ?? undefined,
    placeholderData: (before) => before,
    staleTime: 0,
  });
  const { data } = found;
  const threads = data?.pages.flatMap((page) => page.items) ?? [];
  return (
    <>
      <ul className="th-list" aria-label={t("nav.threads")}>
        {threads.map(({ root }) => (
          <Line key={root.id} root={root} />
        ))}
      </ul>
      <More found={found} />
      {data && threads.length === 0 ? (
        <p className="hf-empty" role="status">
          {t("threads.no_followed")}
        </p>
      ) : null}
    </>
  );
}

function Line({ root }: { root: Message }) {
  const { t } = useTranslation();
  const go = useGo();
  const titles = useTitles();
  const names = useNames();
  const name = root.expired ? "" : names(root.sender_id);
  const entry = useLive((state) => state.channels[root.channel_id]);
  const draft = useLive((state) => state.drafts[root.thread?.id ?? ""]);
  if (!entry) return null;
  return (
    <li>
      <button type="button" className="th-line" onClick={() => go.thread(root)}>
        {root.expired ? null : <Avatar id={root.sender_id} name={name} size={32} />}
        <span>
          <small dir="auto">{titles(entry)}</small>
          <strong dir="auto">{name}</strong>
          <span dir="auto">{lineOf(root, t)}</span>
          {draft ? (
            <span dir="auto">
              <span className="ch-draft">{t("nav.draft")}</span> {excerpt(draft)}
            </span>
          ) : null}
        </span>
      </button>
      <div className="th-below">
        <Told message={root} />
        {root.thread ? <Follow id={root.thread.id} /> : null}
      </div>
    </li>
  );
}
