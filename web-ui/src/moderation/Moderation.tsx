// What waits for this user: channels that it is kept out of, answers to its reports, and the reports that it decides about.
import { Button } from "@mantine/core";
import { useInfiniteQuery } from "@tanstack/react-query";
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { useJoin } from "../chat/join";
import { useGo } from "../chat/router";
import { shortDate } from "../i18n/format";
import { useSubmit } from "../login/fields";
import { useLive, useStore } from "../store/live";
import { ErrorNote, Loading } from "../ui/feedback";
import { Icon } from "../ui/icons";
import { More } from "../ui/More";
import { close, type News, reports } from "./calls";
import { refresh, useModerationNews } from "./held";
import { Reported } from "./Reported";

/** Between two looks at whether somebody may come back. */
const LOOK_AGAIN_MS = 5_000;

export function Moderation() {
  const { t } = useTranslation();
  const news = useModerationNews();
  const [decided, setDecided] = useState(false);
  const decides = useLive(
    ({ me, channels }) =>
      me.role === "admin" ||
      me.role === "owner" ||
      Object.values(channels).some((entry) => entry.member.role === "manager"),
  );
  const own = news.suspensions.length + news.reports.length > 0;
  return (
    <div className="hf-stack">
      {news.suspensions.map((one) => (
        <KeptOut key={one.channel_id} {...one} />
      ))}
      {news.reports.length > 0 ? (
        <div>
          <h3 className="mk-heading">{t("moderation.yours")}</h3>
          <ul className="mk-list" aria-label={t("moderation.yours")}>
            {news.reports.map((one) => (
              <Answer key={one.id} report={one} />
            ))}
          </ul>
        </div>
      ) : null}
      {decides ? (
        <>
          <List decided={decided} waiting={news.waiting} />
          <Button variant="subtle" size="compact-sm" onClick={() => setDecided(!decided)}>
            {t(decided ? "moderation.show_waiting" : "moderation.show_decided")}
          </Button>
        </>
      ) : own ? null : (
        <p className="hf-empty">{t("moderation.nothing")}</p>
      )}
    </div>
  );
}

function KeptOut({ channel_id, channel_name: channel, until_ms }: News["suspensions"][number]) {
  const { t } = useTranslation();
  const join = useJoin();
  const [now, setNow] = useState(Date.now);
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), LOOK_AGAIN_MS);
    return () => clearInterval(timer);
  }, []);
  const { busy, error, submit } = useSubmit(() => join(channel_id));
  const over = until_ms <= now;
  return (
    <div className="mo-note">
      <Icon name="clock" size={18} />
      <div>
        <p>{t(over ? "moderation.may_return" : "moderation.removed", { channel, time: shortDate(until_ms) })}</p>
        <ErrorNote error={error} />
        {over ? (
          <Button size="compact-sm" loading={busy} onClick={() => submit()}>
            {t("moderation.return")}
          </Button>
        ) : null}
      </div>
    </div>
  );
}

function Answer({ report }: { report: News["reports"][number] }) {
  const { t } = useTranslation();
  const go = useGo();
  const [error, setError] = useState<unknown>(null);
  const state = report.looked_at ? (report.deleted ? "answer_deleted" : "answer_seen") : "answer_waits";
  return (
    <li className="mk-line">
      <button
        type="button"
        className="mk-place"
        onClick={() => go.place({ channel_id: report.place_id, seq: report.seq, root: report.root })}
      >
        <span className="mk-about">
          <span className="mk-text">{t(`moderation.${state}`)}</span>
          <small>{t("moderation.reported_at", { time: shortDate(report.created_ms) })}</small>
          <ErrorNote error={error} />
        </span>
      </button>
      {report.looked_at ? (
        <button
          type="button"
          className="mk-quiet"
          aria-label={t("moderation.seen")}
          title={t("moderation.seen")}
          onClick={() => void close(report.id).then(refresh).catch(setError)}
        >
          <Icon name="check" size={16} />
        </button>
      ) : null}
    </li>
  );
}

function List({ decided, waiting }: { decided: boolean; waiting: number }) {
  const { t } = useTranslation();
  const store = useStore();
  const found = useInfiniteQuery({
    queryKey: ["reports", decided, waiting],
    queryFn: ({ pageParam }) => reports(decided, pageParam),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (last) => last.next_cursor ?? undefined,
    staleTime: 0,
  });
  useEffect(() => {
    const people = found.data?.pages.flatMap((page) =>
      page.items.flatMap((one) => [one.sender_id, one.reporter_id, ...(one.decision ? [one.decision.user_id] : [])]),
    );
    store.needUsers(people ?? []);
  }, [store, found.data]);
  if (found.isPending) return <Loading />;
  const items = found.data?.pages.flatMap((page) => page.items) ?? [];
  return (
    <section aria-label={t(decided ? "moderation.decided" : "moderation.waiting")}>
      <ErrorNote error={found.error} onRetry={() => void found.refetch()} />
      {items.length === 0 && found.isSuccess ? (
        <p className="hf-empty" role="status">
          {t(decided ? "moderation.none_decided" : "moderation.none_waiting")}
        </p>
      ) : null}
      <ul className="mk-list">
        {items.map((one) => (
          <Reported key={one.id} report={one} onDecided={() => void Promise.all([refresh(), found.refetch()])} />
        ))}
      </ul>
      <More found={found} />
    </section>
  );
}
