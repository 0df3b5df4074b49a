// Drills: the proof that a backup restores. When they are made, what they found, the signed report to take along.
import { Button, Modal, Switch } from "@mantine/core";
import { type ReactNode, useState } from "react";
import { useTranslation } from "react-i18next";
import { toApiError } from "../../../api/errors";
import { number, shortDate } from "../../../i18n/format";
import { saveFile } from "../../../ui/files";
import { Refused, Said } from "../../../ui/Refused";
import { useAccess } from "../../access";
import { useAddress } from "../../address";
import { bytes, span } from "../../format";
import { Icon } from "../../ui/icons";
import { Card, Facts } from "../../ui/Page";
import { State, type Tone } from "../../ui/State";
import { type Column, Table } from "../../ui/Table";
import type { Drill, Settings } from "./calls";
import * as calls from "./calls";
import { useBackupAct, useChange, useChosenTarget, useDrillKey, useDrills, useJob, useSettings } from "./data";
import { FollowedJob } from "./FollowedJob";
import { CalendarField } from "./schedule/CalendarField";
import { TargetPick } from "./TargetPick";
import { TryWithKey } from "./TryWithKey";
import { backupName, failureOf, momentOf, useCalendarText, When } from "./words";

/** A drill takes as long as a restore: nobody wants one every hour. */
const RHYTHMS = ["weekly", "monthly", "daily", "custom"] as const;

/** What the server's configuration has to say. */
const DRILL_KEY = '[backup]\ndrill_key = "/etc/holdfast/drill-key.txt"';

export function Drills() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { params, change } = useAddress();
  const { target } = useChosenTarget();
  const { data: settings } = useSettings();
  const name = target?.name;
  const read = useDrills(name);
  const start = useBackupAct(() => calls.start({ kind: "drill", backup: null }, name));
  const { job, error } = useJob(start.data?.jobs[0]?.id ?? null);
  if (!settings || !name) return <Card>{t("backups.target.none")}</Card>;
  const drills = read.data?.drills ?? [];
  const opened = drills.find((drill) => drill.name === params.drill);
  const needsKey =
    (canChange && params.do === "key") || job?.outcome?.code === "key_missing" || job?.outcome?.code === "key_wrong";
  const columns: Column<Drill>[] = [
    { name: t("backups.job.when"), cell: (drill) => <When ms={drill.started_ms || (momentOf(drill.name) ?? 0)} /> },
    { name: t("backups.drill.backup"), cell: ({ backup }) => (backup ? backupName(backup) : t("console.unknown")) },
    { name: t("backups.drill.result"), cell: (drill) => <Result drill={drill} /> },
    { name: t("backups.job.took"), cell: ({ took_ms }) => (took_ms > 0 ? span(took_ms) : "–"), end: true, minor: true },
  ];
  return (
    <>
      <Card
        title={t("backups.drill.title")}
        note={t("backups.drill.intro")}
        actions={
          <>
            <TargetPick />
            {canChange ? (
              <Button
                leftSection={<Icon name="play" size={16} />}
                loading={start.isPending || (job !== undefined && !job.finished_ms)}
                onClick={() => start.mutate()}
              >
                {t("backups.drill.now")}
              </Button>
            ) : null}
          </>
        }
      >
        <Refused error={start.error ? toApiError(start.error) : null} />
        {needsKey ? <TryWithKey target={name} /> : start.data ? <FollowedJob job={job} error={error} /> : null}
        <Table
          label={t("backups.drill.title")}
          columns={columns}
          rows={drills}
          keyOf={(drill) => drill.name}
          empty={t("backups.drill.none")}
          reading={read}
          onOpen={(drill) => change({ drill: drill.name }, { back: true })}
        />
      </Card>
      <Regularly key={settings.drill} settings={settings} />
      <Modal
        opened={opened !== undefined}
        onClose={() => change({ drill: "" })}
        title={t("backups.drill.report")}
        size="lg"
        closeButtonProps={{ "aria-label": t("common.close") }}
      >
        {opened ? <Report drill={opened} target={name} /> : null}
      </Modal>
    </>
  );
}

