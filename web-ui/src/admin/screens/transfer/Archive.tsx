// Choosing and uploading the archive.
import { Button } from "@mantine/core";
import { useQueryClient } from "@tanstack/react-query";
import { useRef } from "react";
import { useTranslation } from "react-i18next";
import { useAddress } from "../../address";
import { bytes } from "../../format";
import { ManualLink } from "../../Help";
import { useAct } from "../../reading";
import { Card } from "../../ui/Page";
import * as calls from "./calls";
import { ConfirmButton, Failure, ProgressLine } from "./parts";
import { runningUpload, startUpload, uploadError } from "./upload-state";

export function Archive({ status: { upload, job } }: { status: calls.ImportStatus }) {
  const { t } = useTranslation();
  const { params, change } = useAddress();
  const queries = useQueryClient();
  const input = useRef<HTMLInputElement>(null);
  const error = uploadError.use();
  const remove = useAct(calls.deleteUpload, [calls.IMPORT_KEY], () => uploadError.put(null));
  const isComplete = upload !== null && upload.received === upload.bytes;
  const choose = (file: File) => {
    // A new upload deletes the last job. The address keeps its source name across a reload.
    const source = job?.options.source ?? params.source ?? "";
    change({ source });
    void startUpload(file, source, () => queries.invalidateQueries({ queryKey: calls.IMPORT_KEY }));
  };
  return (
    <Card title={t("transfer.archive.title")} note={upload ? null : t("transfer.archive.note")}>
      {upload ? (
        <div className="tr-lines">
          <strong>{upload.name}</strong>
          <span className="hf-dim">
            {isComplete
              ? bytes(upload.bytes)
              : t("transfer.archive.partial", { done: bytes(upload.received), total: bytes(upload.bytes) })}
          </span>
        </div>
      ) : (
        <ManualLink to="moving.html#create-the-export">{t("transfer.archive.how")}</ManualLink>
      )}
      <Failure error={error} />
      <div className="tr-row">
        <Button variant={isComplete ? "default" : "filled"} onClick={() => input.current?.click()}>
          {t(isComplete ? "transfer.archive.choose_other" : "transfer.archive.choose")}
        </Button>
        {upload ? (
          <ConfirmButton
            variant="subtle"
            label={t("transfer.archive.delete")}
            consequence={t("transfer.archive.delete_hint")}
            onConfirm={() => remove.mutateAsync(undefined)}
          />
        ) : null}
      </div>
      <input
        ref={input}
        type="file"
        hidden
        accept=".zip,.jsonl"
        onChange={({ currentTarget: { files } }) => files?.[0] && choose(files[0])}
      />
    </Card>
  );
}

export function Uploading() {
  const { t } = useTranslation();
  const upload = runningUpload.use();
  if (!upload) return null;
  return (
    <Card title={t("transfer.upload.title")} note={t("transfer.upload.note")}>
      <ProgressLine
        label={upload.isRetrying ? t("transfer.upload.retrying") : upload.file.name}
        done={upload.received}
        total={upload.file.size}
        format={bytes}
        secondsLeft={upload.secondsLeft}
      />
      <div>
        <Button variant="default" onClick={upload.pause}>
          {t("transfer.upload.stop")}
        </Button>
      </div>
    </Card>
  );
}
