// Talks to one server of a pair by its address, whatever its part is: for what each of them has of its own.

import { ApiError, NETWORK_ERROR, problemToError } from "../api/errors";
import { noteRefusal } from "../api/second-person";
import { getToken } from "../api/session";
import { siteHeaders } from "../api/site";

const V1 = "/api/v1";

interface Asked {
  method?: "GET" | "POST" | "DELETE";
  body?: unknown;
  /** Who does not answer for so long is given up. */
  waitMs: number;
}

/** `node` is an origin, `path` what follows `/api/v1`. */
export async function askNode<T>(node: string, path: string, { method = "GET", body, waitMs }: Asked): Promise<T> {
  const headers = new Headers({ authorization: `Bearer ${getToken()}`, ...siteHeaders() });
  const init: RequestInit = { method, headers, signal: AbortSignal.timeout(waitMs) };
  if (body !== undefined) {
    headers.set("content-type", "application/json");
    init.body = JSON.stringify(body);
  }
  let response: Response;
  try {
    response = await fetch(`${node}${V1}${path}`, init);
  } catch {
    throw new ApiError({ code: NETWORK_ERROR });
  }
  const answer = await response.json().catch(() => undefined);
  if (response.ok && answer !== undefined) return answer as T;
  noteRefusal(answer, { method, path, body });
  throw problemToError(response.status, answer, response.headers);
}

/** Sends a file as it is, and tells how much of it has arrived, 0 to 1. */
export function sendFile<T>(
  node: string,
  path: string,
  { file, signal, onPart }: { file: Blob; signal: AbortSignal; onPart: (part: number) => void },
): Promise<T> {
  return new Promise((resolve, reject) => {
    // `fetch` does not tell how far it is.
    const request = new XMLHttpRequest();
    request.open("PUT", `${node}${V1}${path}`);
    request.setRequestHeader("authorization", `Bearer ${getToken()}`);
    request.setRequestHeader("content-type", "application/octet-stream");
    for (const [name, value] of Object.entries(siteHeaders())) request.setRequestHeader(name, value);
    request.responseType = "json";
    request.upload.onprogress = ({ loaded, total }) => onPart(total > 0 ? loaded / total : 0);
    request.onload = () => {
      if (request.status >= 200 && request.status < 300 && request.response) resolve(request.response as T);
      else {
        const headers = new Headers({ "x-request-id": request.getResponseHeader("x-request-id") ?? "" });
        reject(problemToError(request.status, request.response, headers));
      }
    };
    request.onerror = () => reject(new ApiError({ code: NETWORK_ERROR }));
    request.onabort = () => reject(signal.reason);
    signal.addEventListener("abort", () => request.abort(), { once: true });
    request.send(file);
  });
}
