// All messages of a transcript, with their authors, times, images and files.
import { Modal } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import type { Message } from "../api/types";
import { NO_LINKS } from "../assistants/answer-html";
import { Avatar } from "../chat/Avatar";
import { Body } from "../chat/MessageRow";
import { useNav } from "../chat/nav";
import { useView } from "../chat/router";
import { useFiles } from "../files/load";
import { fullDate, shortDate } from "../i18n/format";
import { ErrorNote, Loading } from "../ui/feedback";
import { useAuthorNames } from "./authors";
import { type Entry, transcript } from "./calls";

/** Deeper nesting is not indented further: a phone has no room for it. */
const INDENTS_MAX = 3;

interface Props {
  message: Message;
  title: string;
  onClose: () => void;
}

export function TranscriptDialog({ message, title, onClose }: Props) {
  const { t } = useTranslation();
  const { narrow } = useNav();
  const { picture } = useView();
  const found = useQuery({
    queryKey: ["transcript", message.id, message.version],
    queryFn: () => transcript(message),
  });
  const entries = found.data?.items ?? [];
  const nameOf = useAuthorNames(entries.map((entry) => entry.author));
  return (
    <Modal
      opened
      onClose={onClose}
      // Escape reaches every open dialog, and an image opens over this one.
      closeOnEscape={picture === undefined}
      title={title}
      size={640}
      fullScreen={narrow}
      classNames={{ content: "fw-dialog" }}
      closeButtonProps={{ "aria-label": t("common.close") }}
    >
      {found.isPending ? <Loading /> : null}
      <ErrorNote error={found.error} onRetry={() => void found.refetch()} />
      <ol className="fw-entries">
        {entries.map((entry, index) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: a transcript never changes its order
          <Row key={index} message={message} entry={entry} name={nameOf(entry.author)} />
        ))}
      </ol>
    </Modal>
  );
}

function Row({ message, entry, name }: { message: Message; entry: Entry; name: string }) {
  const { t } = useTranslation();
  const files = useFiles();
  const { author, body, created_ms, depth, forwarded } = entry;
  const own = (message.files ?? []).filter((file) =>
    entry.files.some((one) => one.id === file.id && one.name === file.name),
  );
  return (
    <li data-depth={Math.min(depth, INDENTS_MAX) || undefined}>
      <Avatar id={author.id} name={name} size={32} />
      <div className="ch-text">
        <div className="ch-who">
          <strong dir="auto">{name}</strong>
          {entry.ai ? (
            <span className="ch-tag" data-automatic="ai">
              {t("automatic.ai")}
            </span>
          ) : null}
          <time dateTime={new Date(created_ms).toISOString()} title={fullDate(created_ms)}>
            {shortDate(created_ms)}
          </time>
        </div>
        {body ? <Body message={{ body, automatic: entry.ai ? NO_LINKS : null }} /> : null}
        {own.length > 0 && files ? <files.MessageFiles message={message} only={own} /> : null}
        {body || own.length > 0 ? null : (
          <p className="ch-gone">{t(forwarded ? "forward.nested" : "forward.file_removed")}</p>
        )}
      </div>
    </li>
  );
}
