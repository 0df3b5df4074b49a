// The running upload. It continues while other pages of the console are open, and ends in a dry run.
import { pin } from "../../../api/nodes";
import { shared } from "../../../ui/shared";
import { startImport } from "./calls";
import { type UploadProgress, uploadArchive } from "./upload";

export const runningUpload = shared<(UploadProgress & { file: File; pause: () => void }) | null>(null);
export const uploadError = shared<unknown>(null);

export async function startUpload(file: File, source: string, refresh: () => Promise<unknown>): Promise<void> {
  const control = new AbortController();
  const report = (progress: UploadProgress) => runningUpload.put({ ...progress, file, pause: () => control.abort() });
  const unpin = pin();
  uploadError.put(null);
  report({ received: 0, secondsLeft: null, isRetrying: false });
  try {
    const { id } = await uploadArchive(file, control.signal, report);
    if (!control.signal.aborted) await startImport({ upload: id, dry_run: true, source });
  } catch (cause) {
    uploadError.put(cause);
  }
  unpin();
  await refresh();
  runningUpload.put(null);
}
