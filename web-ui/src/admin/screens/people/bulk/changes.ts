// What a bulk action does. Every change is idempotent, so it can be retried after a lost response.
import * as server from "../../../../api/calls";
import { ApiError, toApiError } from "../../../../api/errors";
import type { Channel, Role, User } from "../../../../api/types";
import { assignDepartment, updateCard } from "../../../../people/calls";
import type { Access } from "../../../access";
import { updateUser } from "../calls";
import { isHigh } from "../roles";
import { attempt, type Outcome, type Run, runAll } from "./run";

/** The server takes this many people per request. */
const DEPARTMENT_BATCH = 1_000;

export const KINDS = ["department", "channel", "role", "enable", "disable"] as const;
export type Kind = (typeof KINDS)[number];

export type Change =
  | { kind: "department"; department: string }
  | { kind: "channel"; channel: Channel }
  | { kind: "role"; role: Role }
  | { kind: "enable" | "disable" };

/** Why an action leaves a selected person out, if it does. */
export function skipReason(kind: Kind, user: User, { me, isOwner }: Access) {
  // "Select all" must not give an integration a channel's history or another role.
  if ((kind === "channel" || kind === "role") && (user.role === "bot" || user.app)) return "integration";
  if (kind === "channel") return null;
  if (user.id === me.user.id) return kind === "department" ? null : "own";
  return isHigh(user.role) && !isOwner ? "owners_only" : null;
}

export async function applyToAll(change: Change, users: readonly User[], run: Run): Promise<Map<User, Outcome>> {
  const singly = (user: User) => applyChange(change, user);
  if (change.kind !== "department") return runAll(users, singly, run);
  // Changed one by one, the first people of a renamed department would leave its channels.
  const outcomes = new Map<User, Outcome>(users.map((user) => [user, { state: "not_tried" }]));
  const failed = new Set<string>();
  for (let at = 0; at < users.length && !run.stop.signal.aborted; at += DEPARTMENT_BATCH) {
    const batch = users.slice(at, at + DEPARTMENT_BATCH);
    const ids = batch.map(({ id }) => id);
    const outcome = await attempt(async () => {
      for (const id of (await assignDepartment(change.department, ids)).failed_user_ids) failed.add(id);
    }, run.stop);
    for (const [index, user] of batch.entries()) {
      outcomes.set(user, failed.has(user.id) ? { state: "unknown" } : outcome);
      run.onProgress(at + index + 1);
    }
  }
  // A request of its own gives the reason for each failure.
  const rest = users.filter(({ id }) => failed.has(id));
  for (const [user, outcome] of await runAll(rest, singly, { ...run, onProgress: () => undefined })) {
    if (outcome.state !== "not_tried") outcomes.set(user, outcome);
  }
  return outcomes;
}

function applyChange(change: Change, user: User): Promise<unknown> {
  switch (change.kind) {
    case "department":
      return updateCard(user.id, { department: change.department, more: [] });
    case "channel":
      return server.putMember(change.channel.id, user.id);
    case "role":
      return setField(user, "role", change.role);
    case "enable":
    case "disable":
      return setField(user, "disabled", change.kind === "disable");
  }
}

/** `selected` may be out of date, so it never decides that there is nothing to do. */
async function setField<Field extends "role" | "disabled">(selected: User, field: Field, value: User[Field]) {
  try {
    if (selected[field] !== value) return await updateUser(selected, { [field]: value });
  } catch (error) {
    if (toApiError(error).code !== "stale_version") throw error;
  }
  const current = await server.user(selected.id);
  if (current[field] === value) return current;
  // The confirmation did not name this person as an administrator.
  if (isHigh(current.role) && !isHigh(selected.role)) throw new ApiError({ code: "stale_version" });
  return updateUser(current, { [field]: value });
}
