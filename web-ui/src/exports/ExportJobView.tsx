// An export's progress, failure or result.
import { Button, Progress } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { ApiError } from "../api/errors";
import { useFileLink } from "../files/access/open";
import { bytes } from "../i18n/bytes";
import { number, shortDate } from "../i18n/format";
import { Confirm } from "../ui/Confirm";
import { ErrorNote } from "../ui/feedback";
import { type ExportJob, isActive, PATH, useDeleteExport } from "./queries";

export function ExportJobView({ job }: { job: ExportJob }) {
  const { t } = useTranslation();
  const remove = useDeleteExport();
  const [isAsking, setAsking] = useState(false);
  const percent = Math.min(100, Math.floor((job.done / Math.max(1, job.total)) * 100));
  const title = t(`exports.state.${job.state}`, { scope: t(`exports.scope.${job.scope}`) });
  // Only an approved export cannot simply be repeated.
  const needsConfirmation = job.state === "done" && job.approval_id !== null;
  return (
    <div className="hf-stack ex-job">
      <strong role="status">{title}</strong>
      {isActive(job) ? (
        <>
          <Progress value={percent} aria-label={title} />
          <span>{t("exports.progress", { percent, size: bytes(job.bytes) })}</span>
        </>
      ) : null}
      <Result job={job} />
      <ErrorNote error={remove.error ?? (job.code && new ApiError({ code: job.code }))} />
      <div className="hf-row">
        {job.result ? <Download job={job} /> : null}
        <Button
          variant="default"
          loading={remove.isPending}
          onClick={() => (needsConfirmation ? setAsking(true) : remove.mutate())}
        >
          {t(isActive(job) ? "common.cancel" : "exports.delete")}
        </Button>
      </div>
      <Confirm
        opened={isAsking}
        title={t("exports.delete_ask")}
        text={t("exports.delete_hint")}
        confirm={t("exports.delete")}
        onConfirm={() => remove.mutateAsync()}
        onClose={() => setAsking(false)}
      />
    </div>
  );
}

function Result({ job: { result, expires_ms } }: { job: ExportJob }) {
  const { t } = useTranslation();
  if (!result) return null;
  const { channels, messages, files, preserved } = result.counts;
  const gaps = (["missing_files", "missing_channels"] as const).filter((name) => result[name] > 0);
  return (
    <>
      <span>
        {t("exports.counts", { channels: number(channels), messages: number(messages), files: number(files) })}
      </span>
      {preserved ? <span>{t("exports.preserved", { number: number(preserved) })}</span> : null}
      {gaps.map((name) => (
        <div key={name} className="hf-note" data-tone="warn">
          {t(`exports.${name}`, { number: number(result[name]) })}
        </div>
      ))}
      {expires_ms ? <span className="hf-dim">{t("exports.expires", { date: shortDate(expires_ms) })}</span> : null}
    </>
  );
}

/** A plain link lets the browser stream and resume a large file. */
function Download({ job }: { job: ExportJob }) {
  const { t } = useTranslation();
  const [error, setError] = useState<unknown>(null);
  const link = useFileLink({ target: `${PATH}/${job.id}/file`, bytes: job.bytes }, "save", setError);
  return (
    <>
      <Button component="a" {...link}>
        {t("exports.download", { size: bytes(job.bytes) })}
      </Button>
      <ErrorNote error={error} />
    </>
  );
}
