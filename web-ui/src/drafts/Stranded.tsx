// A draft that can no longer be sent, because its conversation is archived or closed to the user. It can be copied and deleted.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { loadDraft } from "../store/keep";
import { useLive, useStore } from "../store/live";
import { CopyButton } from "../ui/feedback";
import { keeperOf } from "./keeper";

export function StrandedDraft({ place }: { place: string }) {
  const { t } = useTranslation();
  const store = useStore();
  // The server forgets the drafts of a member who has left, and this tab then follows.
  const [typed, setTyped] = useState(() => loadDraft(store.get().me.id, place));
  const text = useLive((state) => state.drafts[place]) ?? typed;
  if (text.trim() === "") return null;
  const discard = () => {
    keeperOf(store).replace(place, "");
    setTyped("");
  };
  return (
    <section className="dr-stranded" aria-label={t("drafts.stranded")}>
      <span className="hf-dim">{t("drafts.stranded")}</span>
      <textarea readOnly dir="auto" rows={3} value={text} aria-label={t("drafts.stranded")} />
      <div className="hf-row" data-end>
        <Button variant="subtle" size="sm" onClick={discard}>
          {t("chat.discard")}
        </Button>
        <CopyButton text={text} />
      </div>
    </section>
  );
}

/** Those of a channel and of the threads that this page has written in. */
export function StrandedDrafts({ channelId }: { channelId: string }) {
  const places = [channelId, ...keeperOf(useStore()).threadsOf(channelId)];
  return places.map((place) => <StrandedDraft key={place} place={place} />);
}
