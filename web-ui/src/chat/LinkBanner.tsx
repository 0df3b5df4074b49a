// The state of the event stream, and only of it: other calls that succeed or fail never change this banner.
import { UnstyledButton } from "@mantine/core";
import { useQueryClient } from "@tanstack/react-query";
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { useLive, useStore } from "../store/live";
import { useSecondsLeft } from "../ui/feedback";
import { Icon } from "../ui/icons";
import { announceReconnection } from "../ui/reconnection";

const RECONNECTED_SHOWN_MS = 3_000;
/** Short pauses only flicker: below this the number of seconds is not worth showing. */
const COUNTDOWN_FROM_SECONDS = 3;

export function LinkBanner() {
  const { t } = useTranslation();
  const store = useStore();
  const link = useLive((state) => state.link);
  const left = useSecondsLeft(link.retryAtMs);
  const [phase, setPhase] = useState<"fine" | "lost" | "back">("fine");
  useEffect(() => {
    if (link.status === "waiting" || (link.status === "connecting" && link.everOnline)) setPhase("lost");
    if (link.status === "online") setPhase((held) => (held === "lost" ? "back" : held));
  }, [link]);
  useEffect(() => {
    if (phase !== "back") return;
    const timer = setTimeout(() => setPhase("fine"), RECONNECTED_SHOWN_MS);
    return () => clearTimeout(timer);
  }, [phase]);
  useRecovery(phase === "back");
  return (
    <div role="status" className="ch-banner" data-phase={phase}>
      {phase === "lost" ? (
        <>
          <Icon name="alert" size={16} />
          <span>
            {link.status === "waiting" && left >= COUNTDOWN_FROM_SECONDS
              ? t("link.retry_in", { count: left })
              : t("link.reconnecting")}
          </span>
          {link.status === "waiting" ? (
            <UnstyledButton className="ch-banner-button" onClick={() => store.reconnectNow()}>
              {t("link.retry_now")}
            </UnstyledButton>
          ) : null}
        </>
      ) : null}
      {phase === "back" ? (
        <>
          <Icon name="check" size={16} />
          <span>{t("link.reconnected")}</span>
        </>
      ) : null}
    </div>
  );
}

/** When the stream or the device's network is back, failed reads are repeated and notes about the lost connection go away. */
function useRecovery(isBack: boolean): void {
  const queries = useQueryClient();
  useEffect(() => {
    const recover = () => {
      announceReconnection();
      void queries.refetchQueries({ type: "active", predicate: (query) => query.state.status === "error" });
    };
    if (isBack) recover();
    window.addEventListener("online", recover);
    return () => window.removeEventListener("online", recover);
  }, [queries, isBack]);
}
