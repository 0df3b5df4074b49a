// The requests of history imports.
import { http, unwrap } from "../../../api/client";
import { networkError } from "../../../api/errors";
import type { components } from "../../../api/schema";
import { fetchBlob, fetchFile } from "../../../ui/files";

type Schemas = components["schemas"];
export type ImportStatus = Schemas["HistoryImportStatus"];
export type ImportJob = Schemas["HistoryImportJob"];
export type ImportOptions = Partial<Schemas["HistoryImportOptions"]>;
export type ImportReport = Schemas["HistoryImportReport"];
export type Upload = Schemas["HistoryUpload"];
export type Findings = Schemas["HistoryLedger"]["losses"];
export type AccountMatch = Schemas["AccountMatch"];
export type ChannelMatch = Schemas["ChannelMatch"];
export type Decision = Schemas["MatchDecision"];

const IMPORT = "/api/v1/admin/import";
export const IMPORT_KEY = ["history-import"];

export const importStatus = () => unwrap(http.GET(IMPORT));
export const startImport = (options: ImportOptions) =>
  unwrap(http.POST(`${IMPORT}/job`, { body: options as Schemas["HistoryImportOptions"] }));
export const cancelImport = () => unwrap(http.DELETE(`${IMPORT}/job`));
export const finishImport = (force: boolean) => unwrap(http.POST(`${IMPORT}/finish`, { params: { query: { force } } }));
export const deleteUpload = () => unwrap(http.DELETE(`${IMPORT}/upload`));

/** Resumes the stored upload if the name, size and modification time are the same. */
export const beginUpload = ({ name, size, lastModified }: File) =>
  unwrap(http.POST(`${IMPORT}/upload`, { body: { name, bytes: size, fingerprint: String(lastModified) } }));

export async function appendPart(upload: Upload, body: ArrayBuffer, signal: AbortSignal): Promise<Upload> {
  const path = `${IMPORT}/upload/parts?upload=${upload.id}&offset=${upload.received}`;
  const init = { method: "POST", body: new Blob([body], { type: "application/octet-stream" }) };
  return (await fetchFile(path, signal, init)).json().catch((cause) => {
    throw networkError(cause);
  });
}

/** A header, then each imported account that has no password. */
export const accountsCsv = () => fetchBlob(`${IMPORT}/accounts`);
export const accountLines = async () => (await (await accountsCsv()).text()).trim().split(/\r?\n/);
