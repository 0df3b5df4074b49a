// One backup: what it holds, how sure it is, and what can be done with it.
import { Button } from "@mantine/core";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { toApiError } from "../../../api/errors";
import { number } from "../../../i18n/format";
import { Refused, Said } from "../../../ui/Refused";
import { useAccess } from "../../access";
import { useAddress } from "../../address";
import { bytes } from "../../format";
import { Icon } from "../../ui/icons";
import { Facts } from "../../ui/Page";
import type { Backup } from "./calls";
import * as calls from "./calls";
import { useBackupAct } from "./data";
import { useReasons } from "./reasons";
import { When } from "./words";

export function BackupDetails({
  backup,
  target,
  verified,
}: {
  backup: Backup;
  target: string;
  verified: number | null;
}) {
  const { t } = useTranslation();
  const { canChange, isOwner } = useAccess();
  const { change } = useAddress();
  const reasons = useReasons();
  const pin = useBackupAct(() => calls.pin(target, backup.name, !backup.pinned));
  const begin = useBackupAct(
    (kind: "verify" | "drill") => calls.start({ kind, backup: backup.name }, target),
    () => change({ backup: "", tab: "status" }),
  );
  const error = pin.error ?? begin.error;
  if (backup.damaged) {
    return (
      <div className="hf-note" data-tone="danger">
        {t("backups.stored.damaged")}
        <Said text={backup.damaged} />
      </div>
    );
  }
  const facts: (readonly [string, ReactNode])[] = [
    [t("backups.stored.kind"), t(backup.full ? "backups.schedule.full_hint" : "backups.schedule.incremental_hint")],
    [t("backups.stored.made"), <When key="made" ms={backup.finished_ms} />],
    [t("backups.stored.size"), bytes(backup.stored_bytes)],
    [t("backups.stored.files"), number(backup.files)],
    [t("backups.facts.encrypted"), t(backup.encrypted ? "console.yes" : "console.no")],
    [t("backups.stored.verified"), verified ? <When key="verified" ms={verified} /> : t("backups.stored.not_verified")],
    [t("backups.stored.drilled"), t(backup.drilled ? "console.yes" : "backups.stored.not_drilled")],
  ];
  if (backup.keep_until_ms)
    facts.push([t("backups.stored.stays_until"), <When key="until" ms={backup.keep_until_ms} />]);
  if (backup.keep_reason) facts.push([t("backups.keep.why"), reasons(backup.keep_reason)]);
  if (backup.history) facts.push([t("histories.history"), <code key="history">{backup.history}</code>]);
  facts.push([t("backups.stored.signer"), <code key="signer">{backup.signer}</code>]);
  facts.push([t("backups.stored.name"), <code key="name">{backup.name}</code>]);
  return (
    <div className="hf-stack">
      <Facts items={facts} />
      {backup.last_copy ? (
        <div className="hf-note" data-tone="warn">
          {t("backups.histories.errors.backup_last_copy")}
        </div>
      ) : null}
      <Refused error={error ? toApiError(error) : null} />
      {canChange ? (
        <div className="bk-buttons">
          {isOwner ? (
            <Button
              onClick={() => change({ tab: "restore", what: "server", from: backup.name, backup: "" }, { back: true })}
            >
              {t("backups.stored.restore")}
            </Button>
          ) : null}
          <Button
            variant="default"
            leftSection={<Icon name="pin" size={16} />}
            loading={pin.isPending}
            disabled={backup.last_copy === true}
            title={t("backups.stored.pin_hint")}
            onClick={() => pin.mutate()}
          >
            {t(backup.pinned ? "backups.stored.unpin" : "backups.stored.pin")}
          </Button>
          <Button variant="default" loading={begin.isPending} onClick={() => begin.mutate("verify")}>
            {t("backups.stored.verify")}
          </Button>
          <Button variant="default" loading={begin.isPending} onClick={() => begin.mutate("drill")}>
            {t("backups.drill.now")}
          </Button>
        </div>
      ) : null}
    </div>
  );
}
