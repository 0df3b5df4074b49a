// A page may only connect to the nodes that existed when it was loaded: its Content Security Policy lists them.
import { useEffect } from "react";
import { PROBE_TIMEOUT_MS, STUCK } from "../api/node-probe";
import { clustered } from "../api/position";
import type { ServerInfo } from "../api/types";

/** A page in a cluster that has been hidden for this long checks whether nodes were added. */
const HIDDEN_MS = 120_000;

/** Whether the page's own node serves, and lists a node that is not in `allowed`. */
export async function hasNewNodes(allowed: readonly string[]): Promise<boolean> {
  try {
    const answer = await fetch("/api/v1/server", { signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) });
    const { node, addresses }: ServerInfo = await answer.json();
    return node.role === "active" && addresses.some((address) => !allowed.includes(address));
  } catch {
    return false;
  }
}

/**
 * Reloads the page when it cannot reach the active node, or while it is hidden and its cluster has nodes beyond `allowed`. What is
 * typed in something that matches `busy` is waited for.
 */
export function useFreshPage(busy: string, allowed: readonly string[]): void {
  useEffect(() => {
    const reload = () => {
      if (!document.querySelector(busy)) window.location.reload();
    };
    const check = async () => {
      if (clustered() && (await hasNewNodes(allowed)) && document.hidden) reload();
    };
    let timer: ReturnType<typeof setInterval> | undefined;
    const watch = () => {
      clearInterval(timer);
      if (document.hidden) timer = setInterval(check, HIDDEN_MS);
    };
    watch();
    document.addEventListener("visibilitychange", watch);
    window.addEventListener(STUCK, reload);
    return () => {
      clearInterval(timer);
      document.removeEventListener("visibilitychange", watch);
      window.removeEventListener(STUCK, reload);
    };
  }, [busy, allowed]);
}
