// What the servers are doing: jobs that somebody or a schedule asked for, and the work they do by themselves.
import "./system.css";
import { Button, NativeSelect, Progress } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { toApiError } from "../../../api/errors";
import { number, shortDate } from "../../../i18n/format";
import { Confirm } from "../../../ui/Confirm";
import { ErrorNote } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { PageLink, useAddress } from "../../address";
import { bytes } from "../../format";
import { LIVE_MS, useAct } from "../../reading";
import { Card, Page } from "../../ui/Page";
import { State, type Tone } from "../../ui/State";
import { Table } from "../../ui/Table";
import { When } from "../../ui/When";
import { useWords } from "../../words";
import { cancelMerge } from "../backups/restore/merge-calls";
import { cancelImport } from "../transfer/calls";
import { cancelJob, stopImport, stopMessagesRestore, stopServerRestore, type Work, work } from "./calls";
import { type Machine, useEach, useMachineName, useMachines } from "./machines";
import { Silent } from "./Silent";
import { Tasks } from "./Tasks";

/** A piece of work and the server that does it. */
interface Row {
  machine: Machine;
  work: Work;
}

const TONES: Record<Work["state"], Tone> = {
  waiting: "off",
  running: "work",
  idle: "good",
  done: "good",
  failed: "bad",
  cancelled: "off",
};
/** What somebody wants to see comes first. */
const ORDER: readonly Work["state"][] = ["running", "waiting", "failed", "done", "cancelled", "idle"];
const SHOWN: Record<string, readonly Work["state"][]> = { work: ["running", "waiting"], failed: ["failed"] };

export default function Jobs() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { params, change } = useAddress();
  const nameOf = useMachineName();
  const nameOfWork = useWorkName();
  const { machines, reading } = useMachines();
  const each = useEach("work", machines, work, LIVE_MS);
  const [cancelling, setCancelling] = useState<Row | null>(null);
  const cancel = useAct(stop, [["system", "work"]]);
  const all: Row[] = each.flatMap(({ machine, reading }) =>
    (reading.data?.items ?? []).map((item) => ({ machine, work: item })),
  );
  const states = SHOWN[params.show ?? ""];
  const rows = all
    .filter((row) => !states || states.includes(row.work.state))
    .sort(
      (one, other) =>
        ORDER.indexOf(one.work.state) - ORDER.indexOf(other.work.state) ||
        (other.work.ended_ms ?? 0) - (one.work.ended_ms ?? 0),
    );
  return (
    <Page title={t("console.page.jobs")} intro={t("system.jobs.intro")}>
      {reading.error ? <ErrorNote error={reading.error} onRetry={reading.refetch} /> : null}
      <Silent each={each} />
      <Card>
        <div className="sy-filters">
          <NativeSelect
            label={t("system.jobs.show")}
            value={states ? params.show : ""}
            onChange={(event) => change({ show: event.currentTarget.value })}
            data={[
              { value: "", label: t("console.all") },
              { value: "work", label: t("system.jobs.at_work") },
              { value: "failed", label: t("system.jobs.only_failed") },
            ]}
          />
        </div>
        <Table
          label={t("console.page.jobs")}
          rows={rows}
          keyOf={(row) => `${row.machine.number} ${row.work.kind} ${row.work.id}`}
          empty={t(states ? "system.jobs.none_such" : "system.jobs.none")}
          reading={{ isPending: all.length === 0 && each.some((one) => one.reading.isPending), error: null }}
          columns={[
            {
              name: t("system.jobs.what"),
              cell: ({ work: item }) => (
                <span className="sy-work">
                  <strong>{nameOfWork(item)}</strong>
                  <Subject work={item} />
                </span>
              ),
            },
            ...(machines.length > 1
              ? [{ name: t("system.server"), cell: ({ machine }: Row) => nameOf(machine), minor: true }]
              : []),
            { name: t("system.jobs.state"), cell: ({ work: item }) => <Standing work={item} /> },
            { name: t("system.jobs.outcome"), cell: (row) => <Outcome row={row} /> },
            {
              name: t("system.jobs.next"),
              cell: ({ work: item }) =>
                item.next_ms === null ? null : item.next_ms <= Date.now() ? (
                  t("console.now")
                ) : (
                  <When ms={item.next_ms} />
                ),
            },
            ...(canChange
              ? [
                  {
                    name: t("console.actions"),
                    end: true,
                    cell: (row: Row) =>
                      row.work.cancellable && stopOf(row) ? (
                        <Button variant="default" size="compact-sm" onClick={() => setCancelling(row)}>
                          {t("system.jobs.stop")}
                        </Button>
                      ) : null,
                  },
                ]
              : []),
          ]}
        />
      </Card>
      <Tasks
        rows={each.flatMap(({ machine, reading }) =>
          (reading.data?.tasks ?? []).map((task) => ({ server: nameOf(machine), task })),
        )}
      />
      <Confirm
        opened={cancelling !== null}
        title={t("system.jobs.stop_title", { name: cancelling ? nameOfWork(cancelling.work) : "" })}
        text={t("system.jobs.stop_text")}
        confirm={t("system.jobs.stop")}
        onConfirm={async () => cancelling && cancel.mutateAsync(cancelling)}
        onClose={() => setCancelling(null)}
      />
    </Page>
  );
}

