// What the console derives from a cluster's status: the sentence, and each node's role and lag.
import type { TFunction } from "i18next";
import type { ClusterNode, ClusterStatus } from "./calls";

function quorum({ nodes }: ClusterStatus): { reachable: number; needed: number } {
  const voters = nodes.filter((node) => node.voter);
  const reachable = voters.filter(({ trouble }) => trouble !== "unreachable" && trouble !== "rolled_back").length;
  return { reachable, needed: Math.floor(voters.length / 2) + 1 };
}

export function lacksMajority(status: ClusterStatus): boolean {
  const { reachable, needed } = quorum(status);
  return status.condition === "read_only" && reachable < needed;
}

export const canLead = (node: ClusterNode, { leader }: ClusterStatus): boolean =>
  node.voter && node.number !== leader && node.trouble === null && !node.drained;

/** The nodes of each zone together, in the order of their numbers. */
export const byZone = (nodes: readonly ClusterNode[]): ClusterNode[] =>
  [...nodes].sort((a, b) => (a.zone ?? "").localeCompare(b.zone ?? "") || a.number - b.number);

/** The status in one sentence. The server's own `summary` is in English only. */
export function sentence(status: ClusterStatus, t: TFunction): string {
  const voters = status.nodes.filter((node) => node.voter);
  const count = status.tolerated_failures;
  switch (status.condition) {
    case "protected":
      return t("cluster.sentence.protected", { voters: voters.length, count });
    case "exposed": {
      if (voters.length === 1) return t("cluster.sentence.one_voter");
      const risk = status.tolerated_for_writes > 0 ? "no_file_margin" : "no_margin";
      const margin = count === 0 ? t(`cluster.sentence.${risk}`) : t("cluster.sentence.margin", { count });
      return t("cluster.sentence.exposed", { cause: cause(status, t), margin });
    }
    case "read_only": {
      const { reachable, needed } = quorum(status);
      if (status.disks_full) return t("cluster.sentence.disks_full");
      if (reachable >= needed) return t("cluster.sentence.no_leader");
      return t("cluster.sentence.no_majority", { count: reachable, voters: voters.length, needed });
    }
    default:
      return t(`cluster.sentence.${status.condition}`);
  }
}

/** What the sentence does not say. */
export const warnings = (status: ClusterStatus, t: TFunction): string[] => [
  ...(status.majority_zone ? [t("cluster.majority_zone", { zone: status.majority_zone })] : []),
  ...(status.file_copies <= status.tolerated_for_writes ? [t("cluster.few_copies")] : []),
  ...status.broken_links.map(([first, second]) => t("cluster.link_down", { first, second })),
  ...(status.files_lost > 0 ? [t("cluster.files_lost", { count: status.files_lost })] : []),
  ...(status.files_unavailable ? [t("cluster.files_unavailable")] : []),
];

/** Why a cluster with several voters is exposed. A learner's trouble does not count. */
function cause({ nodes, changing, broken_links, files_lost }: ClusterStatus, t: TFunction): string {
  const troubled = nodes.filter((node) => node.voter && node.trouble !== null);
  const [first] = troubled;
  if (!first && broken_links.length > 0) return t("cluster.cause.links");
  if (!first && files_lost > 0) return t("cluster.cause.files_lost");
  if (!first?.trouble) return t(changing ? "cluster.cause.changing" : "cluster.cause.unknown");
  if (troubled.length === 1) return t(`cluster.cause.${first.trouble}`, { number: first.number });
  const numbers = troubled.map((node) => node.number).join(t("common.list_separator"));
  const isOnlyFiles = troubled.every((node) => node.trouble === "files_missing");
  return t(isOnlyFiles ? "cluster.cause.several_files" : "cluster.cause.several", { numbers });
}

export function roleOf(node: ClusterNode, { leader }: ClusterStatus): "leader" | "follower" | "learner" | "replica" {
  if (node.replica) return "replica";
  if (node.number === leader) return "leader";
  return node.voter ? "follower" : "learner";
}

/** Whether the node has reported since the answering node started. Until then its figures are zeros. */
export const hasReported = (node: ClusterNode): boolean => node.this || node.heard_ms_ago !== null;

/** How many records a node has yet to apply, compared with the most advanced node; null if it has not reported. */
export function lagOf(node: ClusterNode, { nodes }: ClusterStatus): number | null {
  if (!hasReported(node)) return null;
  return Math.max(...nodes.map((other) => other.applied_index)) - node.applied_index;
}
