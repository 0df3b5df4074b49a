// Above a conversation that was opened from the search: which hit it shows, the way to the next one, and back to all of them.
import "./trail.css";
import { useNavigate, useParams, useRouter } from "@tanstack/react-router";
import { useEffect, useRef } from "react";
import { useTranslation } from "react-i18next";
import { isPaneBeside } from "../chat/panes";
import { useGo, useView, type ViewSearch } from "../chat/router";
import { number } from "../i18n/format";
import { useLive } from "../store/live";
import { Icon, type IconName } from "../ui/icons";
import { useArrival } from "./arrival";
import { read } from "./language";
import { useResults } from "./results";
import { useOpenHit } from "./Search";
import { replyIn, useShownIndex } from "./shown";
import { useLabels } from "./values";

export function Trail({ question }: { question: string }) {
  const { t } = useTranslation();
  const go = useGo();
  const navigate = useNavigate();
  const router = useRouter();
  const labels = useLabels();
  const view = useView();
  const { channelId } = useParams({ strict: false });
  const results = useResults(question);
  const open = useOpenHit(question, true);
  const pressed = useRef<HTMLButtonElement | null>(null);
  const { hits } = results;
  const at = useShownIndex(hits);
  // In a channel that one has not joined, the message appears only after joining.
  const joinedId = useLive((state) => state.channels[channelId ?? ""]?.channel.id);
  useArrival({ channelId: joinedId, seq: view.m, reply: replyIn(view), hit: hits[at], pressed });
  // Before the last hit that is known, the next page is fetched.
  const nearEnd = at >= 0 && at >= hits.length - 2;
  const { more } = results;
  // biome-ignore lint/correctness/useExhaustiveDependencies: once for each page
  useEffect(() => {
    if (nearEnd) more?.();
  }, [nearEnd, hits.length]);
  const { filters, text } = read(question);
  const step = (icon: IconName, label: string, to: number) => {
    const hit = hits[to];
    return (
      <button
        type="button"
        aria-label={label}
        title={label}
        disabled={!hit}
        onClick={(event) => {
          pressed.current = event.currentTarget;
          if (hit) open(hit);
        }}
      >
        <Icon name={icon} size={17} />
      </button>
    );
  };
  const back = () => {
    const { fromSearch, opened } = router.state.location.state;
    // What was opened over the message is a step of its own.
    if (isPaneBeside()) go.pane("search", question);
    else if (fromSearch && !opened) router.history.back();
    else go.dialog("search");
  };
  const end = () =>
    void navigate({
      to: ".",
      search: (held: ViewSearch) => ({ ...held, q: undefined }),
      replace: true,
      state: true,
    });
  return (
    <nav className="se-trail" aria-label={t("search.results")}>
      {view.pane === "search" ? null : (
        <button type="button" className="se-back" onClick={back}>
          <Icon name="back" size={17} />
          {t("search.back")}
        </button>
      )}
      <span className="se-asked" dir="auto">
        {[...filters.map(labels.whole), text].filter(Boolean).join(" · ")}
      </span>
      {at >= 0 ? (
        <span className="se-at" role="status">
          {t("search.at", { at: number(at + 1), count: `${number(hits.length)}${more ? "+" : ""}` })}
        </span>
      ) : null}
      {at >= 0 ? step("up", t("search.newer"), at - 1) : null}
      {at >= 0 ? step("down", t("search.older"), at + 1) : null}
      <button
        type="button"
        aria-label={t("search.end")}
        title={t("search.end")}
        onClick={view.pane === "search" ? go.closePane : end}
      >
        <Icon name="close" size={17} />
      </button>
    </nav>
  );
}
