// Searching in the open conversation.
import { useParams } from "@tanstack/react-router";
import { useCallback } from "react";
import { isPaneBeside } from "../chat/panes";
import { useGo } from "../chat/router";
import { useLive } from "../store/live";
import { directPeer } from "../store/state";
import { write } from "./language";

/** The query for all messages of the open conversation. */
export function useConversationQuery(): string {
  const { channelId } = useParams({ strict: false });
  const value = useLive(({ channels, users, me }) => {
    const entry = channels[channelId ?? ""];
    return entry?.channel.kind === "direct" ? users[directPeer(entry, me.id)]?.username : entry?.channel.name;
  });
  return write({ filters: value ? [{ key: "in", value }] : [], text: "" });
}

export function useFind(): () => void {
  const go = useGo();
  const query = useConversationQuery();
  return useCallback(
    () => (isPaneBeside() ? go.pane("search", query) : go.dialog("find", { q: undefined })),
    [go, query],
  );
}
