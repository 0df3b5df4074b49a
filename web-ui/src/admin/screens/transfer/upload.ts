// Uploads an archive in parts whose size follows the speed of the connection.
import { ApiError, toApiError } from "../../../api/errors";
import * as calls from "./calls";

const PART_BYTES_MIN = 16 << 10;
const PART_BYTES_FIRST = 128 << 10;
/** Far below the server's limit of 60 s for a request. */
const PART_TARGET_MS = 5_000;
const PART_TIMEOUT_MS = 45_000;
const RETRY_MS = 2_000;
/** The time left is estimated from this many recent parts. */
const SAMPLES_MAX = 50;

export interface UploadProgress {
  received: number;
  secondsLeft: number | null;
  isRetrying: boolean;
}

/** A proxy may refuse a large part (413). A full disk (507) and an internal error need the admin. */
function isTemporary(error: ApiError, partBytes: number): boolean {
  if (error.status === 413) return partBytes > PART_BYTES_MIN;
  if (error.status === 507 || error.status === 500) return false;
  return error.retryable || ["request_timeout", "import_wrong_offset", "import_upload_missing"].includes(error.code);
}

async function sendPart(file: File, upload: calls.Upload, partBytes: number, signal: AbortSignal) {
  const part = file.slice(upload.received, upload.received + partBytes);
  const body = await part.arrayBuffer().catch(() => {
    throw new ApiError({ code: "import_file_unreadable" });
  });
  const request = new AbortController();
  const abort = () => request.abort();
  const timer = setTimeout(abort, PART_TIMEOUT_MS);
  signal.addEventListener("abort", abort);
  try {
    return await calls.appendPart(upload, body, request.signal);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", abort);
  }
}

/** Where to continue. After a failover the upload starts again, but it never replaces another admin's archive. */
async function findUpload(file: File, id: string): Promise<calls.Upload> {
  const { upload } = await calls.importStatus();
  if (upload && upload.id !== id) throw new ApiError({ code: "import_upload_replaced" });
  return upload ?? calls.beginUpload(file);
}

/** Returns the upload once it is complete or `signal` has paused it. Throws ApiError. */
export async function uploadArchive(file: File, signal: AbortSignal, report: (progress: UploadProgress) => void) {
  let upload = await calls.beginUpload(file);
  let partBytesMax = upload.part_bytes_max;
  let partBytes = Math.min(PART_BYTES_FIRST, partBytesMax);
  let samples: { ms: number; received: number }[] = [];
  let isRetrying = false;
  while (upload.received < upload.bytes && !signal.aborted) {
    const now = { ms: Date.now(), received: upload.received };
    const first = samples[0] ?? now;
    const bytesPerMs = (now.received - first.received) / Math.max(1, now.ms - first.ms);
    const secondsLeft = bytesPerMs > 0 ? (upload.bytes - now.received) / bytesPerMs / 1_000 : null;
    report({ received: now.received, secondsLeft, isRetrying });
    try {
      if (isRetrying) {
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
        upload = await findUpload(file, upload.id);
        isRetrying = false;
        continue;
      }
      upload = await sendPart(file, upload, partBytes, signal);
      samples = [...samples.slice(1 - SAMPLES_MAX), now];
      partBytes *= Math.min(2, PART_TARGET_MS / Math.max(1, Date.now() - now.ms));
    } catch (cause) {
      const error = toApiError(cause);
      if (!isTemporary(error, partBytes)) throw error;
      partBytes /= 2;
      if (error.status === 413) partBytesMax = partBytes;
      samples = [];
      isRetrying = true;
    }
    partBytes = Math.max(PART_BYTES_MIN, Math.floor(Math.min(partBytes, partBytesMax)));
  }
  return upload;
}
