// The lines in a private channel that say who has gained or lost access. They have no author, so no message can look like one.
import "./readers.css";
import { Fragment, useState } from "react";
import { useTranslation } from "react-i18next";
import { useNames } from "../chat/names";
import { fullDate, lately } from "../i18n/format";
import { useLive } from "../store/live";
import type { ReaderChange } from "./changes";

type Reader = ReaderChange["added"]["items"][number];

/** More names are shown on request. */
const SHOWN_MAX = 8;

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
    if (kind !== "user") return t(`readers.${kind}`, { name });
    const known = names(id);
    return id in users ? known : name;
  };
  const { actor } = change;
  const sentences = (["added", "removed"] as const).flatMap((what) => {
    const { items, count } = change[what];
    const others = items.filter(({ id }) => id !== actor?.id);
    const shown = isWhole ? others : others.slice(0, SHOWN_MAX);
    const more = count - items.length + others.length - shown.length;
    const list = shown.map(nameOf).join(t("nav.and"));
    const words = { actor: actor ? nameOf(actor) : "", names: more > 0 ? t("readers.more", { list, more }) : list };
    return [
      ...(others.length < items.length ? [t(`readers.${what}_self`, words)] : []),
      ...(others.length > 0 ? [t(actor ? `readers.${what}_by` : `readers.${what}`, words)] : []),
    ];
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
        {lately(change.at_ms, Date.now())}
      </time>
    </p>
  );
}
