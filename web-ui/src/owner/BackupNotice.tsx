// Tells an owner that the server has no backup, until it has one. It can be put off for a week.
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { http, unwrap } from "../api/client";
import { serverInfo } from "../api/server-info";
import { sessionData } from "../session/data";
import { useLive } from "../store/live";
import { Icon } from "../ui/icons";
import { joinedChannel } from "../voice-calls/load";
import { lacksBackup } from "./lacks-backup";

const PAUSE_DAYS = 7;
const CHECK_MS = 600_000;

export function BackupNotice() {
  const { t } = useTranslation();
  const key = useLive((state) => `holdfast.backup.${state.me.id}.paused`);
  const [pausedUntilMs, setPausedUntil] = useState(() => Number(sessionData.get(key)));
  const isInCall = joinedChannel.use() !== null;
  const enabled = Date.now() > pausedUntilMs && !serverInfo.get()?.rehearsal;
  const { data } = useQuery({
    queryKey: ["lacks-backup"],
    queryFn: async () => lacksBackup((await unwrap(http.GET("/api/v1/admin/backups"))).targets),
    enabled,
    staleTime: (query) => (query.state.data ? 0 : CHECK_MS),
  });
  if (!enabled || !data) return null;
  const pause = () => {
    const untilMs = Date.now() + PAUSE_DAYS * 86_400_000;
    sessionData.set(key, String(untilMs));
    setPausedUntil(untilMs);
  };
  const pauseLabel = t("owner.pause", { days: PAUSE_DAYS });
  return (
    <div className="ow-notice" role="note">
      <Icon name="alert" size={17} />
      <p>
        {t(data === "failing" ? "owner.failing" : "owner.no_backup")}
        <a href="/admin/backups" target={isInCall ? "_blank" : undefined}>
          {t(data === "failing" ? "owner.check" : "owner.set_up")}
        </a>
      </p>
      <button type="button" aria-label={pauseLabel} title={pauseLabel} onClick={pause}>
        <Icon name="close" size={14} />
      </button>
    </div>
  );
}
