// The backups that lie on a target: what each is, and what can be done with it.
import { Button, Modal } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { shortDate } from "../../../i18n/format";
import { useHistoryName } from "../../../ui/histories";
import { useAccess } from "../../access";
import { useAddress } from "../../address";
import { bytes } from "../../format";
import { Card } from "../../ui/Page";
import { State } from "../../ui/State";
import { type Column, Table } from "../../ui/Table";
import { BackupDetails } from "./BackupDetails";
import { CleanUp } from "./CleanUp";
import type { Backup, Job } from "./calls";
import * as calls from "./calls";
import { isLive, useBackupAct, useBackups, useChosenTarget, useJobs } from "./data";
import { Histories } from "./histories/Histories";
import { JobProgress } from "./status/Jobs";
import { TargetPick } from "./TargetPick";
import { backupName, useWorkText } from "./words";

/** More are shown when somebody wants them. */
const SHOWN = 50;

/** When a backup was last read back whole, as far as the kept jobs tell; null: they do not. */
export function verifiedMs(backup: Backup, target: string, jobs: readonly Job[]): number | null {
  const found = jobs.find(
    ({ work, state, started_ms, target: on }) =>
      work.kind === "verify" &&
      state === "done" &&
      on === target &&
      (work.backup ? work.backup === backup.name : (started_ms ?? 0) > backup.finished_ms),
  );
  return found?.finished_ms ?? null;
}

export function Stored() {
  const name = useChosenTarget().target?.name;
  const { data } = useBackups(name);
  return (
    <>
      {/* The list of the previous target stays while the next one is read. */}
      {data && data.target === name ? <Histories key={name} {...data} /> : null}
      <BackupTable />
    </>
  );
}

function BackupTable() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { params, change } = useAddress();
  const { target } = useChosenTarget();
  const { jobs } = useJobs();
  const workText = useWorkText();
  const name = target?.name;
  const read = useBackups(name);
  const histories = read.data?.histories ?? [];
  const historyName = useHistoryName(histories);
  const [shown, setShown] = useState(SHOWN);
  const [cleaning, setCleaning] = useState(false);
  const verify = useBackupAct(() => calls.start({ kind: "verify", backup: null }, name));
  if (!name) return <Card>{t("backups.target.none")}</Card>;
  const backups = [...(read.data?.backups ?? [])].reverse();
  const opened = backups.find((backup) => backup.name === params.backup);
  const live = jobs.filter((job) => job.target === name && isLive(job));
  const columns: Column<Backup>[] = [
    {
      name: t("backups.stored.as_of"),
      cell: (backup) => (backup.damaged ? backupName(backup.name) : shortDate(backup.until_ms)),
    },
    ...(histories.length > 1
      ? [{ name: t("histories.history"), cell: ({ history }: Backup) => (history ? historyName(history) : "") }]
      : []),
    {
      name: t("backups.stored.kind"),
      cell: ({ full, damaged }) =>
        damaged ? t("console.unknown") : t(full ? "backups.schedule.full" : "backups.schedule.incremental"),
    },
    { name: t("backups.stored.size"), cell: ({ stored_bytes }) => bytes(stored_bytes), end: true, minor: true },
    {
      name: t("backups.stored.marks"),
      cell: (backup) => <Marks backup={backup} verified={verifiedMs(backup, name, jobs)} />,
    },
  ];
  return (
    <Card
      title={t("backups.stored.title", { target: name })}
      note={t("backups.stored.intro")}
      actions={
        <>
          <TargetPick />
          {canChange ? (
            <>
              <Button variant="default" loading={verify.isPending} onClick={() => verify.mutate()}>
                {t("backups.stored.verify_all")}
              </Button>
              <Button variant="default" onClick={() => setCleaning(true)}>
                {t("backups.clean.title")}
              </Button>
            </>
          ) : null}
        </>
      }
    >
      {live.map((job) => (
        <div key={`${job.node}-${job.id}`} className="hf-note">
          <strong>{workText(job.work)}</strong>
          {job.state === "running" ? <JobProgress job={job} /> : <div>{t("backups.job_state.waiting")}</div>}
        </div>
      ))}
      <Table
        label={t("backups.stored.title", { target: name })}
        columns={columns}
        rows={backups.slice(0, shown)}
        keyOf={(backup) => backup.name}
        empty={t("backups.stored.none")}
        reading={read}
        onOpen={(backup) => change({ backup: backup.name }, { back: true })}
      />
      {backups.length > shown ? (
        <Button variant="default" onClick={() => setShown(shown + SHOWN)}>
          {t("common.more")}
        </Button>
      ) : null}
      <Modal
        opened={opened !== undefined}
        onClose={() => change({ backup: "" })}
        title={opened ? (opened.damaged ? backupName(opened.name) : shortDate(opened.until_ms)) : ""}
        size="lg"
        closeButtonProps={{ "aria-label": t("common.close") }}
      >
        {opened ? <BackupDetails backup={opened} target={name} verified={verifiedMs(opened, name, jobs)} /> : null}
      </Modal>
      <Modal
        opened={cleaning}
        onClose={() => setCleaning(false)}
        title={t("backups.clean.title")}
        size="lg"
        closeButtonProps={{ "aria-label": t("common.close") }}
      >
        {cleaning && target ? <CleanUp target={target} onClose={() => setCleaning(false)} /> : null}
      </Modal>
    </Card>
  );
}

function Marks({ backup, verified }: { backup: Backup; verified: number | null }) {
  const { t } = useTranslation();
  if (backup.damaged) return <State tone="bad">{t("backups.mark.damaged")}</State>;
  const words = [
    backup.encrypted ? "encrypted" : null,
    backup.pinned ? "pinned" : null,
    verified !== null ? "verified" : null,
  ] as const;
  return (
    <span className="bk-marks">
      {backup.last_copy ? <State tone="warn">{t("backups.mark.last_copy")}</State> : null}
      {backup.files_missing ? <State tone="warn">{t("backups.mark.lacks_files")}</State> : null}
      {backup.drilled ? <State tone="good">{t("backups.mark.drilled")}</State> : null}
      {words.map((word) => (word ? <span key={word}>{t(`backups.mark.${word}`)}</span> : null))}
    </span>
  );
}
