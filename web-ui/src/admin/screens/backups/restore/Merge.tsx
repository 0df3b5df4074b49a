// Merges lost messages into the running server, after a preview. `?target=` and `?backup=` choose a backup, `?quarantine=` a quarantine.
import { Button, Checkbox, NativeSelect, TextInput } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { toApiError } from "../../../../api/errors";
import { number, shortDate } from "../../../../i18n/format";
import { Confirm } from "../../../../ui/Confirm";
import { KeyField } from "../../../../ui/KeyField";
import { Refused } from "../../../../ui/Refused";
import { RestoreProgress } from "../../../../ui/RestoreProgress";
import { useAddress } from "../../../address";
import { useRead } from "../../../reading";
import { Card } from "../../../ui/Page";
import { useBackupAct, useBackups, useChosenTarget, useWork } from "../data";
import { TargetPick } from "../TargetPick";
import { failureOf } from "../words";
import { MergeResult } from "./MergeResult";
import * as calls from "./merge-calls";

const KINDS = ["backup", "quarantine", "data_dir"] as const;
type Kind = (typeof KINDS)[number];

export function Merge() {
  const { t } = useTranslation();
  const { params, change } = useAddress();
  const { target } = useChosenTarget();
  const [kind, setKind] = useState<Kind>(params.quarantine ? "quarantine" : "backup");
  const [path, setPath] = useState(params.quarantine ?? "");
  const [key, setKey] = useState("");
  const [options, setOptions] = useState({ only_add: false, skip_damaged_files: false, allow_former_members: false });
  const backups = useBackups(target?.name).data?.backups ?? [];
  const sources = useRead(["backups", "merge-sources"], calls.mergeSources).data;
  const backup = params.backup ?? "";
  const listed = backups.find(({ name }) => name === backup);
  const source =
    kind === "backup"
      ? target && backup && { target: target.name, backup, ...(key.trim() ? { key } : {}) }
      : path.trim() && { [kind]: path.trim() };
  return (
    <MergeJob request={source ? { ...source, ...options } : null} actions={kind === "backup" ? <TargetPick /> : null}>
      <NativeSelect
        label={t("backups.merge.source")}
        value={kind}
        onChange={(event) => {
          setKind(event.currentTarget.value as Kind);
          setPath("");
        }}
        data={KINDS.map((value) => ({ value, label: t(`backups.merge.kind.${value}`) }))}
      />
      {kind === "backup" ? (
        <>
          <NativeSelect
            label={t("backups.merge.kind.backup")}
            description={t("backups.merge.backup_hint")}
            value={backup}
            onChange={(event) => change({ backup: event.currentTarget.value })}
            data={[
              "",
              ...(backup && !listed ? [backup] : []),
              ...backups
                .filter(({ damaged, name }) => !damaged || name === backup)
                .map(({ name, until_ms }) => ({ value: name, label: `${shortDate(until_ms)} · ${name}` })),
            ]}
          />
          {backup && listed?.encrypted !== false ? <KeyField value={key} onChange={setKey} /> : null}
        </>
      ) : (
        <>
          <TextInput
            label={t(`backups.merge.kind.${kind}`)}
            description={t(`backups.merge.${kind}_hint`)}
            list="merge-sources"
            value={path}
            onChange={(event) => setPath(event.currentTarget.value)}
          />
          <datalist id="merge-sources">
            {(kind === "quarantine" ? sources?.quarantines : sources?.data_dirs)?.map((name) => (
              <option key={name} value={name} />
            ))}
          </datalist>
        </>
      )}
      {(["only_add", "skip_damaged_files", "allow_former_members"] as const).map((name) => (
        <Checkbox
          key={name}
          label={t(`backups.merge.${name}`)}
          description={t(`backups.merge.${name}_hint`)}
          checked={options[name]}
          onChange={(event) => setOptions({ ...options, [name]: event.currentTarget.checked })}
        />
      ))}
    </MergeJob>
  );
}

/** The form around the fields, and the job that it starts. */
function MergeJob({
  request,
  actions,
  children,
}: {
  request: calls.MergeRequest | null;
  actions: React.ReactNode;
  children: React.ReactNode;
}) {
  const { t } = useTranslation();
  const [asking, setAsking] = useState(false);
  const latest = useWork(["backups", "merge"], calls.mergeJob, (job) => job?.state === "running").data;
  const begin = useBackupAct(({ body, isPreview }: { body: calls.MergeRequest; isPreview: boolean }) =>
    isPreview ? calls.previewMerge(body) : calls.startMerge(body),
  );
  const begun = begin.data;
  const job = begun && (!latest || latest.started_ms < begun.started_ms) ? begun : latest;
  const isRunning = job?.state === "running";
  const totals = job?.report?.totals;
  // Only what this page has previewed is merged.
  const isPreviewed =
    job?.dry_run &&
    job.started_ms === begun?.started_ms &&
    JSON.stringify(begin.variables?.body) === JSON.stringify(request);
  return (
    <>
      <Card title={t("backups.restore.merge")} actions={actions}>
        <form
          className="hf-stack bk-form"
          onSubmit={(event) => {
            event.preventDefault();
            if (request) begin.mutate({ body: request, isPreview: true });
          }}
        >
          {children}
          <Refused error={begin.error ? toApiError(begin.error) : null} />
          <div>
            <Button type="submit" loading={begin.isPending || isRunning} disabled={!request}>
              {t("backups.merge.preview")}
            </Button>
          </div>
        </form>
      </Card>
      {job ? (
        <Card title={t(job.dry_run ? "backups.merge.preview" : "backups.merge.result")}>
          {isRunning && job.stage !== "placing" ? <RestoreProgress job={job} /> : null}
          {isRunning && job.stage === "placing" ? (
            <span role="status">
              {t("backups.merge.progress", { done: number(job.bytes_done), total: number(job.bytes_total) })}
            </span>
          ) : null}
          <Refused error={failureOf(job.failure)} />
          {job.report ? <MergeResult report={job.report} /> : null}
          <div className="hf-row">
            {isRunning ? (
              <Button variant="light" color="red" onClick={() => void calls.cancelMerge()}>
                {t("common.cancel")}
              </Button>
            ) : null}
            {isPreviewed && totals ? <Button onClick={() => setAsking(true)}>{t("backups.merge.start")}</Button> : null}
          </div>
        </Card>
      ) : null}
      <Confirm
        calm={!totals?.deletions}
        opened={asking}
        title={t("backups.restore.merge")}
        text={t("backups.merge.confirm", {
          messages: number(totals?.messages ?? 0),
          edits: number(totals?.edits ?? 0),
          deletions: number(totals?.deletions ?? 0),
        })}
        confirm={t("backups.merge.start")}
        onConfirm={async () => request && begin.mutateAsync({ body: request, isPreview: false })}
        onClose={() => setAsking(false)}
      />
    </>
  );
}
