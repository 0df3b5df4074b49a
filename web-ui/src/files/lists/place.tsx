// The way from a file to its message in the conversation.
import { useParams } from "@tanstack/react-router";
import { useCallback } from "react";
import { useTranslation } from "react-i18next";
import type { Message } from "../../api/types";
import { BESIDE, useGo, useView } from "../../chat/router";
import { whenMarked } from "../../search/marked";
import type { Place } from "../../store/place";
import { Icon } from "../icons";

/** The list stays where it stands beside the conversation; else it is one step back. The message takes the focus. */
export function useShow(): (place: Place) => void {
  const go = useGo();
  const { dialog, picture } = useView();
  const { channelId } = useParams({ strict: false });
  const stays = !dialog && !picture;
  return useCallback(
    ({ channel_id, seq, root }) => {
      if (root) go.thread(root, seq);
      else if (stays && channel_id === channelId && window.matchMedia(BESIDE).matches) go.message(seq);
      else go.channel(channel_id, seq);
      whenMarked(seq, (row, busy) => busy || row.focus(), root ? ".th-page" : "#messages");
    },
    [go, stays, channelId],
  );
}

export function ShowButton({ message, name }: { message: Message; name: string }) {
  const { t } = useTranslation();
  const show = useShow();
  const label = t("listed.show", { name });
  return (
    <button type="button" className="fi-button" aria-label={label} title={label} onClick={() => show(message)}>
      <Icon name="message" size={17} />
    </button>
  );
}
