// What these screens ask the server. `node` asks the other server of a pair; the answer comes through the one that is asked.

import * as calls from "../../../api/calls";
import { ifMatch } from "../../../api/calls";
import { http, unwrap } from "../../../api/client";
import type { components } from "../../../api/schema";
import { fetchBlob } from "../../../ui/files";

type Schemas = components["schemas"];
export type LogLine = Schemas["LogLine"];
export type LogLines = Schemas["LogLines"];
export type Work = Schemas["Work"];
export type WorkList = Schemas["WorkList"];
export type DoctorCheck = Schemas["DoctorCheck"];
export type DoctorReport = Schemas["DoctorReport"];
export type ConfigurationEntry = Schemas["ConfigurationEntry"];
export type Configuration = Schemas["Configuration"];
export type Settings = Schemas["Settings"];
export type SettingsUpdate = Schemas["SettingsUpdate"];
export type Welcome = Schemas["Welcome"];
export type WelcomeUpdate = Schemas["WelcomeUpdate"];
export type FileRulesUpdate = Schemas["FileRulesUpdate"];
export type StoredFiles = Schemas["StoredFiles"];
export type StoredFile = Schemas["StoredFile"];
export type FilesRemoved = Schemas["FilesRemoved"];
export type Audited = Schemas["Audit"];

const V1 = "/api/v1";

/** Which server is asked; nothing: the one that answers. */
export type Node = number | undefined;
const of = (node: Node) => (node === undefined ? {} : { node });

export const pair = () => unwrap(http.GET(`${V1}/admin/pair`));
export const work = (node: Node) => unwrap(http.GET(`${V1}/admin/work`, { params: { query: of(node) } }));
export const cancelJob = (job: number, node: Node) =>
  unwrap(http.DELETE(`${V1}/admin/backups/jobs/{job}`, { params: { path: { job }, query: of(node) } }));
export const stopMessagesRestore = () => unwrap(http.DELETE(`${V1}/admin/restore/messages`));
export const stopImport = () => unwrap(http.DELETE(`${V1}/admin/people/import/job`));
export const stopServerRestore = () => unwrap(http.DELETE(`${V1}/admin/restore/server`));
export const doctor = (node: Node) => unwrap(http.GET(`${V1}/admin/doctor`, { params: { query: of(node) } }));
export const configuration = (node: Node) =>
  unwrap(http.GET(`${V1}/admin/configuration`, { params: { query: of(node) } }));

/** Which lines of the log are wanted. */
export interface LogFilter {
  node: Node;
  level: string;
  text: string;
  request: string;
}

export const logs = (filter: LogFilter, range: { after?: number; before?: number; limit: number }) =>
  unwrap(
    http.GET(`${V1}/admin/logs`, {
      params: {
        query: {
          ...of(filter.node),
          ...(filter.level ? { level: filter.level } : {}),
          ...(filter.text ? { text: filter.text } : {}),
          ...(filter.request ? { request_id: filter.request } : {}),
          ...range,
        },
      },
    }),
  );

export const settings = () => unwrap(http.GET(`${V1}/settings`));
export const updateSettings = (version: number, body: SettingsUpdate) =>
  unwrap(http.PATCH(`${V1}/settings`, { params: { header: ifMatch(version) }, body }));
export const welcome = () => unwrap(http.GET(`${V1}/settings/welcome`));
export const updateWelcome = (version: number, body: WelcomeUpdate) =>
  unwrap(http.PATCH(`${V1}/settings/welcome`, { params: { header: ifMatch(version) }, body }));
export const fileRules = () => unwrap(http.GET(`${V1}/settings/files`));
export const fileRoom = () => unwrap(http.GET(`${V1}/settings/files/usage`));
export const updateFileRules = (version: number, body: FileRulesUpdate) =>
  unwrap(http.PATCH(`${V1}/settings/files`, { params: { header: ifMatch(version) }, body }));
export const storedFiles = () => unwrap(http.GET(`${V1}/admin/files`));
/** Also frees the space of all deleted files; without ids it does only that. */
export const removeFiles = (ids: string[]) => unwrap(http.POST(`${V1}/admin/files/removal`, { body: { ids } }));
/** `key` opens encrypted backups; it may be empty. */
export const checkFiles = (key: string) => unwrap(http.POST(`${V1}/admin/files/check`, { body: key ? { key } : {} }));
/** The latest acts of a kind, the newest first. */
export const audited = (action: string) =>
  unwrap(http.GET(`${V1}/audit`, { params: { query: { action, limit: 200 } } }));

/** The version that a server runs. Whatever is read below `/admin` can be asked of the other server too. */
export const version = async (node: Node): Promise<string> =>
  (await unwrap(http.GET(`${V1}/admin/overview`, { params: { query: of(node) as never } }))).version;

/** How far the server's clock is ahead of this browser's, in milliseconds; nothing when it does not say its time. */
export async function clockAhead(): Promise<number | null> {
  const asked = Date.now();
  const { response } = await http.GET(`${V1}/server`);
  const half = asked + (Date.now() - asked) / 2;
  const told = Date.parse(response.headers.get("date") ?? "");
  // The header has whole seconds: on average half of one is cut off.
  return Number.isNaN(told) ? null : told + 500 - half;
}

/** The support bundle as a file. */
export const supportBundle = () => fetchBlob(`${V1}/admin/support`);

export const { user, channel, browseChannels } = calls;
