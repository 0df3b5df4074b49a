// The steps of an import. The server's status decides which are shown, so they survive a reload.
import { Button } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { ApiError } from "../../../api/errors";
import { number } from "../../../i18n/format";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { bytes } from "../../format";
import { useAct } from "../../reading";
import { Card } from "../../ui/Page";
import { Archive, Uploading } from "./Archive";
import * as calls from "./calls";
import { Finish, Passwords } from "./Finish";
import { Failure, ProgressLine } from "./parts";
import { Report } from "./Report";
import { Review } from "./Review";
import { runningUpload } from "./upload-state";

const PROGRESS_MS = 1_000;
/** A report with thousands of matches is large. */
const IDLE_MS = 15_000;

export function ImportTab() {
  const isUploading = runningUpload.use() !== null;
  const { data, error, refetch } = useQuery({
    queryKey: calls.IMPORT_KEY,
    queryFn: calls.importStatus,
    staleTime: 0,
    refetchInterval: ({ state }) => (state.data?.job?.state === "running" ? PROGRESS_MS : IDLE_MS),
  });
  if (isUploading) return <Uploading />;
  return (
    <div className="hf-stack">
      <ErrorNote error={error} onRetry={() => void refetch()} />
      {data ? <Steps status={data} /> : error ? null : <Loading />}
    </div>
  );
}

function Steps({ status }: { status: calls.ImportStatus }) {
  const { job, upload } = status;
  if (job?.state === "running") return <Running job={job} />;
  const result = job?.report && !job.report.is_preview ? job.report : null;
  const isReviewing = upload && upload.received === upload.bytes && !result && job?.task !== "finish";
  return (
    <>
      {job ? <Outcome job={job} /> : null}
      <Archive status={status} />
      {isReviewing ? <Review key={`${upload.id} ${job?.started_ms}`} upload={upload} job={job} /> : null}
      {result ? <Report report={result} /> : null}
      {status.is_open ? <Finish status={status} /> : null}
      {isReviewing ? null : <Passwords endedMs={job?.ended_ms ?? null} />}
    </>
  );
}

function Running({ job }: { job: calls.ImportJob }) {
  const { t } = useTranslation();
  const cancel = useAct(calls.cancelImport, [calls.IMPORT_KEY]);
  return (
    <Card title={t(`transfer.running.${job.task}`)} note={t("transfer.running.note")}>
      <ProgressLine
        label={t(`transfer.phase.${job.phase}`)}
        done={job.done}
        total={job.total}
        format={job.phase === "reading" ? bytes : number}
        secondsLeft={job.seconds_left}
      />
      <ErrorNote error={cancel.error} />
      <div>
        <Button variant="default" loading={cancel.isPending} onClick={() => cancel.mutate(undefined)}>
          {t("common.cancel")}
        </Button>
      </div>
    </Card>
  );
}

function Outcome({ job: { code, detail, state, task } }: { job: calls.ImportJob }) {
  const { t } = useTranslation();
  if (code) return <Failure error={new ApiError({ code, detail: detail ?? code })} />;
  return (
    <div className="hf-note" data-tone={state === "done" ? undefined : "warn"} role="status">
      {t(`transfer.outcome.${state === "done" ? task : "cancelled"}`)}
    </div>
  );
}
