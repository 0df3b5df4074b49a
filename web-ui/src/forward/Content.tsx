// What a row shows in place of the body, which is plain text for older clients: a transcript's card, or who was added to a group.
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Message } from "../api/types";
import { useNames } from "../chat/names";
import { Icon } from "../ui/icons";
import { useTranscriptTitle } from "./authors";
import type { Summary } from "./calls";
import { Lines } from "./Lines";
import { TranscriptDialog } from "./TranscriptDialog";

export function Content({ message }: { message: Message }) {
  if (message.transcript) return <Card message={message} summary={message.transcript} />;
  return message.added ? <Addition added={message.added} /> : null;
}

function Card({ message, summary }: { message: Message; summary: Summary }) {
  const { t } = useTranslation();
  const [opened, setOpened] = useState(false);
  const title = useTranscriptTitle(summary.authors);
  return (
    <>
      <button type="button" className="fw-card" aria-haspopup="dialog" onClick={() => setOpened(true)}>
        <strong dir="auto">{title}</strong>
        <Lines lines={summary.first} />
        <small>{t("forward.count", { count: summary.count })}</small>
      </button>
      {opened ? <TranscriptDialog message={message} title={title} onClose={() => setOpened(false)} /> : null}
    </>
  );
}

function Addition({ added }: { added: readonly string[] }) {
  const { t } = useTranslation();
  const names = useNames();
  return (
    <p className="fw-added">
      <Icon name="invite" size={16} />
      <span dir="auto">{t("forward.added", { names: added.map(names).join(t("nav.and")) })}</span>
    </p>
  );
}
