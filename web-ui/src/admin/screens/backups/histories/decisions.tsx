// What only an admin can decide about backups. Each confirmation sends the count that it showed, never a newer one.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { number } from "../../../../i18n/format";
import { Confirm } from "../../../../ui/Confirm";
import { offerErrorTexts } from "../../../../ui/error-text";
import { useAccess } from "../../../access";
import * as calls from "../calls";
import { useBackupAct, useStatus } from "../data";
import { recordsText } from "./labels";

offerErrorTexts("backups.histories.errors");

export function GiveUpRecords({ target, history, name }: { target: string; history: calls.History; name: string }) {
  const { t } = useTranslation();
  const [count, setCount] = useState<number | null>(null);
  const accept = useBackupAct(() => calls.acceptLoss(target, { history: history.id, records: count }));
  const records = recordsText(t, count ?? 0);
  return (
    <>
      <Button size="xs" variant="default" onClick={() => setCount(history.records_lacking)}>
        {t("backups.histories.give_up.open")}
      </Button>
      <Confirm
        opened={count !== null}
        title={t("backups.histories.give_up.title", { records })}
        text={t("backups.histories.give_up.text", { records, name, target })}
        confirm={t("backups.histories.give_up.confirm", { records })}
        onConfirm={() => accept.mutateAsync()}
        onClose={() => setCount(null)}
      />
    </>
  );
}

export function AcceptVanished({ target }: { target: string }) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const vanished = useStatus().data?.targets.find(({ name }) => name === target)?.vanished;
  const [count, setCount] = useState<number | null>(null);
  const accept = useBackupAct(() => calls.acceptLoss(target, { vanished: count }));
  if (!canChange || !vanished) return null;
  const backups = t("backups.histories.backups", { count: count ?? vanished, number: number(count ?? vanished) });
  const confirm = t("backups.histories.vanished.confirm", { backups });
  return (
    <>
      <Button variant="default" size="compact-sm" mt={8} onClick={() => setCount(vanished)}>
        {confirm}
      </Button>
      <Confirm
        opened={count !== null}
        title={t("backups.histories.vanished.title", { backups })}
        text={t("backups.histories.vanished.text", { target })}
        confirm={confirm}
        onConfirm={() => accept.mutateAsync()}
        onClose={() => setCount(null)}
      />
    </>
  );
}

export function ConfirmReplacement() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const [asking, setAsking] = useState(false);
  const confirm = useBackupAct(calls.confirmReplacement);
  if (!canChange) return null;
  return (
    <>
      <Button variant="default" size="compact-sm" mt={8} onClick={() => setAsking(true)}>
        {t("backups.histories.replacement.open")}
      </Button>
      <Confirm
        opened={asking}
        title={t("backups.histories.replacement.title")}
        text={t("backups.histories.replacement.text")}
        confirm={t("backups.histories.replacement.confirm")}
        onConfirm={() => confirm.mutateAsync()}
        onClose={() => setAsking(false)}
      />
    </>
  );
}
