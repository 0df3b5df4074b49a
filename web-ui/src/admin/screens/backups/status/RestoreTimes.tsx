// How long restoring each target's latest backup would take, and what that figure is based on.
import { useTranslation } from "react-i18next";
import { span } from "../../../format";
import type { TargetStatus } from "../calls";

const MINUTE_MS = 60_000;

export function RestoreTimes({ targets }: { targets: readonly TargetStatus[] }) {
  const { t } = useTranslation();
  return targets.map(({ name, restore_estimate: estimate }) => {
    if (!estimate) return null;
    const time =
      estimate.duration_ms < MINUTE_MS
        ? t("backups.restore_time.short")
        : t("backups.restore_time.about", { time: span(estimate.duration_ms) });
    return (
      <div key={name}>
        {targets.length > 1 ? t("backups.restore_time.of_target", { target: name, time }) : time}
        <div className="hf-dim ad-note">
          {t(estimate.measured ? "backups.restore_time.measured" : "backups.restore_time.assumed")}
        </div>
      </div>
    );
  });
}
