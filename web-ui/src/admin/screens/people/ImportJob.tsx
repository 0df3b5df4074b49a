// The import as a job on the server: its progress, then its result. Both are still there after the tab was closed.
import { Button, Progress } from "@mantine/core";
import { useQuery, useQueryClient } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { toApiError } from "../../../api/errors";
import { number } from "../../../i18n/format";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useAct } from "../../reading";
import { Card } from "../../ui/Page";
import { useWords } from "../../words";
import * as calls from "./calls";
import { FirstPasswords } from "./FirstPasswords";
import { ImportNotes } from "./ImportNotes";

export const JOB_KEY = ["import-job"];
const PROGRESS_MS = 1_000;

export function useLatestImport() {
  return useQuery({
    queryKey: JOB_KEY,
    queryFn: calls.latestImport,
    refetchInterval: (query) => (query.state.data?.job?.state === "running" ? PROGRESS_MS : false),
    // A result stays on the page even if the server restarts and forgets it.
    enabled: (query) => !query.state.data?.job?.has_result,
    gcTime: 0,
  });
}

export function Running({ job }: { job: calls.ImportJob }) {
  const { t } = useTranslation();
  const cancel = useAct(calls.cancelImport, [JOB_KEY]);
  const text = t("staff.import.progress", { done: number(job.done), total: number(job.total) });
  return (
    <Card title={t("staff.import.running", { file: job.file })} note={t("staff.import.running_note")}>
      <Progress value={job.total > 0 ? (job.done / job.total) * 100 : 0} aria-label={text} />
      <span>{text}</span>
      <ErrorNote error={cancel.error} />
      <div className="hf-row">
        <Button variant="default" loading={cancel.isPending} onClick={() => cancel.mutate(undefined)}>
          {t("staff.import.cancel")}
        </Button>
      </div>
    </Card>
  );
}

/** A result that the server no longer has is what was wanted. */
async function forget(): Promise<void> {
  try {
    await calls.forgetImport();
  } catch (error) {
    if (toApiError(error).status !== 404) throw error;
  }
}

export function Result({ job, onClosed }: { job: calls.ImportJob; onClosed: () => void }) {
  const { t } = useTranslation();
  const words = useWords();
  // Fetched once, so that the passwords stay on the page if the server goes away, and not cached beyond it.
  const result = useQuery({
    queryKey: ["import-result", job.started_ms],
    queryFn: calls.importResult,
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 0,
  });
  const queries = useQueryClient();
  const close = useAct(forget, [["users"], ["acts"]], () => {
    onClosed();
    queries.setQueryData(JOB_KEY, { job: null });
  });
  const reason = job.code ? (words(`errors.${job.code}`) ?? words(`refusals.${job.code}`) ?? job.code) : "";
  const counts = { done: number(job.done), total: number(job.total), reason };
  if (!result.data) {
    return result.error ? <ErrorNote error={result.error} onRetry={() => void result.refetch()} /> : <Loading />;
  }
  return (
    <>
      {job.state === "done" ? null : (
        <div className="hf-note" data-tone="warn" role="alert">
          {t(job.state === "failed" ? "staff.import.failed" : "staff.import.cancelled", counts)}
        </div>
      )}
      <FirstPasswords report={result.data} onClose={() => close.mutateAsync(undefined)} />
      <ImportNotes report={result.data} />
    </>
  );
}
