// What files ask of the server. A part of an upload goes by XMLHttpRequest: it is the only way to learn how much has been sent.
import { type Part, uploadMetadata } from "../../../sdk/typescript/src/transfer";
import { http, sessionHeaders, unwrap } from "../api/client";
import { ApiError, NETWORK_ERROR, problemToError } from "../api/errors";
import { departure, here } from "../api/nodes";
import { getToken } from "../api/session";
import type { MessageFile } from "../api/types";
import type { Place } from "../store/place";

export type { Part };

const V1 = "/api/v1";
/** A connection on which nothing moves for so long is given up: the next one goes on where it stood. */
const SILENT_MS = 30_000;
/** After the last byte the server makes the part durable. */
const DURABLE_MS = 120_000;

export const rules = () => unwrap(http.GET(`${V1}/settings/files`));

/** Begins an upload and gives its id. */
export async function begin({ name, size }: File): Promise<string> {
  const header = { "Upload-Length": size, "Upload-Metadata": uploadMetadata(name) };
  return (await unwrap(http.POST(`${V1}/files/uploads`, { params: { header } }))).id;
}

const one = (id: string) => ({ params: { path: { upload_id: id } } });
/** How many bytes have arrived. */
export const received = async (id: string) =>
  (await unwrap(http.GET(`${V1}/files/uploads/{upload_id}`, one(id)))).received;
export const giveUp = (id: string) => unwrap(http.DELETE(`${V1}/files/uploads/{upload_id}`, one(id)));

/** Sends the next part of an upload to the node in use. Throws ApiError. */
export function append({ id, at, body, signal, onSent }: Part): Promise<void> {
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest();
    const ends = [signal, departure()];
    const stop = () => request.abort();
    let silence = setTimeout(stop, SILENT_MS);
    const wait = (ms: number) => {
      clearTimeout(silence);
      silence = setTimeout(stop, ms);
    };
    request.open("PATCH", `${here()}${V1}/files/uploads/${encodeURIComponent(id)}`);
    request.setRequestHeader("authorization", `Bearer ${getToken()}`);
    request.setRequestHeader("content-type", "application/offset+octet-stream");
    request.setRequestHeader("upload-offset", String(at));
    request.setRequestHeader("tus-resumable", "1.0.0");
    for (const [name, value] of Object.entries(sessionHeaders())) request.setRequestHeader(name, value);
    request.upload.onprogress = ({ loaded }) => {
      wait(SILENT_MS);
      onSent(loaded);
    };
    request.upload.onload = () => wait(DURABLE_MS);
    request.onloadend = () => {
      clearTimeout(silence);
      for (const end of ends) end.removeEventListener("abort", stop);
      if (request.status >= 200 && request.status < 300) return resolve();
      reject(request.status === 0 ? new ApiError({ code: NETWORK_ERROR }) : refusal(request));
    };
    for (const end of ends) end.addEventListener("abort", stop);
    if (ends.some((end) => end.aborted)) reject(new ApiError({ code: NETWORK_ERROR }));
    else request.send(body);
  });
}

function refusal(request: XMLHttpRequest): ApiError {
  const retry = request.getResponseHeader("retry-after");
  const headers = new Headers(retry ? { "retry-after": retry } : {});
  try {
    return problemToError(request.status, JSON.parse(request.responseText), headers);
  } catch {
    return problemToError(request.status, null, headers);
  }
}

/** Looks whether a file can be had now, before the browser leaves for it. Throws ApiError. */
export async function look(place: Place, file: MessageFile): Promise<void> {
  // There is no first byte of nothing.
  if (file.bytes === 0) return;
  const path = { channel_id: place.channel_id, seq: place.seq, file_id: file.id };
  // The document does not name this header of HTTP itself.
  const params = { path, header: { Range: "bytes=0-0" } as never };
  await unwrap(http.GET(`${V1}/channels/{channel_id}/messages/{seq}/files/{file_id}`, { params }));
}

/** The read-only view of a text, document or spreadsheet. */
export function preview({ channel_id, seq }: Place, file: MessageFile) {
  const params = { path: { channel_id, seq, file_id: file.id } };
  return unwrap(http.GET(`${V1}/channels/{channel_id}/messages/{seq}/files/{file_id}/preview`, { params }));
}

export interface Wanted {
  /** To be saved, not shown. */
  download?: boolean;
  /** A picture of which the longest side has so many points. */
  preview?: 360 | 1600;
  /** The top of a long image. */
  top?: boolean;
}

/** The path and query of a file. `access/` makes an address of it. */
export function targetOf(place: Place, file: MessageFile, wanted: Wanted = {}): string {
  const { download, preview, top } = wanted;
  const query = new URLSearchParams({
    ...(download ? { download: "true" } : {}),
    ...(preview ? { preview: String(preview) } : {}),
    ...(top ? { top: "true" } : {}),
  });
  const path = `${V1}/channels/${place.channel_id}/messages/${place.seq}/files/${file.id}`;
  return String(query) ? `${path}?${query}` : path;
}
