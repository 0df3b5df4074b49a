// This folder's entries in the list of a message's actions.
import type { QueryClient } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import type { Message } from "../api/types";
import type { Action } from "../marks/action-list";
import { channelOf } from "../store/place";
import type { Case, ChannelAi } from "./calls";
import { channelAiKey } from "./channel-ai";
import { caseKey } from "./desk/cases";
import { replyToSave } from "./desk/SaveKnowledge";
import { startJob, startSummary, translationKey } from "./jobs";
import { overview } from "./overview";
import { AiIcon } from "./parts";

/** Uses what the open conversation has fetched, so that pointing at a message costs no request. */
export function messageActions(message: Message, queries: QueryClient, t: TFunction): (Action | false)[] {
  const { channel_id, seq, body } = message;
  const isClosed = queries.getQueryData<ChannelAi>(channelAiKey(channelOf(message)))?.allowed === false;
  const isAllowed = overview.get()?.enabled === true && !isClosed;
  const deskCase = queries.getQueryData<Case>(caseKey(channelOf(message)));
  const isStaffReply = body !== "" && !message.automatic && message.sender_id !== deskCase?.visitor_id;
  return [
    isAllowed &&
      body !== "" && {
        label: t("assistant.translate"),
        icon: <AiIcon name="translate" />,
        run: () =>
          startJob(translationKey(message), {
            path: "/api/v1/ai/translation",
            messageId: message.id,
            body: { channel_id, seq },
          }),
      },
    isAllowed && {
      label: t("assistant.summarise_from"),
      icon: <AiIcon name="ai" />,
      run: () => startSummary(channel_id, seq - 1),
    },
    deskCase?.knowledge_channel_id != null &&
      isStaffReply && {
        label: t("helpdesk.save"),
        icon: <AiIcon name="knowledge" />,
        run: () => replyToSave.put(message),
      },
  ];
}
