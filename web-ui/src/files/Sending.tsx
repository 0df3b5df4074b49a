// One file on its way: what it is, how far it is, and what can be done about it.
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { bytes } from "../i18n/bytes";
import { useLive } from "../store/live";
import type { Attachment } from "../store/state";
import { useErrorText } from "../ui/error-text";
import { FileImage } from "./access/FileImage";
import { FileName } from "./FileName";
import { Icon } from "./icons";
import { endOf, familyOf } from "./kinds";
import { pictureOf } from "./uploads";

export function Sending({
  file,
  onRemove,
  onRetry,
  onEdit,
}: {
  file: Attachment;
  onRemove?: () => void;
  onRetry?: () => void;
  onEdit?: () => void;
}) {
  const { t } = useTranslation();
  const errorText = useErrorText();
  const progress = useLive((state) => state.uploads[file.key]);
  const failed = progress?.status === "failed";
  const isLocal = progress?.status === "local";
  const done = progress?.status === "done" || isLocal;
  const sent = Math.min(progress?.sent ?? 0, file.bytes);
  return (
    <li className="fi-sending" data-failed={failed || undefined}>
      <Sign name={file.name} picture={pictureOf(file.key)} />
      <div className="fi-about">
        <span className="fi-name" title={file.name} dir="auto">
          <FileName name={file.name} />
        </span>
        <span className="fi-state">
          {failed
            ? errorText({ code: progress.code ?? "internal" })
            : done
              ? bytes(file.bytes)
              : progress?.status === "waiting"
                ? t("files.waiting")
                : t("files.sent", { sent: bytes(sent), size: bytes(file.bytes) })}
        </span>
        {failed || done ? null : (
          <progress max={Math.max(1, file.bytes)} value={sent} aria-label={t("files.progress", { name: file.name })} />
        )}
      </div>
      {failed && onRetry ? (
        <button
          type="button"
          aria-label={t("files.retry", { name: file.name })}
          title={t("common.retry")}
          onClick={onRetry}
        >
          <Icon name="retry" size={15} />
        </button>
      ) : null}
      {isLocal && onEdit && file.type.startsWith("image/") ? (
        <button
          type="button"
          aria-label={t("capture.edit", { name: file.name })}
          title={t("capture.editor")}
          onClick={onEdit}
        >
          <Icon name="crop" size={15} />
        </button>
      ) : null}
      {onRemove ? (
        <button
          type="button"
          aria-label={t("files.remove", { name: file.name })}
          title={t("files.remove", { name: file.name })}
          onClick={onRemove}
        >
          <Icon name="close" size={15} />
        </button>
      ) : null}
    </li>
  );
}

interface SignProps {
  name: string;
  /** The blob: URL of a picture that has not been sent. */
  picture?: string | undefined;
  /** The path of a picture on the server. */
  target?: string | undefined;
}

/** A small picture of a file, or the end of its name. */
export function Sign({ name, picture, target }: SignProps) {
  const [broken, setBroken] = useState(false);
  const end = endOf(name);
  return (
    <span className="fi-sign" data-family={familyOf(name)} aria-hidden="true">
      {picture && !broken ? (
        <img src={picture} alt="" decoding="async" onError={() => setBroken(true)} />
      ) : target && !broken ? (
        <FileImage target={target} alt="" decoding="async" onFail={() => setBroken(true)} />
      ) : end ? (
        <span>{end}</span>
      ) : (
        <Icon name="file" size={20} />
      )}
    </span>
  );
}
