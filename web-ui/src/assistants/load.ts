// Loads the rest of this folder once AI or a help desk is set up, or a screen needs it.
import { useEffect } from "react";
import { http, unwrap } from "../api/client";
import type { LiveEvent } from "../realtime/events";
import { later } from "../ui/later";
import { overview } from "./overview";

/** No event reports changes of the overview. Older than this, it is fetched again when the user returns to the page. */
const OVERVIEW_AGE_MS = 10 * 60_000;

const [importPart, usePart, heldPart] = later(() => import("./index"));
let latestRequest = { startedMs: 0 };

/** Never fails: without the part, the chat works as if nothing were set up. */
export const loadAssistants = () => importPart().catch(() => null);

/** The part, if it has been loaded. `isNeeded` loads it. */
export const useAssistants = (isNeeded = false) => usePart(isNeeded);

export async function refreshOverview(): Promise<void> {
  const request = { startedMs: Date.now() };
  latestRequest = request;
  const next = await unwrap(http.GET("/api/v1/ai")).catch(() => null);
  if (!next || request !== latestRequest) return;
  overview.put(next);
  if (next.enabled || next.desks.length > 0) await loadAssistants();
}

/** An admin may be returning from the console, and expects to see the changes at once. */
export function useFreshOverview(isAdmin: boolean): void {
  useEffect(() => {
    const refresh = () => {
      if (!document.hidden && (isAdmin || Date.now() - latestRequest.startedMs > OVERVIEW_AGE_MS))
        void refreshOverview();
    };
    document.addEventListener("visibilitychange", refresh);
    return () => document.removeEventListener("visibilitychange", refresh);
  }, [isAdmin]);
}

/** Whether there may be answers or cases to keep current. */
export const hasAssistants = (): boolean => overview.get()?.enabled !== false || Boolean(overview.get()?.desks.length);

/** After a connection, because passing events are not replayed. */
export async function refreshAssistants(): Promise<void> {
  await refreshOverview();
  heldPart()?.refresh();
}

export function notifyAssistants(event: LiveEvent): void {
  const loaded = heldPart();
  if (loaded) loaded.handleEvent(event);
  else if (event.event === "answer.part" || event.event === "case.updated")
    void loadAssistants().then((now) => now && refreshAssistants());
}

/** At sign-out, and before a move to another site. */
export function resetAssistants(): void {
  latestRequest = { startedMs: 0 };
  overview.put(null);
  heldPart()?.reset();
}
