// Answers that are still being written: at the end of their timeline, and as a hint under a question that starts a thread.
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { toApiError } from "../api/errors";
import type { Message } from "../api/types";
import { MessageHead } from "../chat/MessageRow";
import { useNames } from "../chat/names";
import { useGo } from "../chat/router";
import { useSubmit } from "../login/fields";
import { ErrorNote } from "../ui/feedback";
import { answers, finishAnswer } from "./answers";
import { type AnswerPart, stopAnswer } from "./calls";
import { PartialText, Progress, TextButton } from "./parts";

export function PendingAnswers({ streamId }: { streamId: string }) {
  const open = answers.use().filter((answer) => answer.channel_id === streamId);
  return open.map((answer) => <PendingAnswer key={answer.question_id} answer={answer} />);
}

function useSenderName({ sender_id }: AnswerPart): string {
  return useNames()(sender_id);
}

function PendingAnswer({ answer }: { answer: AnswerPart }) {
  const name = useSenderName(answer);
  const [startedMs] = useState(Date.now);
  return (
    <article className="ch-msg as-pending" data-row="" tabIndex={-1} aria-label={name}>
      <MessageHead id={answer.sender_id} name={name} atMs={startedMs} grouped={false} automatic="ai">
        <PartialText text={answer.text} />
        <div className="ch-mark">
          <AnswerProgress answer={answer} />
        </div>
      </MessageHead>
    </article>
  );
}

export function ThreadHint({ question, answer }: { question: Message; answer: AnswerPart }) {
  const { t } = useTranslation();
  const go = useGo();
  const name = useSenderName(answer);
  return (
    <div className="ch-mark as-hint">
      <TextButton onClick={() => go.thread(question)}>{t("assistant.in_thread", { name })}</TextButton>
      <span className="hf-row">
        <AnswerProgress answer={answer} />
      </span>
    </div>
  );
}

function AnswerProgress({ answer }: { answer: AnswerPart }) {
  const { error, submit } = useSubmit(async () => {
    await stopAnswer(answer.question_id).catch((cause) => {
      if (toApiError(cause).code !== "question_not_found") throw cause;
      finishAnswer(answer.question_id, answer.sender_id);
    });
  });
  return (
    <>
      <Progress of={answer} onStop={submit} />
      <ErrorNote error={error} />
    </>
  );
}
