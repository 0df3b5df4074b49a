// Which stored files are selected for removal.
import type { StoredFile } from "./calls";

type Listed = Pick<StoredFile, "id" | "bytes" | "uses">;

/** Only listed files count: one that has left the list since it was selected must not be removed unseen. */
export function selectionOf(listed: readonly Listed[], picked: ReadonlySet<string>) {
  const files = listed.filter(({ id }) => picked.has(id));
  return {
    ids: files.map(({ id }) => id),
    bytes: files.reduce((sum, file) => sum + file.bytes, 0),
    uses: files.reduce((sum, file) => sum + file.uses, 0),
  };
}

export function toggled(picked: ReadonlySet<string>, id: string): Set<string> {
  const next = new Set(picked);
  if (!next.delete(id)) next.add(id);
  return next;
}
