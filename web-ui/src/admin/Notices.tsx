// What has to be known on every screen: that another server has taken over, that this one is the standby, that none answers.
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import * as calls from "../api/calls";
import { NETWORK_ERROR, toApiError } from "../api/errors";
import { find } from "../api/node-search";
import { here, MOVED } from "../api/nodes";
import { timeOfDay } from "../i18n/format";
import { useAccess } from "./access";
import { useRead } from "./reading";

const LOOK_MS = 5_000;
const hostOf = (origin: string) => new URL(origin).host;

export function Notices() {
  const { t } = useTranslation();
  const { server } = useAccess();
  const [moved, setMoved] = useState<{ from: string; atMs: number } | null>(null);
  const now = useRead(["server"], calls.server, { everyMs: LOOK_MS });
  useEffect(() => {
    const note = (event: Event) => {
      const from = (event as CustomEvent<string | null>).detail;
      setMoved(from === null ? null : { from, atMs: Date.now() });
    };
    window.addEventListener(MOVED, note);
    return () => window.removeEventListener(MOVED, note);
  }, []);
  const unreachable = now.error && toApiError(now.error).code === NETWORK_ERROR;
  const { role, passes_through } = (now.data ?? server).node;
  // A standby answers whoever reads, so nothing else would lead this page to the active server before somebody acts.
  useEffect(() => {
    if (role !== "active") void find({ forMs: LOOK_MS });
  }, [role]);
  return (
    <div role="status">
      {unreachable ? (
        <div className="hf-note" data-tone="danger">
          {t("console.unreachable")}
        </div>
      ) : role !== "active" ? (
        <div className="hf-note" data-tone="warn">
          {t(passes_through ? "console.passing_through" : "console.standby")}
        </div>
      ) : moved ? (
        <div className="hf-note">
          {t("console.moved", { from: hostOf(moved.from), to: hostOf(here()), time: timeOfDay(moved.atMs) })}
        </div>
      ) : null}
    </div>
  );
}
