// What is about to be forwarded.
import { useTranslation } from "react-i18next";
import type { Message } from "../api/types";
import { useTranscriptTitle } from "./authors";
import { Lines } from "./Lines";

export function Preview({ messages, combined }: { messages: readonly Message[]; combined: boolean }) {
  const { t } = useTranslation();
  // A copy of a forwarded message is shown under its original author.
  const lines = messages.map(({ sender_id, forwarded, transcript, body, files = [] }) => ({
    author: { id: forwarded && !transcript && !combined ? forwarded.sender_id : sender_id, name: "" },
    body,
    files: transcript ? [] : files,
    forwarded: combined && forwarded != null,
  }));
  const title = useTranscriptTitle([...new Map(lines.map(({ author }) => [author.id, author])).values()]);
  return (
    <section
      className="fw-card fw-preview"
      // biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls must be reachable by keyboard
      tabIndex={0}
      aria-label={t("forward.preview")}
      data-single={lines.length === 1 || undefined}
    >
      {combined ? <strong dir="auto">{title}</strong> : null}
      <Lines lines={lines} />
      {combined || lines.length > 1 ? (
        <small>{t(combined ? "forward.count" : "forward.count_separate", { count: lines.length })}</small>
      ) : null}
    </section>
  );
}
