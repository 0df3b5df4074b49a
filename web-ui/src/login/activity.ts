// With an idle time-out, tells the server that the user is at the page. Reading alone would not keep the session.
import { http, unwrap } from "../api/client";

const REPORT_PAUSE_MS = 30_000;
const INPUTS = ["keydown", "pointerdown", "wheel"];

/** Returns the function that stops it. */
export function reportActivity(): () => void {
  let reportedMs = 0;
  const report = ({ isTrusted }: Event) => {
    if (!isTrusted || Math.abs(Date.now() - reportedMs) < REPORT_PAUSE_MS) return;
    reportedMs = Date.now();
    unwrap(http.POST("/api/v1/me/activity")).catch(() => undefined);
  };
  for (const name of INPUTS) window.addEventListener(name, report, { capture: true, passive: true });
  return () => {
    for (const name of INPUTS) window.removeEventListener(name, report, { capture: true });
  };
}
