// A target's histories: the time axis, and for each history what it is to this server and what can be done about it.
import { Button } from "@mantine/core";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { exactDate, number } from "../../../../i18n/format";
import { useHistoryName } from "../../../../ui/histories";
import { useAccess } from "../../../access";
import { useAddress } from "../../../address";
import { Card } from "../../../ui/Page";
import type { Backup, History, Span } from "../calls";
import { useStatus } from "../data";
import { type Axis, type Lane, layOut } from "./axis";
import { lastSecond } from "./coverage";
import { AcceptVanished, ConfirmReplacement, GiveUpRecords } from "./decisions";
import { lossOf, Relation, recordsText } from "./labels";
import { SpanList } from "./SpanList";
import { TimeAxis } from "./TimeAxis";

interface Listing {
  target: string;
  backups: readonly Backup[];
  histories: readonly History[];
}

export function Histories({ target, backups, histories }: Listing) {
  const { t } = useTranslation();
  const { canChange, isOwner } = useAccess();
  const { change } = useAddress();
  const axis = useMemo(() => layOut(histories, backups), [histories, backups]);
  const isPlain = histories.length === 1 && histories[0]?.relation === "current" && !histories[0].records_lacking;
  const restore = ({ id }: History, span: Span) => {
    const what = isOwner ? "server" : "messages";
    change({ tab: "restore", what, target, history: id, at: String(lastSecond(span)), from: "" }, { back: true });
  };
  const onChoose = canChange ? restore : undefined;
  return (
    <>
      <OpenDecisions target={target} />
      {histories.length > 0 ? (
        <Card
          title={t("backups.histories.title", { target })}
          note={histories.length > 1 ? t("backups.histories.intro") : null}
        >
          {axis.ticks.length > 0 ? <TimeAxis axis={axis} onChoose={onChoose} /> : null}
          {isPlain ? null : (
            <ol className="bk-histories">
              {axis.lanes.map((lane) => (
                <HistoryItem key={lane.history.id} axis={axis} lane={lane} target={target} backups={backups} />
              ))}
            </ol>
          )}
          <SpanList histories={histories} onChoose={onChoose} />
        </Card>
      ) : null}
    </>
  );
}

/** What an admin has to decide before this target's list is complete, or its records can be given up. */
function OpenDecisions({ target }: { target: string }) {
  const { t } = useTranslation();
  const alarms = useStatus().data?.alarms ?? [];
  return (
    <>
      {alarms.some((alarm) => alarm.code === "backups_vanished" && alarm.target === target) ? (
        <div className="hf-note" data-tone="danger">
          <strong>{t("backups.alarm.backups_vanished.what", { target })}</strong>
          <div>{t("backups.alarm.backups_vanished.do")}</div>
          <AcceptVanished target={target} />
        </div>
      ) : null}
      {alarms.some(({ code }) => code === "restore_unconfirmed") ? (
        <div className="hf-note" data-tone="warn">
          <strong>{t("backups.alarm.restore_unconfirmed.what")}</strong>
          <div>{t("backups.alarm.restore_unconfirmed.do")}</div>
          <ConfirmReplacement />
        </div>
      ) : null}
    </>
  );
}

function HistoryItem({ axis, lane, target, backups }: { axis: Axis; lane: Lane } & Omit<Listing, "histories">) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { change } = useAddress();
  const nameOf = useHistoryName(axis.lanes.map(({ history }) => history));
  const { history, branch } = lane;
  const { id, relation, parent, records_lacking: count, organisation } = history;
  const isGivenUp = relation === "accepted" || relation === "held";
  const guarded = backups.filter((backup) => backup.history === id && backup.last_copy).map(({ name }) => name);
  // The server's own history keeps its count, and its relation, after the records were given up.
  const canGiveUp = !isGivenUp && (relation !== "current" || guarded.length > 0);
  const isProven = useStatus().data?.alarms.some(
    (alarm) => alarm.code === "backup_last_copy" && alarm.target === target && lossOf(alarm)?.id === id,
  );
  const meaning = relation === "current" && count > 0 && canGiveUp ? (isProven ? "lost" : "unproven") : relation;
  const source = guarded.sort().pop() ?? history.newest;
  const origin = [
    t(`backups.histories.origin.${history.origin}`),
    branch && parent ? t("backups.histories.branch", { parent: nameOf(parent), time: exactDate(branch.ms) }) : "",
    t("backups.histories.backups", { count: history.backups, number: number(history.backups) }),
  ];
  return (
    <li aria-label={nameOf(id)}>
      <div className="bk-buttons">
        <h3>{nameOf(id)}</h3>
        <Relation history={history} />
        {history.preferred && axis.lanes.length > 1 ? <span className="hf-dim">{t("histories.preferred")}</span> : null}
      </div>
      {meaning ? (
        <div>{t(`backups.histories.meaning.${meaning}`, { records: recordsText(t, count), organisation })}</div>
      ) : null}
      <div className="hf-dim">{origin.filter(Boolean).join(" · ")}</div>
      {canChange && count > 0 && relation !== "foreign" ? (
        <div className="bk-buttons">
          <Button
            size="xs"
            variant={canGiveUp ? "filled" : "default"}
            onClick={() => change({ tab: "restore", what: "merge", target, backup: source }, { back: true })}
          >
            {t("backups.histories.merge")}
          </Button>
          {canGiveUp ? <GiveUpRecords target={target} history={history} name={nameOf(id)} /> : null}
        </div>
      ) : null}
    </li>
  );
}
