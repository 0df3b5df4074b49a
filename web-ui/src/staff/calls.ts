// What the staff directory and mentions ask of the server.
import { http, unwrap } from "../api/client";
import type { components, paths } from "../api/schema";

type Schemas = components["schemas"];
export type StaffEntry = Schemas["StaffEntry"];
export type UnreachedMention = Schemas["UnreachedMention"];
export type Department = Awaited<ReturnType<typeof departments>>["items"][number];
export type StaffQuery = NonNullable<paths["/api/v1/staff"]["get"]["parameters"]["query"]>;
type DepartmentQuery = NonNullable<paths["/api/v1/staff/departments"]["get"]["parameters"]["query"]>;

const V1 = "/api/v1";

export const staff = (query: StaffQuery) => unwrap(http.GET(`${V1}/staff`, { params: { query } }));
export const departments = (query: DepartmentQuery) =>
  unwrap(http.GET(`${V1}/staff/departments`, { params: { query } }));
export const addDepartment = (channel_id: string, path: string) =>
  unwrap(http.POST(`${V1}/channels/{channel_id}/departments`, { params: { path: { channel_id } }, body: { path } }));
export const checkMentions = (channel_id: string, body: Schemas["MentionCheck"]) =>
  unwrap(http.POST(`${V1}/channels/{channel_id}/mentions/check`, { params: { path: { channel_id } }, body }));
