// The actions of a message. The toolbar, the menu, the keys and the phone's sheet are all made from this list.

import { useQueryClient } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { linkOrigin } from "../api/nodes";
import type { ChannelEntry, Message } from "../api/types";
import { useAssistants } from "../assistants/load";
import type { Act } from "../chat/keys";
import { useGo } from "../chat/router";
import { useServer } from "../chat/server";
import { THREAD } from "../chat/ThreadsRow";
import { isEmbedded } from "../embed/mode";
import { startSelection } from "../forward/selection";
import { useModeration } from "../moderation/load";
import { usePlanned } from "../planned/load";
import { useSidebar } from "../sidebar/load";
import { useLive, useStore } from "../store/live";
import { channelOf, pathOf, pathWithId } from "../store/place";
import { pollOf } from "../store/polls";
import { isEditable, may } from "../store/state";
import { copyText } from "../ui/feedback";
import { Icon as Common, Drawing, type IconName } from "../ui/icons";
import { callRecordOf } from "../voice-calls/message";
import type { DialogName } from "./ActionDialog";
import { useMayReply } from "./announcements";
import { Icon } from "./icons";
import type { Marking } from "./marking";
import { mayPin } from "./pinned";

export interface Action {
  label: string;
  icon: ReactNode;
  run: () => void;
  /** Its entry in the table of keys. */
  key?: Act<"message">;
  /** It has a button in the toolbar. All others are in the menu. */
  inToolbar?: boolean;
  destructive?: boolean;
}

export interface ActionContext {
  message: Message;
  /** The message's conversation or thread. */
  entry: ChannelEntry;
  marking: Marking;
  onDialog: (name: DialogName) => void;
  onEdit: () => void;
  onDelete: () => void;
}

const icon = (name: IconName) => <Common name={name} size={16} />;

/** The actions that this user may take on a message, except for reactions. */
export function useActionList({ message, entry, marking, onDialog, onEdit, onDelete }: ActionContext): Action[] {
  const { t } = useTranslation();
  const go = useGo();
  const store = useStore();
  const linkPath = useServer().site == null ? pathOf : pathWithId;
  const [planned, moderation, sidebar] = [usePlanned(), useModeration(), useSidebar()];
  const [assistants, queries] = [useAssistants(), useQueryClient()];
  const meId = useLive((state) => state.me.id);
  const own = meId === message.sender_id;
  const mayReply = useMayReply(channelOf(message));
  const { archived } = entry.channel;
  const isReply = message.root != null;
  const dialog = (name: DialogName, label: string, drawing: IconName): Action => ({
    label,
    icon: icon(drawing),
    run: () => onDialog(name),
  });
  // An embedded conversation has no inbox, no sidebar and no other conversations.
  const all: (Action | false | null)[] = [
    (mayReply || message.thread != null) && {
      label: t("chat.reply"),
      icon: <Drawing path={THREAD} size={16} />,
      key: "reply",
      inToolbar: !isReply,
      run: () => {
        // If the thread is open already, only the cursor moves.
        if (!isReply) go.thread(message);
        const id = isReply ? message.channel_id : message.thread?.id;
        document.querySelector<HTMLElement>(`.th-page[data-thread="${id}"] .ch-composer textarea`)?.focus();
      },
    },
    (isReply ? mayReply : may(entry, "write")) && {
      label: t("marks.quote"),
      icon: icon("quote"),
      key: "quote",
      inToolbar: true,
      run: () => store.accompany(message.channel_id, { quote: message }),
    },
    !isEmbedded && {
      label: t(message.saved ? "marks.unsave" : "marks.save"),
      icon: <Icon name="save" />,
      key: "save",
      run: marking.save,
    },
    mayPin(entry) && {
      label: t(message.pinned ? "marks.unpin" : "marks.pin"),
      icon: <Icon name="pin" />,
      key: "pin",
      run: marking.pin,
    },
    isEditable(message, meId) &&
      !archived && { label: t("chat.edit"), icon: icon("edit"), key: "edit", inToolbar: true, run: onEdit },
    !isEmbedded && !pollOf(message) && !callRecordOf(message) && dialog("forward", t("marks.forward"), "send"),
    !isEmbedded && { label: t("marks.select"), icon: icon("check"), run: () => startSelection(message) },
    !isEmbedded && planned && dialog("remind", t("planned.remind"), "bell"),
    message.body !== "" && { label: t("chat.copy_text"), icon: icon("copy"), run: () => void copyText(message.body) },
    !isEmbedded && {
      label: t("chat.copy_link"),
      icon: icon("link"),
      run: () => void copyText(`${linkOrigin()}${linkPath(message)}`),
    },
    !isEmbedded &&
      sidebar && {
        label: t("sidebar.unread_from"),
        icon: icon("back"),
        key: "unread",
        run: () => marking.attempt(sidebar.markUnread(store, message.channel_id, message.seq)),
      },
    ...(assistants?.messageActions(message, queries, t) ?? []),
    dialog("readers", t("marks.who_read"), "people"),
    message.edited_ms != null && dialog("earlier", t("marks.earlier"), "clock"),
    !own && moderation && dialog("report", t("moderation.report_message"), "alert"),
    (own ? !archived : may(entry, "moderate")) && {
      label: t("chat.delete"),
      icon: icon("trash"),
      key: "delete",
      destructive: true,
      run: onDelete,
    },
  ];
  return all.filter((action): action is Action => Boolean(action));
}
