// The lines in a private channel that say who has gained or lost access. They have no author, so no message can look like one.
import "./readers.css";
import { Fragment, useState } from "react";
import { useTranslation } from "react-i18next";
import { useNames } from "../chat/names";
import { fullDate, shortDate } from "../i18n/format";
import { useLive } from "../store/live";
import type { ReaderChange } from "./changes";

type Reader = ReaderChange["added"]["items"][number];

/** More names are shown on request. */
const SHOWN_MAX = 8;

const wordingOf = ({ kind }: Reader) => (["visitor", "account", "token"].includes(kind) ? kind : "member");

/** The changes after the messages `from` to `to`. */
export function ReaderLines({ changes, from, to }: { changes: readonly ReaderChange[]; from: number; to: number }) {
  return changes
    .filter(({ after_seq }) => from <= after_seq && after_seq <= to)
    .map((change) => <Line key={change.number} change={change} />);
}

function Line({ change }: { change: ReaderChange }) {
  const { t } = useTranslation();
  const names = useNames();
  const users = useLive((state) => state.users);
  const [isWhole, setWhole] = useState(false);
  const nameOf = ({ kind, id, name }: Reader): string => {
    if (kind === "webhook" || kind === "assistant") return t(`readers.${kind}`, { name });
    if (kind === "account") return name;
    if (kind === "token") return t("readers.bot", { name });
    const known = names(id);
    if (users[id]?.role === "bot") return t("readers.bot", { name: known });
    return id in users ? known : name;
  };
  const { actor } = change;
  const sentences = (["added", "removed"] as const).flatMap((what) => {
    const { items, count } = change[what];
    const others = items.filter(({ id }) => id !== actor?.id);
    const shown = isWhole ? others : others.slice(0, SHOWN_MAX);
    const more = count - items.length + others.length - shown.length;
    const actorName = actor ? nameOf(actor) : "";
    const wordings = [...new Set(shown.map(wordingOf))];
    const groups = wordings.map((wording, at) => {
      const list = shown
        .filter((reader) => wordingOf(reader) === wording)
        .map(nameOf)
        .join(t("nav.and"));
      const names = more > 0 && at === wordings.length - 1 ? t("readers.more", { list, more }) : list;
      if (wording === "visitor") return t("readers.visitor", { names, time: shortDate(change.at_ms) });
      if (wording === "account") return t(`readers.${what}_account`, { names });
      if (wording === "token") return t(`readers.${what}`, { names });
      return t(actor ? `readers.${what}_by` : `readers.${what}`, { actor: actorName, names });
    });
    return [...(others.length < items.length ? [t(`readers.${what}_self`, { actor: actorName })] : []), ...groups];
  });
  const isCut = !isWhole && Math.max(change.added.items.length, change.removed.items.length) > SHOWN_MAX;
  return (
    <p className="rd-line">
      {sentences.map((sentence) => (
        <Fragment key={sentence}>
          <bdi>{sentence}</bdi>{" "}
        </Fragment>
      ))}
      {isCut ? (
        <button type="button" onClick={() => setWhole(true)}>
          {t("readers.show_all")}
        </button>
      ) : null}{" "}
      <time dateTime={new Date(change.at_ms).toISOString()} title={fullDate(change.at_ms)}>
        {shortDate(change.at_ms)}
      </time>
    </p>
  );
}
