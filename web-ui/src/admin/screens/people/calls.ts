// What People and Channels ask of the server, beside the calls that the chat has too.
import { ifMatch } from "../../../api/calls";
import { http, unwrap } from "../../../api/client";
import type { components } from "../../../api/schema";
import type { Role, User } from "../../../api/types";

type Schemas = components["schemas"];
export type AdminChannel = Schemas["AdminChannel"];
export type Act = Schemas["Audit"];
export type PeopleImport = Schemas["PeopleImport"];
export type ImportReport = Schemas["ImportReport"];
export type ImportedPerson = Schemas["ImportedPerson"];
export type ImportProblem = Schemas["ImportProblem"];
export type ImportJob = Schemas["ImportJob"];

const V1 = "/api/v1";
/** Rows of a page of a list. */
export const ROWS = 50;
/** Rows of which only few are shown. */
export const ROWS_MAX = 200;

/** Without what nobody asked for: an empty filter would be one. */
const given = <T extends object>(query: T): T =>
  Object.fromEntries(Object.entries(query).filter(([, value]) => value !== undefined && value !== "")) as T;

export interface PeopleFilter {
  query?: string | undefined;
  role?: Role | undefined;
  disabled?: boolean | undefined;
  /** User IDs, separated by commas. */
  ids?: string;
}

export const people = (filter: PeopleFilter, cursor: string | undefined, limit = ROWS) =>
  unwrap(http.GET(`${V1}/users`, { params: { query: given({ ...filter, cursor, limit }) } }));
export const updateUser = (user: User, body: Schemas["UserUpdate"]) =>
  unwrap(
    http.PATCH(`${V1}/users/{user_id}`, {
      params: { path: { user_id: user.id }, header: ifMatch(user.version) },
      body,
    }),
  );
export const setPassword = (id: string, password: string) =>
  unwrap(http.POST(`${V1}/users/{user_id}/password`, { params: { path: { user_id: id } }, body: { password } }));
export const way = (id: string) =>
  unwrap(http.GET(`${V1}/users/{user_id}/sign-in`, { params: { path: { user_id: id } } }));
export const resetFactor = (id: string) =>
  unwrap(http.DELETE(`${V1}/users/{user_id}/second-factor`, { params: { path: { user_id: id } } }));
export const unlink = (id: string) =>
  unwrap(http.DELETE(`${V1}/users/{user_id}/directory`, { params: { path: { user_id: id } } }));
export const undoLink = (id: string) =>
  unwrap(http.DELETE(`${V1}/users/{user_id}/directory`, { params: { path: { user_id: id }, query: { undo: true } } }));
export const sessions = (id: string) =>
  unwrap(http.GET(`${V1}/users/{user_id}/sessions`, { params: { path: { user_id: id } } }));
export const endSession = (id: string, session: string) =>
  unwrap(
    http.DELETE(`${V1}/users/{user_id}/sessions/{session_id}`, {
      params: { path: { user_id: id, session_id: session } },
    }),
  );

/** The newest acts of somebody, or on somebody or something. */
export const acts = (filter: { actor?: string; target?: string }, limit: number) =>
  unwrap(http.GET(`${V1}/audit`, { params: { query: { ...filter, limit } } }));

export const invites = (cursor: string | undefined) =>
  unwrap(http.GET(`${V1}/invites`, { params: { query: given({ cursor, limit: ROWS_MAX }) } }));
export const revokeInvite = (id: string) =>
  unwrap(http.DELETE(`${V1}/invites/{invite_id}`, { params: { path: { invite_id: id } } }));

export const importPeople = (body: PeopleImport) => unwrap(http.POST(`${V1}/admin/people/import/job`, { body }));
export const latestImport = () => unwrap(http.GET(`${V1}/admin/people/import/job`));
export const cancelImport = () => unwrap(http.DELETE(`${V1}/admin/people/import/job`));
export const importResult = () => unwrap(http.GET(`${V1}/admin/people/import/result`));
export const forgetImport = () => unwrap(http.DELETE(`${V1}/admin/people/import/result`));

/** How people find their way in: it has the address that they use. */
export const welcome = () => unwrap(http.GET(`${V1}/settings/welcome`));

export type ChannelsShown = "all" | "unmanaged" | "archived";
export const adminChannels = (filter: { query?: string; show: ChannelsShown }, cursor?: string, limit = ROWS) =>
  unwrap(http.GET(`${V1}/admin/channels`, { params: { query: given({ ...filter, cursor, limit }) } }));
export const setManager = (channel: string, user: string) =>
  unwrap(
    http.PUT(`${V1}/admin/channels/{channel_id}/manager`, {
      params: { path: { channel_id: channel } },
      body: { user_id: user },
    }),
  );
