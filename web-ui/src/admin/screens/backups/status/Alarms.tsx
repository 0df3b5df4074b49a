// What is wrong with the backups: each with what follows, what to do, and the way there.
import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { useErrorText } from "../../../../ui/error-text";
import { Said } from "../../../../ui/Refused";
import { useAccess } from "../../../access";
import { type Params, useAddress, useGoTo } from "../../../address";
import type { Alarm } from "../calls";
import { useJobs, useStatus } from "../data";
import { AcceptVanished, ConfirmReplacement } from "../histories/decisions";
import { lossOf, recordsText } from "../histories/labels";

/** Where each alarm is dealt with, and the name of the button that leads there. */
const WAYS: Record<
  string,
  { button: "now" | "target" | "stored" | "key" | "schedule" | "drill" | "histories" | "test_key"; to: Params }
> = {
  backup_last_copy: { button: "histories", to: { tab: "stored" } },
  backup_other_history: { button: "histories", to: { tab: "stored" } },
  repository_foreign: { button: "target", to: { tab: "targets" } },
  drill_failed: { button: "drill", to: { tab: "drills" } },
  backup_key_untested: { button: "test_key", to: { tab: "drills", do: "key" } },
  backup_too_old: { button: "now", to: { do: "backup" } },
  backup_failing: { button: "now", to: { do: "backup" } },
  backup_damaged: { button: "now", to: { do: "backup" } },
  target_unreachable: { button: "target", to: { tab: "targets" } },
  retention_list_unapplied: { button: "target", to: { tab: "targets" } },
  backup_small: { button: "stored", to: { tab: "stored" } },
  backup_key_missing: { button: "key", to: { tab: "encryption" } },
  backup_schedule_unreadable: { button: "schedule", to: { tab: "schedule" } },
  drill_key_missing: { button: "drill", to: { tab: "drills" } },
  drill_too_old: { button: "drill", to: { tab: "drills" } },
};

export function Alarms({ alarms }: { alarms: readonly Alarm[] }) {
  if (alarms.length === 0) return null;
  return (
    <ul className="bk-alarms">
      {alarms.map((alarm) => (
        <li key={`${alarm.code} ${alarm.target ?? ""} ${lossOf(alarm)?.id ?? ""} ${lossOf(alarm)?.records ?? ""}`}>
          <OneAlarm alarm={alarm} />
        </li>
      ))}
    </ul>
  );
}

function OneAlarm({ alarm }: { alarm: Alarm }) {
  const { t, i18n } = useTranslation();
  const { canChange } = useAccess();
  const { change } = useAddress();
  const goTo = useGoTo();
  const cause = useCause(alarm);
  const target = alarm.target ?? "";
  const known = i18n.exists(`backups.alarm.${alarm.code}.what`);
  const way = WAYS[alarm.code];
  /** The cause of a silent target says what to do itself. */
  const isSaid = alarm.code === "target_unreachable" && cause !== null;
  return (
    <div className="hf-note" data-tone="danger">
      <strong>
        {known ? t(`backups.alarm.${alarm.code}.what` as "backups.alarm.log_trimmed.what", { target }) : alarm.text}
      </strong>
      {cause ? <div>{cause}</div> : null}
      {isSaid ? null : (
        <div>
          {known ? t(`backups.alarm.${alarm.code}.do` as "backups.alarm.log_trimmed.do", { target }) : alarm.action}
        </div>
      )}
      {known ? <Said text={alarm.text} /> : null}
      {alarm.code === "backup_files_missing" ? (
        <Button variant="default" size="compact-sm" mt={8} onClick={() => goTo("files")}>
          {t("backups.alarm_way.files")}
        </Button>
      ) : null}
      {alarm.code === "backups_vanished" ? <AcceptVanished target={target} /> : null}
      {alarm.code === "restore_unconfirmed" ? <ConfirmReplacement /> : null}
      {way && canChange ? (
        <Button
          variant="default"
          size="compact-sm"
          mt={8}
          onClick={() => change({ ...way.to, ...(target ? { target } : {}) }, { back: true })}
        >
          {t(`backups.alarm_way.${way.button}`)}
        </Button>
      ) : null}
    </div>
  );
}

/** Why, where a code of the target or of its last job says so. */
function useCause(alarm: Alarm): string | null {
  const { code, target } = alarm;
  const { t } = useTranslation();
  const errorText = useErrorText();
  const { jobs } = useJobs();
  const status = useStatus().data;
  const loss = lossOf(alarm);
  if (loss) return t("backups.histories.loss", { id: loss.id, records: recordsText(t, loss.records) });
  if (code === "target_unreachable") {
    const error = status?.targets.find(({ name }) => name === target)?.error;
    return error && error.code !== "target_unreachable" ? errorText(error) : null;
  }
  if (code !== "backup_failing") return null;
  const failed = jobs.find((job) => job.target === target && job.work.kind === "backup" && job.state === "failed");
  return failed?.outcome?.code ? errorText({ code: failed.outcome.code }) : null;
}
