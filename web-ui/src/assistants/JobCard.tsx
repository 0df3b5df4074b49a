// Shows a summary, translation or suggested reply, from the queue to its end.
import { CloseButton } from "@mantine/core";
import { type ReactNode, useRef } from "react";
import { useTranslation } from "react-i18next";
import { ApiError } from "../api/errors";
import { Body } from "../chat/MessageRow";
import { ErrorNote } from "../ui/feedback";
import { dismissJob, type Job, startJob, stopJob } from "./jobs";
import { PartialText, Progress, TextButton } from "./parts";
import { Sources } from "./Sources";

interface Props {
  job: Job;
  title: string;
  /** The text is shown elsewhere. */
  hideText?: boolean;
  /** Notes and buttons for the finished text. */
  children?: ReactNode;
}

export function JobCard({ job, title, hideText = false, children }: Props) {
  const { t } = useTranslation();
  const card = useRef<HTMLElement>(null);
  const { key, state, text, result } = job;
  const error = result?.end === "failed" ? new ApiError({ code: result.code ?? "model_error" }) : job.error;
  const citations = result?.citations.map(({ number }) => number) ?? [];
  const retry = () => startJob(key, job.request);
  return (
    <section className="as-card" ref={card} aria-label={title} tabIndex={-1}>
      <div className="as-card-top">
        <div className="ch-mark">
          <strong>{title}</strong>
          <span className="ch-tag" data-automatic="ai">
            {t("automatic.ai")}
          </span>
          {state === "ended" ? <span>{t("assistant.private")}</span> : null}
          <Progress of={job} onStop={() => stopJob(job)} />
        </div>
        <CloseButton iconSize={18} aria-label={t("common.close")} onClick={() => dismissJob(key)} />
      </div>
      {error ? (
        <ErrorNote error={error} onRetry={retry} />
      ) : result ? (
        <>
          {hideText ? null : (
            <Body message={{ body: text, automatic: { kind: "ai", links: result.links, citations } }} />
          )}
          {result.omissions ? (
            <Body
              message={{ body: `> ${result.omissions.join("\n> ")}`, automatic: { kind: "ai", links: [], citations } }}
            />
          ) : null}
          <Sources numbers={citations} load={async () => result.citations} container={card}>
            {result.end === "cut" ? <span>{t("assistant.end.cut")}</span> : null}
            {children}
          </Sources>
        </>
      ) : (
        <>
          <PartialText text={text} />
          {state === "ended" ? (
            <div className="ch-mark">
              <span>{t("assistant.end.stopped")}</span>
              <TextButton onClick={retry}>{t("common.retry")}</TextButton>
            </div>
          ) : null}
        </>
      )}
    </section>
  );
}