function toneOf({ good, damaged }: Drill): Tone {
  return damaged ? "warn" : good ? "good" : "bad";
}

function Result({ drill }: { drill: Drill }) {
  const { t } = useTranslation();
  const word = drill.damaged ? "not_believed" : drill.good ? "good" : "bad";
  return <State tone={toneOf(drill)}>{t(`backups.drill.${word}`)}</State>;
}

function Report({ drill, target }: { drill: Drill; target: string }) {
  const { t } = useTranslation();
  const download = useBackupAct(async () =>
    saveFile(`drill-${drill.name}.json`, await calls.drillReport(target, drill.name)),
  );
  const { counts } = drill;
  const facts: (readonly [string, ReactNode])[] = [
    [t("backups.drill.result"), <Result key="result" drill={drill} />],
    [t("backups.drill.backup"), drill.backup ? backupName(drill.backup) : t("console.unknown")],
  ];
  if (!drill.damaged) {
    facts.push([t("backups.job.begun"), shortDate(drill.started_ms)], [t("backups.drill.took"), span(drill.took_ms)]);
    if (drill.good) {
      facts.push(
        [t("restore.users"), number(counts.users)],
        [t("restore.channels"), number(counts.channels)],
        [t("restore.messages"), number(counts.messages)],
        [t("restore.files"), `${number(counts.blobs)} (${bytes(counts.blob_bytes)})`],
      );
    }
    if (drill.live) facts.push([t("backups.drill.compared"), t(`backups.drill.live_${drill.live}`)]);
  }
  if (drill.signer) facts.push([t("backups.stored.signer"), <code key="signer">{drill.signer}</code>]);
  return (
    <div className="hf-stack">
      <Facts items={facts} />
      <Refused error={failureOf(drill.failure)} />
      {drill.damaged ? (
        <div className="hf-note" data-tone="warn">
          {t("backups.drill.not_believed_hint")}
          <Said text={drill.damaged.text} />
        </div>
      ) : null}
      <span className="hf-dim ad-note">{t("backups.drill.signed")}</span>
      <Refused error={download.error ? toApiError(download.error) : null} />
      <div>
        <Button
          variant="default"
          leftSection={<Icon name="download" size={16} />}
          loading={download.isPending}
          onClick={() => download.mutate()}
        >
          {t("backups.drill.download")}
        </Button>
      </div>
    </div>
  );
}

/** When the server makes drills by itself. */
function Regularly({ settings }: { settings: Settings }) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const calendarText = useCalendarText();
  const hasKey = useDrillKey();
  const [on, setOn] = useState(settings.drill !== "");
  const [calendar, setCalendar] = useState(settings.drill || "monthly 1 04:00");
  const act = useChange();
  const wanted = on ? calendar : "";
  return (
    <Card title={t("backups.drill.regularly")} note={t("backups.drill.regularly_hint")}>
      {canChange ? (
        <>
          <Switch label={t("backups.drill.on")} checked={on} onChange={(event) => setOn(event.currentTarget.checked)} />
          {on ? <CalendarField value={calendar} onChange={setCalendar} rhythms={RHYTHMS} /> : null}
        </>
      ) : (
        <span>{settings.drill ? calendarText(settings.drill) : t("backups.drill.never")}</span>
      )}
      {on && settings.recipients.length > 0 && hasKey !== true ? (
        <div className="hf-note" data-tone={hasKey === false ? "warn" : undefined}>
          {t("backups.drill.key_needed")}
          <code className="hf-code">{DRILL_KEY}</code>
        </div>
      ) : null}
      <Refused error={act.problem} />
      {canChange && wanted !== settings.drill ? (
        <div>
          <Button loading={act.isPending} onClick={() => act.mutate({ drill: wanted })}>
            {t("common.save")}
          </Button>
        </div>
      ) : null}
    </Card>
  );
}
