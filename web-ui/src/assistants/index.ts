// What the rest of the client uses of assistants, automatic replies and help desks.
import "./assistants.css";
import { needTexts, offerTexts } from "../i18n";
import type { LiveEvent } from "../realtime/events";
import { offerErrorTexts } from "../ui/error-text";
import { answers, clearAnswers, finishAnswer, receivePart, refreshAnswers } from "./answers";
import type { AnswerPart } from "./calls";
import { changedCase } from "./desk/cases";
import { clearJobs, dismissJob, summaryKey } from "./jobs";
import { refreshOverview } from "./load";

export { messageActions } from "./actions";
export { ChannelSettings, KnowledgeNotice } from "./ChannelSettings";
export { Directory, SidebarRows } from "./Directory";
export { DraftPanel, TranslateDraft } from "./Draft";
export { CaseBar } from "./desk/CaseBar";
export { OpenDesk } from "./desk/OpenDesk";
export { Queue } from "./desk/Queue";
export { MessageFooter } from "./MessageFooter";
export { PendingAnswers } from "./PendingAnswers";
export { CatchUp, Summary } from "./Summary";

offerTexts({
  en: { helpdesk: () => import("../i18n/locales/en.helpdesk.json") },
  "zh-CN": { helpdesk: () => import("../i18n/locales/zh-CN.helpdesk.json") },
});
offerErrorTexts("assistant.errors");

export const ready = () => needTexts("helpdesk");

/** Deleting a question or handing its case over ends an answer without a message. */
const mayCancel = (event: LiveEvent, answer: AnswerPart): boolean =>
  (event.event === "case.updated" && event.channel_id === answer.channel_id) ||
  (event.event === "message.updated" && event.message.id === answer.question_id);

export function handleEvent(event: LiveEvent): void {
  if (event.event === "answer.part") receivePart(event);
  if (event.event === "message.created" && event.message.automatic?.question_id)
    finishAnswer(event.message.automatic.question_id, event.message.sender_id);
  if (answers.get().some((answer) => mayCancel(event, answer))) void refreshAnswers();
  if (event.event === "messages.expired") dismissJob(summaryKey(event.channel_id));
  if (event.event === "case.updated") {
    changedCase.put(event.channel_id);
    void refreshOverview();
  }
}

export function refresh(): void {
  void refreshAnswers();
  changedCase.put(null);
}

export function reset(): void {
  clearAnswers();
  clearJobs();
}
