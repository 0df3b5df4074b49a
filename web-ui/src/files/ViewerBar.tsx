// The top of the viewer: which file it is, and what can be done with it.
import { type ReactNode, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Message, MessageFile } from "../api/types";
import { useNames } from "../chat/names";
import { shortDate } from "../i18n/format";
import { ErrorNote } from "../ui/feedback";
import { Download } from "./Download";
import { FileName } from "./FileName";
import { Icon } from "./icons";

interface Props {
  message: Message;
  file: MessageFile;
  /** Its position among the others, or its size. */
  detail: string | null;
  /** Close has the focus when the viewer opens; else the content has. */
  takesFocus: boolean;
  /** The buttons before Download and Close. */
  children: ReactNode;
  onClose: () => void;
}

export function ViewerBar({ message, file, detail, takesFocus, children, onClose }: Props) {
  const { t } = useTranslation();
  const name = useNames()(message.sender_id);
  const [failed, setFailed] = useState<{ id: string; error: unknown } | null>(null);
  return (
    <>
      <header>
        <div className="fi-about">
          <span className="fi-name" title={file.name} dir="auto">
            <FileName name={file.name} />
          </span>
          <span className="fi-state">
            {detail ? `${detail} · ` : null}
            {message.forwarded ? t("files.forwarded_by", { name }) : name} · {shortDate(message.created_ms)}
          </span>
        </div>
        {children}
        <Download place={message} file={file} onError={(error) => setFailed({ id: file.id, error })} />
        <button
          type="button"
          className="fi-button"
          aria-label={t("common.close")}
          title={t("common.close")}
          data-autofocus={takesFocus || undefined}
          onClick={onClose}
        >
          <Icon name="close" />
        </button>
      </header>
      <ErrorNote error={failed?.id === file.id ? failed.error : null} />
    </>
  );
}
