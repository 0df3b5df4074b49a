// How many files, and bytes, are on both servers of a pair. Nothing is drawn once all are.
import { Progress } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { number } from "../../i18n/format";
import { bytes } from "../format";
import { copyProgress, type PairFiles } from "./file-copy";

export function FileCopy({ files }: { files: PairFiles }) {
  const { t } = useTranslation();
  const progress = copyProgress(files);
  if (!progress) return null;
  const isUnknown = progress.percent === null;
  const text = isUnknown
    ? t("console.file_copy.comparing")
    : t("console.file_copy.progress", {
        done: number(progress.files),
        total: number(files.total),
        done_size: bytes(progress.bytes),
        total_size: bytes(files.total_bytes),
      });
  return (
    <div className="ad-progress">
      <Progress value={progress.percent ?? 100} animated={isUnknown} striped={isUnknown} aria-label={text} />
      <small className="hf-dim">{text}</small>
      {files.comparing && !isUnknown ? <small className="hf-dim">{t("console.file_copy.more")}</small> : null}
      {files.missing_here > 0 ? (
        <small className="hf-dim">
          {t("console.file_copy.missing_here", { count: files.missing_here, number: number(files.missing_here) })}
        </small>
      ) : null}
    </div>
  );
}
