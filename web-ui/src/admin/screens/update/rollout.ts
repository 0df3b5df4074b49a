// What the console derives from a cluster's rolling update.
import type { ClusterNode } from "../cluster/calls";
import type { Rollout } from "./types";

/** A rollout that is running, or that ended without the new version. */
export type Unfinished = Rollout & { phase: Exclude<Rollout["phase"], "done" | "accepted"> };

export const isRunning = (rollout: Rollout | null | undefined): rollout is Unfinished =>
  rollout?.phase === "preparing" || rollout?.phase === "updating" || rollout?.phase === "rolling_back";

export const hasStopped = (rollout: Rollout | null | undefined): rollout is Unfinished =>
  rollout?.phase === "rolled_back" || rollout?.phase === "failed";

/** The key of the sentence that says what happens now. */
export function sentenceOf({ phase, node, cancelled }: Unfinished) {
  if (cancelled && (phase === "preparing" || phase === "updating")) return "cancelled";
  return node === null && (phase === "updating" || phase === "rolling_back") ? "waiting" : phase;
}

export function progressOf({ number, version }: Pick<ClusterNode, "number" | "version">, rollout: Rollout) {
  const isBack = rollout.phase === "rolling_back";
  if (rollout.node === number && rollout.phase !== "preparing") return isBack ? "rolling_back" : "updating";
  if (isBack) return version === rollout.to ? "updated" : "previous";
  return rollout.nodes.includes(number) || version === rollout.to ? "updated" : "pending";
}
