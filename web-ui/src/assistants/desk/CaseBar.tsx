// Above the composer of a help desk case: its state, and what the visitor or the assignee can do.
import { useMutation } from "@tanstack/react-query";
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { useGo } from "../../chat/router";
import { isCaseIdle } from "../../embed/unread";
import { shortDate } from "../../i18n/format";
import { useLive } from "../../store/live";
import { ErrorNote } from "../../ui/feedback";
import { answers } from "../answers";
import { actOnCase, type Case, type CaseAction } from "../calls";
import { draftKey, startJob } from "../jobs";
import { AiIcon, TextButton } from "../parts";
import { useCase } from "./cases";
import { Reassign } from "./Reassign";
import { SaveKnowledge } from "./SaveKnowledge";

interface Props {
  deskCase: Case;
  act: (action: CaseAction, onSuccess?: () => void) => void;
}

export function CaseBar({ channelId }: { channelId: string }) {
  const { t } = useTranslation();
  const go = useGo();
  const meId = useLive((state) => state.me.id);
  const { data, error, refetch } = useCase(channelId);
  const isVisitor = data?.visitor_id === meId;
  const change = useMutation({
    mutationFn: (action: CaseAction) => actOnCase(channelId, action),
    // Both actions of the assignee end their membership.
    onSuccess: () => (isVisitor ? refetch() : go.home()),
  });
  if (!data) return <ErrorNote error={error} onRetry={() => void refetch()} />;
  const act: Props["act"] = (action, onSuccess) => {
    if (!change.isPending) change.mutate(action, { onSuccess });
  };
  return (
    <section className="as-case" data-state={data.state} aria-label={t("helpdesk.case")}>
      {isVisitor ? <ForVisitor deskCase={data} act={act} /> : null}
      {!isVisitor && data.assignee_id === meId ? <ForAssignee deskCase={data} act={act} /> : null}
      <ErrorNote error={change.error} />
      {data.knowledge_channel_id ? (
        <SaveKnowledge channelId={data.knowledge_channel_id} visitorId={data.visitor_id} />
      ) : null}
    </section>
  );
}

function ForVisitor({ deskCase, act }: Props) {
  const { t } = useTranslation();
  const { channel_id, state, position, assignee_name, back_ms } = deskCase;
  const newest = useLive((live) => live.timelines[channel_id]?.messages.at(-1));
  const [unhelpfulId, setUnhelpfulId] = useState<string>();
  const isAnswered = state === "automatic" && newest?.automatic != null && newest.automatic.kind !== "greeting";
  const isOffered = state === "automatic" && newest?.automatic?.code === "hand_over_offer";
  const isAnswering = answers.usePart((open) => open.some((answer) => answer.channel_id === channel_id));
  const isIdle = (state === "automatic" || state === "closed") && !isAnswering;
  useEffect(() => isCaseIdle.put(isIdle), [isIdle]);
  return (
    <>
      <p role="status">
        {isAnswered && unhelpfulId === newest.id
          ? t("helpdesk.rephrase")
          : t(`helpdesk.state.${state}`, { position, name: assignee_name })}
        {back_ms && state !== "assigned" ? <small>{t("helpdesk.back", { time: shortDate(back_ms) })}</small> : null}
      </p>
      <div className="as-case-actions">
        {state === "automatic" || state === "closed" ? (
          <TextButton data-offered={isOffered || undefined} onClick={() => act("hand_over")}>
            <AiIcon name="desk" size={15} />
            {t(isOffered ? "helpdesk.accept_offer" : "helpdesk.hand_over")}
          </TextButton>
        ) : null}
        {isAnswered ? (
          <TextButton onClick={() => act("unhelpful", () => setUnhelpfulId(newest.id))}>
            {t("helpdesk.unhelpful")}
          </TextButton>
        ) : null}
        {state === "closed" ? null : <TextButton onClick={() => act("close")}>{t("helpdesk.close")}</TextButton>}
      </div>
    </>
  );
}

function ForAssignee({ deskCase, act }: Props) {
  const { channel_id, visitor_name, can_suggest } = deskCase;
  const go = useGo();
  const [isReassigning, setReassigning] = useState(false);
  const { t } = useTranslation();
  const suggest = () => {
    startJob(draftKey(channel_id), { path: `/api/v1/cases/${channel_id}/suggestion` });
    document.querySelector<HTMLElement>(`[data-draft="${channel_id}"]`)?.focus();
  };
  return (
    <>
      <p role="status">{t("helpdesk.helping", { name: visitor_name })}</p>
      <div className="as-case-actions">
        {can_suggest ? (
          <TextButton onClick={suggest}>
            <AiIcon name="ai" size={15} />
            {t("helpdesk.suggest")}
          </TextButton>
        ) : null}
        <TextButton onClick={() => act("hand_over")}>{t("helpdesk.give_back")}</TextButton>
        <TextButton aria-expanded={isReassigning} onClick={() => setReassigning(!isReassigning)}>
          {t("helpdesk.reassign")}
        </TextButton>
        <TextButton onClick={() => act("close")}>{t("helpdesk.close")}</TextButton>
      </div>
      {isReassigning ? <Reassign deskCase={deskCase} onDone={() => go.home()} /> : null}
    </>
  );
}
