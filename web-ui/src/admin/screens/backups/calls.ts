// What the console asks about backups. The answers of a restore are read here without ending the session: after one, the server
// knows nobody who was signed in.
import { ifMatch } from "../../../api/calls";
import { http, unwrap } from "../../../api/client";
import { ApiError, problemToError } from "../../../api/errors";
import type { components } from "../../../api/schema";
import { fetchBlob } from "../../../ui/files";

type Schemas = components["schemas"];
export type Status = Schemas["BackupStatus"];
export type Alarm = Schemas["Alarm"];
export type TargetStatus = Schemas["BackupTargetStatus"];
export type Settings = Schemas["Backups"];
export type SettingsPatch = Schemas["BackupSettingsPatch"];
export type Target = Schemas["BackupTarget"];
export type TargetSpec = Schemas["BackupTargetSpec"];
export type TestReport = Schemas["BackupTestReport"];
export type TestFinding = Schemas["BackupTestFinding"];
export type Backup = Schemas["BackupSummary"];
export type History = Schemas["BackupHistory"];
export type Span = Schemas["BackupSpan"];
export type Drill = Schemas["BackupDrill"];
export type Job = Schemas["BackupJob"];
export type JobKind = Schemas["JobKind"];
export type Schedule = Schemas["BackupSchedule"];
export type Retention = Schemas["BackupRetention"];
export type RetentionItem = Schemas["RetentionPreviewItem"];
/** `signer`: who must have signed the backup, when that is not this server. */
export type RestoreAsked = Schemas["ServerRestoreAsked"] & { signer?: string | null };
/** `lost`: what came after the moment and would be gone. */
export type RestoreFound = Schemas["SetupRestoreFound"] & {
  lost?: { messages: number; people: number; records: number } | null;
};
export type RestoreJob = Schemas["RestoreJob_RestoreReport"];
export type TextsAsked = Schemas["MessagesAsked"];
export type TextsJob = Schemas["RestoreJob_MessagesRestored"];

const V1 = "/api/v1";
const ADMIN = `${V1}/admin/backups` as const;
const TARGET = `${ADMIN}/targets/{target}` as const;
const SERVER = `${V1}/admin/restore/server` as const;
const TEXTS = `${V1}/admin/restore/messages` as const;

export const status = () => unwrap(http.GET(ADMIN));
export const settings = () => unwrap(http.GET(`${ADMIN}/settings`));
export const changeSettings = (version: number, body: SettingsPatch) =>
  unwrap(http.PATCH(`${ADMIN}/settings`, { params: { header: ifMatch(version) }, body }));
export const pause = (until_ms: number | null) => unwrap(http.POST(`${ADMIN}/pause`, { body: { until_ms } }));
export const resume = () => unwrap(http.POST(`${ADMIN}/resume`));

export const putTarget = (target: string, body: TargetSpec) =>
  unwrap(http.PUT(TARGET, { params: { path: { target } }, body }));
export const removeTarget = (target: string) => unwrap(http.DELETE(TARGET, { params: { path: { target } } }));
export const testTarget = (target: string) => unwrap(http.POST(`${TARGET}/test`, { params: { path: { target } } }));

export const backups = (target: string) => unwrap(http.GET(`${TARGET}/backups`, { params: { path: { target } } }));
export const pin = (target: string, backup: string, pinned: boolean) => {
  const options = { params: { path: { target, backup } } };
  const path = `${TARGET}/backups/{backup}/pin` as const;
  return unwrap(pinned ? http.PUT(path, options) : http.DELETE(path, options));
};
export const acceptLoss = (target: string, body: Schemas["BackupLossRequest"]) =>
  unwrap(http.POST(`${TARGET}/losses`, { params: { path: { target } }, body }));
export const confirmReplacement = () => unwrap(http.POST(`${ADMIN}/replacement`));
export const drills = (target: string) => unwrap(http.GET(`${TARGET}/drills`, { params: { path: { target } } }));

/** The report byte for byte: its signature covers what the server stored. */
export async function drillReport(target: string, drill: string): Promise<Blob> {
  const path = `${ADMIN}/targets/${encodeURIComponent(target)}/drills/${encodeURIComponent(drill)}`;
  return fetchBlob(path);
}

export const jobs = () => unwrap(http.GET(`${ADMIN}/jobs`));
export const job = (id: number) => unwrap(http.GET(`${ADMIN}/jobs/{job}`, { params: { path: { job: id } } }));
/** `key`: the private key for a drill of encrypted backups. */
export const start = (work: JobKind, target?: string, key?: string) =>
  unwrap(http.POST(`${ADMIN}/jobs`, { body: { work, ...(target ? { target } : {}), ...(key ? { key } : {}) } }));
export const cancel = (id: number) => unwrap(http.DELETE(`${ADMIN}/jobs/{job}`, { params: { path: { job: id } } }));

export const nextRuns = (schedule: Schemas["BackupScheduleWanted"], count: number) =>
  unwrap(http.POST(`${ADMIN}/schedule`, { body: { schedule, count } }));
export const whatStays = (target: string, body: Retention) =>
  unwrap(http.POST(`${TARGET}/retention`, { params: { path: { target } }, body }));

/** Null when there was none since the server started. */
const orNone = <T>(asked: Promise<T>): Promise<T | null> =>
  asked.catch((error) => {
    if (error instanceof ApiError && error.code === "restore_job_not_found") return null;
    throw error;
  });

export const lookAtServer = (body: RestoreAsked) => unwrap(http.POST(`${SERVER}/look`, { body }));
export const restoreServer = (body: RestoreAsked) => unwrap(http.POST(SERVER, { body }));
export const restoreServerJob = () => orNone(unwrap(http.GET(SERVER)));
export const cancelServerRestore = () => unwrap(http.DELETE(SERVER));

/** The same while it runs: `over` when the server has started again and knows this session no more. */
export async function followServerRestore(): Promise<RestoreJob | "over"> {
  const { data, error, response } = await http.GET(SERVER);
  if (response.ok && data) return data;
  const problem = problemToError(response.status, error, response.headers);
  if (response.status === 401 || problem.code === "restore_job_not_found") return "over";
  throw problem;
}

export const restoreTexts = (body: TextsAsked) => unwrap(http.POST(TEXTS, { body }));
export const textsJob = () => orNone(unwrap(http.GET(TEXTS)));
export const cancelTexts = () => unwrap(http.DELETE(TEXTS));

export const channels = (query: string) =>
  unwrap(http.GET(`${V1}/admin/channels`, { params: { query: { ...(query ? { query } : {}), limit: 20 } } }));
export const pair = () => unwrap(http.GET(`${V1}/admin/pair`));
export const configuration = () => unwrap(http.GET(`${V1}/admin/configuration`));
