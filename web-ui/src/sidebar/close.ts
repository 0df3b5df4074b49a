// Closing a direct or group conversation, for its menu and its details.
import { useTranslation } from "react-i18next";
import type { ChannelEntry } from "../api/types";
import { useGo } from "../chat/router";
import { isClosed, isLoud } from "../chat/sections";
import { useStore } from "../store/live";
import { putClosed } from "../store/reduce";
import { isAmongPeople } from "../store/state";
import * as calls from "./calls";

/** null: it is a channel, or has unread messages, which always keep it in the list. */
export function useCloseAction(entry: ChannelEntry | undefined): { label: string; run: () => Promise<void> } | null {
  const { t } = useTranslation();
  const [store, go] = [useStore(), useGo()];
  if (!entry || !isAmongPeople(entry) || isLoud(entry)) return null;
  const { id, last_seq } = entry.channel;
  const reopens = isClosed(entry);
  const run = async () => {
    await (reopens ? calls.reopen(id) : calls.close(id, last_seq));
    store.apply((state) => putClosed(state, id, reopens ? undefined : last_seq));
    if (!reopens && window.location.pathname === `/c/${id}`) go.home();
  };
  return { label: t(reopens ? "sidebar.reopen" : "sidebar.close"), run };
}
