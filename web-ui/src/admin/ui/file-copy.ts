// The progress of copying files between the servers of a pair.
import type { components } from "../../api/schema";

export type PairFiles = components["schemas"]["PairFiles"];

interface CopyProgress {
  /** What is on both servers. */
  files: number;
  bytes: number;
  /** By bytes; null while the servers compare and nothing is known to be pending. */
  percent: number | null;
}

/** Null when both servers have every file. */
export function copyProgress(all: PairFiles): CopyProgress | null {
  if (all.pending === 0 && !all.comparing) return null;
  const files = Math.max(0, all.total - all.pending);
  const bytes = Math.max(0, all.total_bytes - all.pending_bytes);
  // A bar is never full while a file is pending, however small that is.
  const percent = all.pending === 0 ? null : Math.min(99, (bytes / Math.max(1, all.total_bytes)) * 100);
  return { files, bytes, percent };
}
