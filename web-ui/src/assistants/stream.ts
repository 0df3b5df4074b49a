// Reads a streamed response with one JSON object per line, and asks again if a failover breaks it.
import { GO_ELSEWHERE } from "../../../sdk/typescript/src/errors";
import { me } from "../api/calls";
import { sessionHeaders } from "../api/client";
import { ApiError, NETWORK_ERROR, networkError, problemToError } from "../api/errors";
import { backoffMs, departure, here } from "../api/nodes";
import type { paths } from "../api/schema";
import { getToken } from "../api/session";
import type { AiLine } from "./calls";

const RETRIES_MAX = 3;

type JsonPath = "/api/v1/ai/summary" | "/api/v1/ai/translation";
export type StreamRequest =
  | {
      [Path in JsonPath]: {
        path: Path;
        messageId?: string;
        body: paths[Path]["post"]["requestBody"]["content"]["application/json"];
      };
    }[JsonPath]
  | { path: `/api/v1/cases/${string}/suggestion`; messageId?: undefined; body?: undefined };

/** `text` is the whole text so far. */
type OnLine = (line: AiLine) => void;

/** Resolves after the last line. Throws ApiError, also when aborted. */
export async function streamLines(request: StreamRequest, signal: AbortSignal, onLine: OnLine): Promise<void> {
  for (let retries = 0; ; retries += 1) {
    try {
      return await streamOnce(request, signal, onLine);
    } catch (cause) {
      const error = cause instanceof ApiError ? cause : networkError(cause);
      const isNodeLost = error.code === NETWORK_ERROR || GO_ELSEWHERE.has(error.code);
      if (signal.aborted || !isNodeLost || retries === RETRIES_MAX) throw error;
      await new Promise((resolve) => setTimeout(resolve, backoffMs(retries, Math.random)));
      // An ordinary request waits until a node serves again, and makes it the current one.
      await me().catch(() => undefined);
      if (signal.aborted) throw error;
    }
  }
}

async function streamOnce(
  { path, messageId, body }: StreamRequest,
  signal: AbortSignal,
  onLine: OnLine,
): Promise<void> {
  const request = new AbortController();
  const abort = () => request.abort();
  const causes = [signal, departure()];
  for (const cause of causes) cause.addEventListener("abort", abort);
  try {
    const response = await fetch(here() + path + (messageId ? `?message_id=${messageId}` : ""), {
      method: "POST",
      headers: { ...sessionHeaders(), authorization: `Bearer ${getToken()}`, "content-type": "application/json" },
      body: body ? JSON.stringify(body) : null,
      signal: request.signal,
    });
    if (!response.ok || !response.body)
      throw problemToError(response.status, await response.json().catch(() => null), response.headers);
    await readLines(response.body, onLine);
  } finally {
    for (const cause of causes) cause.removeEventListener("abort", abort);
  }
}

async function readLines(body: ReadableStream<Uint8Array>, onLine: OnLine): Promise<void> {
  const reader = body.getReader();
  const decoder = new TextDecoder();
  let [unfinished, text] = ["", ""];
  for (;;) {
    const { done, value } = await reader.read();
    if (done) throw new ApiError({ code: NETWORK_ERROR });
    const lines = (unfinished + decoder.decode(value, { stream: true })).split("\n");
    unfinished = lines.pop() ?? "";
    for (const json of lines.filter(Boolean)) {
      const line = JSON.parse(json) as AiLine;
      text = text.slice(0, line.offset) + line.text;
      onLine({ ...line, offset: 0, text });
      if (line.state === "ended") return;
    }
  }
}
