// What a restore of the whole server could not bring back. A task leaves the list when it is done or dismissed.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { Confirm } from "../../../ui/Confirm";
import { ErrorNote } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { LIVE_MS, useAct, useRead } from "../../reading";
import { Card } from "../../ui/Page";
import { dismissRestoreTask, type RestoreTask, restoreChecklist } from "./calls";
import { FINDINGS } from "./findings";
import { ActButton } from "./Headline";

export function RestoreChecklist() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const list = useRead(["overview", "checklist"], restoreChecklist, { everyMs: LIVE_MS });
  const [asking, setAsking] = useState<RestoreTask | null>(null);
  const dismiss = useAct(dismissRestoreTask, [["overview"]]);
  const title = (task: RestoreTask) => t(`overview.finding.restore_${task}.title`);
  return (
    <Card title={t("overview.checklist.title")} note={t("overview.checklist.note")} wide>
      <ErrorNote error={list.error} onRetry={() => void list.refetch()} />
      <ul className="ov-checklist">
        {list.data?.items.map(({ task, names }) => (
          <li key={task}>
            <div>
              <strong>{title(task)}</strong>
              <p>{t(`overview.finding.restore_${task}.text`)}</p>
              {names.length > 0 ? <p className="hf-dim">{names.join(t("common.list_separator"))}</p> : null}
            </div>
            <div className="hf-row">
              <ActButton act={FINDINGS[`restore_${task}`] ?? "support"} main={false} />
              {canChange ? (
                <Button
                  size="compact-sm"
                  variant="subtle"
                  aria-label={t("overview.checklist.dismiss_named", { task: title(task) })}
                  onClick={() => setAsking(task)}
                >
                  {t("overview.checklist.dismiss")}
                </Button>
              ) : null}
            </div>
          </li>
        ))}
      </ul>
      <Confirm
        calm
        opened={asking !== null}
        title={asking ? t("overview.checklist.dismiss_named", { task: title(asking) }) : ""}
        text={t("overview.checklist.dismiss_hint")}
        confirm={t("overview.checklist.dismiss")}
        onConfirm={async () => asking && dismiss.mutateAsync(asking)}
        onClose={() => setAsking(null)}
      />
    </Card>
  );
}
