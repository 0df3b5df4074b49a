// Above the message field: what programs have answered to oneself alone.
import { Button, Loader } from "@mantine/core";
import { type RefObject, useEffect, useRef } from "react";
import { useTranslation } from "react-i18next";
import { toApiError } from "../api/errors";
import { Body } from "../chat/MessageRow";
import { ErrorNote } from "../ui/feedback";
import { Icon } from "../ui/icons";
import { type Answer, again, drop, useAnswers } from "./held";

interface Props {
  channelId: string;
  area: RefObject<HTMLTextAreaElement | null>;
}

export function Answers({ channelId, area }: Props) {
  const { t } = useTranslation();
  const answers = useAnswers(channelId);
  const list = useRef<HTMLDivElement>(null);
  const newest = answers.at(-1);
  useEffect(() => {
    if (newest && list.current) list.current.scrollTop = list.current.scrollHeight;
  }, [newest]);
  return (
    <div ref={list} role="log" aria-label={t("slash.answers")} className="sl-answers" hidden={answers.length === 0}>
      {answers.map((answer) => (
        <One key={answer.key} answer={answer} onDone={() => area.current?.focus()} />
      ))}
    </div>
  );
}

const CAUSES = ["not_allowed", "unknown_host", "unreachable", "certificate", "timeout", "broken"] as const;

/** What to tell the administrator. The server's detail is one of the causes, or the program's HTTP status. */
function Cause({ error }: { error: unknown }) {
  const { t } = useTranslation();
  const { code, message } = toApiError(error);
  if (code !== "command_unanswered") return null;
  const cause = CAUSES.find((known) => known === message);
  return (
    <div className="hf-dim">{cause ? t(`slash.cause.${cause}`) : t("slash.cause.status", { status: message })}</div>
  );
}

function One({ answer, onDone }: { answer: Answer; onDone: () => void }) {
  const { t } = useTranslation();
  const { typed, text, waiting, error } = answer;
  return (
    <article className="sl-answer">
      <div className="sl-head">
        <code dir="auto">{typed}</code>
        <small className="hf-dim">{t("slash.only_you")}</small>
        <button
          type="button"
          className="sl-close"
          aria-label={t("slash.close", { command: typed })}
          title={t("common.close")}
          onClick={() => {
            drop(answer.key);
            onDone();
          }}
        >
          <Icon name="close" size={16} />
        </button>
      </div>
      {waiting ? (
        <span className="sl-waits">
          <Loader size={14} /> {t("slash.waits")}
        </span>
      ) : error ? (
        <>
          <ErrorNote error={error} />
          <Cause error={error} />
          <Button variant="subtle" size="compact-sm" onClick={() => again(answer)}>
            {t("common.retry")}
          </Button>
        </>
      ) : text ? (
        <Body message={{ body: text, edited_ms: null }} />
      ) : (
        <span className="hf-dim">{t("slash.done")}</span>
      )}
    </article>
  );
}
