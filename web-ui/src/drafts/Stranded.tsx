// Drafts and edits that can no longer be sent, because their conversation is archived or closed to the user. They can be copied and deleted.
import { Button } from "@mantine/core";
import { Link } from "@tanstack/react-router";
import { useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import { loadDraft, saveDraft, storedDrafts, streamOf } from "../store/keep";
import { type LiveStore, useLive, useStore } from "../store/live";
import { CopyButton } from "../ui/feedback";
import { Icon } from "../ui/icons";
import { shared } from "../ui/shared";
import { keeperOf } from "./keeper";

const deletions = shared(0);

const textOf = (store: LiveStore, place: string): string =>
  store.get().drafts[place] ?? loadDraft(store.get().me.id, place);

function StrandedDraft({ place }: { place: string }) {
  const { t } = useTranslation();
  const store = useStore();
  const [stored, setStored] = useState(() => textOf(store, place));
  const text = useLive((state) => state.drafts[place]) ?? stored;
  if (text.trim() === "") return null;
  const discard = () => {
    if (place === streamOf(place)) keeperOf(store).replace(place, "");
    else saveDraft(store.get().me.id, place, "");
    setStored("");
    deletions.put(deletions.get() + 1);
  };
  return (
    <div className="dr-stranded">
      <span className="hf-dim">{t("drafts.stranded")}</span>
      <textarea readOnly dir="auto" rows={3} value={text} aria-label={t("drafts.stranded")} />
      <div className="hf-row" data-end>
        <Button variant="subtle" size="sm" onClick={discard}>
          {t("chat.discard")}
        </Button>
        <CopyButton text={text} />
      </div>
    </div>
  );
}

/** The draft of a conversation or thread, and by `reach` also its edits, or all that was written in that channel. */
export function StrandedDrafts({ id, reach }: { id: string; reach: "draft" | "edits" | "channel" }) {
  const userId = useLive((state) => state.me.id);
  const places = useMemo(() => {
    const stored = reach === "draft" ? [] : [...storedDrafts(userId)];
    const own = stored.filter(([place, channel]) => (reach === "channel" ? channel : streamOf(place)) === id);
    return [...new Set([id, ...own.map(([place]) => place)])];
  }, [userId, id, reach]);
  return places.map((place) => <StrandedDraft key={place} place={place} />);
}

/** In the sidebar: leads to a draft in a channel that is no longer listed there. */
export function StrandedRow() {
  const { t } = useTranslation();
  const store = useStore();
  const channelCount = useLive((state) => Object.keys(state.channels).length);
  const [drafts, deleted] = [useLive((state) => Object.keys(state.drafts).length), deletions.use()];
  // biome-ignore lint/correctness/useExhaustiveDependencies: the storage is read again when these change
  const channelId = useMemo(() => {
    const { me, channels } = store.get();
    const stranded = [...storedDrafts(me.id)].filter(([, channel]) => !channels[channel]);
    return stranded.find(([place]) => textOf(store, place).trim() !== "")?.[1];
  }, [store, channelCount, drafts, deleted]);
  return channelId ? (
    <Link className="ch-invite dr-stranded-row" to="/c/$channelId" params={{ channelId }}>
      <Icon name="edit" size={17} />
      {t("drafts.stranded_row")}
    </Link>
  ) : null;
}
