// The preview with the admin's decisions, and the buttons that start or resume a run.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { ApiError } from "../../../api/errors";
import { number } from "../../../i18n/format";
import { useAct } from "../../reading";
import { Card } from "../../ui/Page";
import * as calls from "./calls";
import { countUndecided, type Draft, isPreviewCurrent, toDraft, toOptions } from "./draft";
import { AccountMatches, ChannelMatches } from "./Matches";
import { Options } from "./Options";
import { ConfirmButton, Failure } from "./parts";
import { Report } from "./Report";

export function Review({ upload, job }: { upload: calls.Upload; job: calls.ImportJob | null }) {
  const { t } = useTranslation();
  const [initial] = useState(() => toDraft(job?.options ?? {}));
  const [draft, setDraft] = useState(initial);
  const start = useAct(calls.startImport, [calls.IMPORT_KEY]);
  const request = (chosen: Draft, dry_run: boolean) => ({
    ...job?.options,
    ...toOptions(chosen),
    upload: upload.id,
    dry_run,
  });
  const preview = (chosen: Draft) => start.mutate(request(chosen, true));
  const report = job?.report;
  const undecided = report ? countUndecided(draft, report) : 0;
  const obstacles = report?.obstacles.filter((code) => code !== "import_undecided") ?? [];
  const isCurrent = job !== null && isPreviewCurrent(draft, job);
  return (
    <>
      {report ? (
        <>
          <Report report={report} />
          <AccountMatches matches={report.account_matches} draft={draft} onChange={setDraft} />
          <ChannelMatches matches={report.channel_matches} draft={draft} onChange={setDraft} />
        </>
      ) : null}
      <Card title={t("transfer.run.title")} note={t("transfer.run.note")}>
        <Options job={job} draft={draft} onChange={setDraft} onPreview={preview} />
        {obstacles.map((code) => (
          <Failure key={code} error={new ApiError({ code })} />
        ))}
        {report && (undecided > 0 || !isCurrent) ? (
          <div className="hf-note" data-tone="warn" role="status">
            {undecided > 0 ? t("transfer.run.undecided", { number: number(undecided) }) : t("transfer.run.outdated")}
          </div>
        ) : null}
        <Failure error={start.error} />
        <div className="tr-row">
          {report ? (
            <ConfirmButton
              calm
              disabled={undecided > 0 || obstacles.length > 0 || !isCurrent}
              label={t("transfer.run.start")}
              consequence={t("transfer.run.start_hint")}
              onConfirm={() => start.mutateAsync(request(draft, false))}
            />
          ) : job?.task === "import" ? (
            <Button disabled={start.isPending || draft !== initial} onClick={() => start.mutate(request(draft, false))}>
              {t("transfer.run.resume")}
            </Button>
          ) : null}
          <Button variant="default" loading={start.isPending} onClick={() => preview(draft)}>
            {t(report ? "transfer.run.update" : "transfer.run.preview")}
          </Button>
        </div>
      </Card>
    </>
  );
}
