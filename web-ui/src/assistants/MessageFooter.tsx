// Under a message: how an answer ended and its sources, a translation, or that the answer is on its way.
import type { RefObject } from "react";
import { useTranslation } from "react-i18next";
import { openDirect } from "../api/calls";
import type { Message } from "../api/types";
import { useGo } from "../chat/router";
import { isEmbedded } from "../embed/mode";
import { useSubmit } from "../login/fields";
import { loadDraft, saveDraft } from "../store/keep";
import { useLive, useStore } from "../store/live";
import { channelOf } from "../store/place";
import { putEntry } from "../store/reduce";
import { ErrorNote } from "../ui/feedback";
import { Icon } from "../ui/icons";
import { answers } from "./answers";
import { listSources } from "./calls";
import { JobCard } from "./JobCard";
import { translationKey, useJob } from "./jobs";
import { useIsAssistant } from "./overview";
import { ThreadHint } from "./PendingAnswers";
import { TextButton } from "./parts";
import { Sources } from "./Sources";
import { appendToDraft, withoutMention } from "./text";

export function MessageFooter({ message, row }: { message: Message; row: RefObject<HTMLElement | null> }) {
  const { t } = useTranslation();
  const translation = useJob(translationKey(message));
  const answer = answers.usePart((open) =>
    open.find(({ question_id, channel_id }) => question_id === message.id && channel_id !== message.channel_id),
  );
  const { automatic } = message;
  return (
    <>
      {automatic ? (
        <Sources numbers={automatic.citations} load={async () => (await listSources(message)).items} container={row}>
          {automatic.end === "done" ? null : (
            <span className="ch-mark" data-failed={automatic.end === "failed" || undefined}>
              <Icon name={automatic.end === "failed" ? "alert" : "info"} size={14} />
              {t(`assistant.end.${automatic.end}`)}
            </span>
          )}
          {automatic.question_id ? <AskPrivately answer={message} questionId={automatic.question_id} /> : null}
          {automatic.kind === "queue" && !isEmbedded ? <OpenQueue /> : null}
        </Sources>
      ) : null}
      {translation ? <JobCard job={translation} title={t("assistant.translation")} /> : null}
      {answer ? <ThreadHint question={message} answer={answer} /> : null}
    </>
  );
}

function OpenQueue() {
  const { t } = useTranslation();
  const go = useGo();
  return <TextButton onClick={() => go.dialog("queue")}>{t("helpdesk.open_queue")}</TextButton>;
}

/** Puts the question into the direct conversation with the assistant. It is not sent, because someone else may have written it. */
function AskPrivately({ answer, questionId }: { answer: Message; questionId: string }) {
  const { t } = useTranslation();
  const store = useStore();
  const go = useGo();
  const isDirect = useLive((state) => state.channels[channelOf(answer)]?.channel.kind === "direct");
  const { error, submit } = useSubmit(async () => {
    const { me, timelines } = store.get();
    const thread = [store.get().roots[answer.channel_id], ...(timelines[answer.channel_id]?.messages ?? [])];
    const asked = thread.find((message) => message?.id === questionId);
    const question = asked ? withoutMention(asked, answer.sender_id) : "";
    const entry = await openDirect(answer.sender_id);
    const draft = loadDraft(me.id, entry.channel.id);
    if (!draft.includes(question)) saveDraft(me.id, entry.channel.id, appendToDraft(draft, question));
    store.apply((state) => putEntry(state, entry));
    go.channel(entry.channel.id);
  });
  if (!useIsAssistant(answer.sender_id) || isDirect || isEmbedded) return null;
  return (
    <>
      <TextButton title={t("assistant.ask_privately_hint")} onClick={submit}>
        {t("assistant.ask_privately")}
      </TextButton>
      <ErrorNote error={error} />
    </>
  );
}
