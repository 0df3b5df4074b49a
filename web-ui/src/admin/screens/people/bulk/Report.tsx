// The result of a bulk action: who was not changed and why, and a CSV file with a row for everyone.
import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import type { User } from "../../../../api/types";
import { number } from "../../../../i18n/format";
import { saveCsv } from "../../../../ui/csv";
import { useErrorText } from "../../../../ui/error-text";
import { nameOf } from "../parts";
import { NameList, type NameRow } from "./NameList";
import type { Outcome } from "./run";

interface Props {
  outcomes: ReadonlyMap<User, Outcome>;
  skipped: readonly NameRow[];
  onRetry: () => void;
  onClose: () => void;
}

export function Report({ outcomes, skipped, onRetry, onClose }: Props) {
  const { t } = useTranslation();
  const errorText = useErrorText();
  const rows = [...outcomes].map(([user, outcome]) => ({
    user,
    isDone: outcome.state === "done",
    note: outcome.state === "refused" ? errorText(outcome.error) : t(`staff.bulk.outcome.${outcome.state}`),
  }));
  const failed = rows.filter(({ isDone }) => !isDone);
  const save = () =>
    saveCsv("people-report.csv", [
      [t("account.username"), t("staff.name"), t("staff.bulk.result")],
      ...[...skipped, ...rows].map(({ user, note }) => [user.username, nameOf(user), note]),
    ]);
  return (
    <div className="hf-stack">
      <div className="hf-note" role="alert" data-tone={failed.length > 0 ? "warn" : undefined}>
        {t("staff.bulk.summary", { done: number(rows.length - failed.length), total: number(rows.length) })}
      </div>
      <NameList title={t("staff.bulk.failed")} rows={failed} />
      <NameList title={t("staff.bulk.skipped")} rows={skipped} />
      <div className="hf-row st-bulk-end" data-end>
        <Button variant="default" onClick={save}>
          {t("staff.bulk.save")}
        </Button>
        {failed.length > 0 ? (
          <Button variant="default" onClick={onRetry}>
            {t("staff.bulk.retry")}
          </Button>
        ) : null}
        <Button onClick={onClose}>{t("console.done")}</Button>
      </div>
    </div>
  );
}
