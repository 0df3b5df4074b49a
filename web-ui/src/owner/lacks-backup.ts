import type { components } from "../api/schema";

type Target = Pick<components["schemas"]["BackupTargetStatus"], "backups" | "enabled" | "error" | "looked_ms">;

/** A target that the server has not read, or cannot, may hold backups: of a failing one, only the failure is certain. */
export function lacksBackup(targets: readonly Target[]): "none" | "failing" | false {
  if (targets.some(({ backups }) => backups > 0)) return false;
  const enabled = targets.filter((target) => target.enabled);
  if (enabled.some(({ error }) => error)) return "failing";
  return enabled.every(({ looked_ms }) => looked_ms) && "none";
}