/** What stops a piece of work; nothing when it cannot be stopped from here. */
function stopOf({ machine, work: { name, id } }: Row): (() => Promise<unknown>) | null {
  // The backups know their jobs by a number, and stop them on both servers.
  if (/^\d+$/.test(id)) return () => cancelJob(Number(id), machine.own ? undefined : machine.number);
  if (!machine.own) return null;
  if (name === "people_import") return stopImport;
  if (name === "history_import") return cancelImport;
  if (name === "merge_history") return cancelMerge;
  if (name === "restore_messages") return stopMessagesRestore;
  return name === "restore_server" ? stopServerRestore : null;
}

/** One that has ended meanwhile is what was wanted. */
async function stop(row: Row): Promise<void> {
  try {
    await stopOf(row)?.();
  } catch (error) {
    if (toApiError(error).status !== 404) throw error;
  }
}

function Subject({ work: { name, about } }: { work: Work }) {
  const words = useWords();
  if (!about) return null;
  return (
    <span className="hf-dim">{(name === "history_export" && words(`system.export_scope.${about}`)) || about}</span>
  );
}

function useWorkName(): (item: Work) => string {
  const words = useWords();
  return (item) => words(`system.work.${item.name}`) ?? item.name.replaceAll("_", " ");
}

/** The state, and how far it is while it runs. */
function Standing({ work: item }: { work: Work }) {
  const { t } = useTranslation();
  const { progress } = item;
  const show = progress?.unit === "bytes" ? bytes : number;
  const running = item.state === "running";
  return (
    <span className="sy-standing">
      <State tone={TONES[item.state]}>{t(`system.work_state.${item.state}`)}</State>
      {running && progress && progress.total > 0 ? (
        <>
          <Progress value={(progress.done / progress.total) * 100} aria-label={t("system.jobs.progress")} />
          <span className="hf-dim">
            {t("system.jobs.done_of", { done: show(progress.done), total: show(progress.total) })}
          </span>
        </>
      ) : null}
      {running && item.started_ms !== null ? (
        <span className="hf-dim">
          <When ms={item.started_ms} say={(time) => t("system.jobs.begun", { time })} />
        </span>
      ) : null}
    </span>
  );
}

/** What came of it, or why it does not come, in the reader's language. */
function useResult(): (item: Work) => string | undefined {
  const words = useWords();
  return ({ name, value, code }) => {
    if (code !== null) return words(`system.hindrance.${code}`);
    if (value === null) return undefined;
    const key = name === "backup" && value === 0 ? "backup_none" : name;
    return words(`system.result.${key}`, { size: bytes(value), number: number(value), date: shortDate(value) });
  };
}

/** How it ended last. After a failure: why and what to do, in the reader's language, then the server's own words. */
function Outcome({ row: { machine, work: item } }: { row: Row }) {
  const { t } = useTranslation();
  const words = useWords();
  const result = useResult()(item);
  if (item.ended_ms === null && !item.outcome) return null;
  const failed = item.state === "failed";
  return (
    <span className="sy-outcome">
      {item.ended_ms === null ? null : <When ms={item.ended_ms} />}
      {failed ? <strong>{words(`system.advice.${item.code}`) ?? t("system.advice.other")}</strong> : null}
      {failed || !result ? null : <span className="hf-dim">{result}</span>}
      {failed && item.outcome ? (
        <span className="hf-dim" lang="en">
          {item.outcome}
        </span>
      ) : null}
      {failed ? (
        <PageLink to="logs" params={{ level: "warn", ...(machine.own ? {} : { node: String(machine.number) }) }}>
          {t("system.jobs.to_log")}
        </PageLink>
      ) : null}
    </span>
  );
}
