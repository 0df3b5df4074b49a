// Files: fetched from the server by whoever is signed in, and given to the browser to save.
import { sessionHeaders } from "../api/client";
import { networkError, problemToError } from "../api/errors";
import { here } from "../api/nodes";
import { getToken } from "../api/session";

/** The answer that holds a file. Throws ApiError when there is none, and the cause itself when `signal` ended it. */
export async function fetchFile(
  path: string,
  signal: AbortSignal | null = null,
  init: RequestInit = {},
): Promise<Response> {
  const headers = { authorization: `Bearer ${getToken() ?? ""}`, ...sessionHeaders() };
  const answer = await fetch(here() + path, { ...init, headers, signal }).catch((cause) => {
    throw signal?.aborted ? cause : networkError(cause);
  });
  if (answer.ok) return answer;
  throw problemToError(answer.status, await answer.json().catch(() => undefined), answer.headers);
}

/** A whole file. Throws ApiError when there is none, or when the download breaks off. */
export async function fetchBlob(path: string): Promise<Blob> {
  return (await fetchFile(path)).blob().catch((cause) => {
    throw networkError(cause);
  });
}

/** Long enough for every browser to have begun with it. */
const KEPT_MS = 60_000;

/** Gives the browser something to save as a file. */
export function saveFile(name: string, content: Blob): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(content);
  link.download = name;
  document.body.append(link);
  link.click();
  link.remove();
  setTimeout(() => URL.revokeObjectURL(link.href), KEPT_MS);
}
