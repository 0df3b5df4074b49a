// One bulk action from its confirmation to its report. It runs in this tab, which cannot be left unnoticed meanwhile.
import { Button, Modal, Progress } from "@mantine/core";
import { useQueryClient } from "@tanstack/react-query";
import { useBlocker } from "@tanstack/react-router";
import { useEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import type { User } from "../../../../api/types";
import { number } from "../../../../i18n/format";
import { useAccess } from "../../../access";
import { Confirmation } from "./Confirmation";
import { applyToAll, type Change, type Kind, skipReason } from "./changes";
import { Report } from "./Report";
import type { Outcome } from "./run";
import type { Selection } from "./selection";

/** Rendering after every response would take longer than the requests. */
const PROGRESS_STEPS = 50;

function useRun() {
  const queries = useQueryClient();
  const [progress, setProgress] = useState<{ finished: number; total: number } | null>(null);
  const [result, setResult] = useState<{ change: Change; outcomes: Map<User, Outcome> } | null>(null);
  const stop = useRef<AbortController>(null);
  useEffect(() => () => stop.current?.abort(), []);
  useBlocker({ shouldBlockFn: () => true, disabled: progress === null });
  const start = async (change: Change, users: readonly User[]) => {
    const total = users.length;
    const onProgress = (finished: number) => {
      if (finished % Math.ceil(total / PROGRESS_STEPS) === 0) setProgress({ finished, total });
    };
    onProgress(0);
    stop.current = new AbortController();
    const outcomes = await applyToAll(change, users, { stop: stop.current, onProgress });
    // A retry that did not reach a person leaves their earlier outcome.
    for (const [user, earlier] of result?.outcomes ?? []) {
      if ((outcomes.get(user)?.state ?? "not_tried") === "not_tried") outcomes.set(user, earlier);
    }
    setResult({ change, outcomes });
    setProgress(null);
    void queries.invalidateQueries();
  };
  return { progress, result, start, stop: () => stop.current?.abort() };
}

export function BulkDialog({ kind, selection, onClose }: { kind: Kind; selection: Selection; onClose: () => void }) {
  const { t } = useTranslation();
  const access = useAccess();
  const { progress, result, start, stop } = useRun();
  const targets = selection.users.filter((user) => !skipReason(kind, user, access));
  const skipped = selection.users.flatMap((user) => {
    const reason = skipReason(kind, user, access);
    return reason ? [{ user, note: t(`staff.bulk.skip.${reason}`) }] : [];
  });
  const remaining = targets.filter((user) => result?.outcomes.get(user)?.state !== "done");
  const close = () => {
    if (progress) return;
    if (result) selection.replace(remaining);
    onClose();
  };
  const title = t(`staff.bulk.action.${kind}`);
  return (
    <Modal
      opened
      size="lg"
      title={title}
      onClose={close}
      closeOnClickOutside={false}
      withCloseButton={!progress}
      closeButtonProps={{ "aria-label": t("common.close") }}
    >
      {progress ? (
        <div className="hf-stack">
          <Progress value={(progress.finished / progress.total) * 100} aria-label={title} />
          <span>
            {t("staff.bulk.progress", { finished: number(progress.finished), total: number(progress.total) })}
          </span>
          <div className="hf-row" data-end>
            <Button variant="default" onClick={stop}>
              {t("staff.bulk.stop")}
            </Button>
          </div>
        </div>
      ) : result ? (
        <Report
          outcomes={result.outcomes}
          skipped={skipped}
          onRetry={() => void start(result.change, remaining)}
          onClose={close}
        />
      ) : (
        <Confirmation
          kind={kind}
          targets={targets}
          skipped={skipped}
          onConfirm={(change) => void start(change, targets)}
          onClose={close}
        />
      )}
    </Modal>
  );
}
