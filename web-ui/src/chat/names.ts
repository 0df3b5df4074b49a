// How channels and people are called on the screen.

import type { TFunction } from "i18next";
import { useCallback, useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import type { ChannelEntry, Message, User } from "../api/types";
import { useLive, useStore } from "../store/live";
import { labelOf, labels } from "../store/namesakes";
import { directPeer, entryOf, type LiveState } from "../store/state";
import { watch } from "../store/watched";
import type { IconName } from "../ui/icons";

export function channelIcon(entry: ChannelEntry): IconName {
  if (entry.channel.group) return "people";
  return { public: "hash", private: "lock", announcement: "megaphone", direct: "person" }[
    entry.channel.kind
  ] as IconName;
}

function shownName(t: TFunction, user: User | undefined, label: string | undefined): string {
  const name = user?.display_name || user?.username || t("chat.unknown_user");
  const notes = [label, user?.disabled && user.role !== "bot" && t("chat.disabled")].filter(Boolean);
  return notes.length > 0 ? t("nav.namesake", { name, label: notes.join(t("nav.and")) }) : name;
}

/** A set for the people that a render shows. After the render they are fetched if necessary, and watched. */
function useShownPeople(): Set<string> {
  const store = useStore();
  const [{ shown, watched }] = useState(() => ({ shown: new Set<string>(), watched: new Map<string, () => void>() }));
  useEffect(() => {
    const added = [...shown].filter((id) => /^[1-9]\d*$/.test(id) && !watched.has(id));
    for (const id of added) watched.set(id, watch(id));
    store.needUsers(added);
  });
  useEffect(
    () => () => {
      for (const end of watched.values()) end();
      watched.clear();
    },
    [watched],
  );
  return shown;
}

/** A function from a user id to the current name. People with the same name get their department or username after it. */
export function useNames(): (id: string) => string {
  const { t } = useTranslation();
  const users = useLive((state) => state.users);
  const held = labels.use();
  const shown = useShownPeople();
  return useCallback(
    (id: string) => {
      shown.add(id);
      return shownName(t, users[id], users[id] && labelOf(held, id));
    },
    [users, held, shown, t],
  );
}

/** The same for one person, who need not be in the store. Renders again only when this name changes. */
export function usePersonName(user: User | undefined): string {
  const { t } = useTranslation();
  const label = labels.usePart((held) => user && labelOf(held, user.id));
  return shownName(t, user, label);
}

/** The same as a component, for the rows of a list. */
export function PersonName({ user }: { user: User }): string {
  return usePersonName(user);
}

/** For each mention, what follows the name to tell namesakes apart: " (Sales)", or nothing. */
export function useMentionLabels(mentions: Message["mentions"] = []): string[] {
  const { t } = useTranslation();
  const joined = labels.usePart((held) => mentions.map((one) => labelOf(held, one.user_id) ?? "").join("\n"));
  return joined
    .split("\n")
    .map((label, at) => (label && label !== mentions[at]?.name ? t("nav.namesake", { name: "", label }) : ""));
}

/** The title of a channel: its name, or who the others are. */
export function useTitles(): (entry: ChannelEntry) => string {
  const { t } = useTranslation();
  const names = useNames();
  const meId = useLive((state) => state.me.id);
  return useCallback(
    (entry: ChannelEntry) => {
      const { group } = entry.channel;
      const others = group?.named ? [] : (group?.user_ids.filter((id) => id !== meId) ?? []);
      if (others.length > 0) return others.map(names).join(t("nav.and"));
      if (group && !group.named) return t("nav.you", { name: names(meId) });
      if (entry.channel.kind !== "direct") return entry.channel.name;
      const peer = directPeer(entry, meId);
      return peer === meId ? t("nav.you", { name: names(peer) }) : names(peer);
    },
    [names, meId, t],
  );
}

export function useEntry(channelId: string): ChannelEntry | undefined {
  return useLive((state: LiveState) => entryOf(state, channelId));
}
