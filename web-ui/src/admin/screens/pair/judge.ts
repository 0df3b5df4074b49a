// What a pair's many figures come to: one condition, which has its sentence and what to do in `pairing.condition`.
import type { Tone } from "../../ui/State";
import type { Member, PairStatus } from "./calls";

export const CONDITIONS = {
  /** There is no second server. */
  alone: "off",
  /** The disk of the node that was asked does not answer. */
  disk: "bad",
  /** Its state is another one than the active's. */
  differs: "bad",
  /** It was taken out of the pair. */
  removed: "bad",
  /** The others have made a pair without it. */
  strangers: "bad",
  /** Nobody is active. */
  vacant: "bad",
  /** The active one is silent, and this one has not taken over. */
  silent: "bad",
  /** The active one hears nobody. */
  isolated: "bad",
  switching: "work",
  protected: "good",
  /** Both have everything, but nobody would take over by itself. */
  unready: "warn",
  /** Both are in sync, but neither has some files. */
  files_lost: "bad",
  /** The standby is there and gets what it lacks. */
  filling: "work",
  /** Both have all messages, and not yet all files. */
  copying_files: "work",
  /** What only one of them had is being merged. */
  merging: "work",
  /** One of them runs on two machines. */
  cloned: "bad",
  /** The standby is gone or takes nothing. */
  exposed: "warn",
} as const satisfies Record<string, Tone>;
export type Condition = keyof typeof CONDITIONS;

/** A member that was heard within this time is there; heartbeats come four times a second. */
const HEARD_MS = 3_000;

export const isHeard = (member: Member): boolean =>
  member.this || (member.heard_ms_ago != null && member.heard_ms_ago <= HEARD_MS);

export const own = (status: PairStatus) => status.members.find((member) => member.this);
export const witness = (status: PairStatus) => status.members.find((member) => member.kind === "witness");
/** The other server with data, seen from the one that was asked. */
export const other = (status: PairStatus) => status.members.find((member) => member.kind === "data" && !member.this);
export const active = (status: PairStatus) => status.members.find((member) => member.number === status.active);
export const standby = (status: PairStatus) =>
  status.active == null
    ? undefined
    : status.members.find((member) => member.kind === "data" && member.number !== status.active);

/** What the summary says when only files are left to copy. */
export const COPYING_FILES = "all messages but not yet all files";
/** What it says during a merge, and of a clone. */
export const MERGING = "only one node has are not merged yet";
export const CLONED = "two machines run as the same node";

export function judge(status: PairStatus): Condition {
  const second = other(status);
  if (!status.paired) return "alone";
  if (!status.disk_answers) return "disk";
  if (status.state_differs) return "differs";
  if (!own(status) || status.summary.startsWith("this node was removed")) return "removed";
  if (status.active == null) return status.summary.includes("a machine of another pair") ? "strangers" : "vacant";
  if (!second) return "alone";
  if (status.role !== "active" && !isHeard(second)) return "silent";
  if (status.isolated) return "isolated";
  if (status.switchover) return "switching";
  if (status.protected && status.files.lost > 0) return "files_lost";
  if (status.protected) return status.automatic_failover ? "protected" : "unready";
  if (!isHeard(second) || !status.peer_takes_records) return "exposed";
  if (status.summary.includes(CLONED)) return "cloned";
  if (status.summary.includes(MERGING)) return "merging";
  return status.summary.includes(COPYING_FILES) ? "copying_files" : "filling";
}

/** In these the active server can be asked for something. */
export const WORKS: ReadonlySet<Condition> = new Set([
  "switching",
  "protected",
  "unready",
  "files_lost",
  "filling",
  "copying_files",
  "merging",
  "cloned",
  "exposed",
]);

/** In these a person may have to make a server active by force. */
export const NEEDS_FORCE: ReadonlySet<Condition> = new Set(["vacant", "silent", "isolated"]);

/** A clock that differs by more gives messages the wrong time. */
const CLOCK_MS = 30_000;

export const wrongClock = (status: PairStatus) =>
  status.members.find((member) => Math.abs(member.clock_ahead_ms ?? 0) > CLOCK_MS);

/** How much of the log the standby has, 0 to 1; null when the active does not know yet, as while it fetches a complete copy. */
export function filled(status: PairStatus): number | null {
  if (status.role !== "active" || status.standby_index === 0 || status.committed_index === 0) return null;
  return Math.min(1, status.standby_index / status.committed_index);
}

/** How many files only the other server has, by the detail of a `pair_last_copy` refusal. */
export const lastCopies = (detail: string, status: PairStatus): number =>
  Number(/(\d+) files \(/.exec(detail)?.[1] ?? status.files.missing_here);
