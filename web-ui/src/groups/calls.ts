// What user groups and membership rules ask of the server.
import { http, unwrap } from "../api/client";
import type { components, paths } from "../api/schema";

type Schemas = components["schemas"];
export type Group = Schemas["UserGroup"];
export type Rule = Schemas["MemberRule"];
export type RuleRequest = Schemas["MemberRuleRequest"];
export type PreviewPeople = Schemas["PreviewPeople"];
type GroupQuery = NonNullable<paths["/api/v1/user-groups"]["get"]["parameters"]["query"]>;

const ALL = "/api/v1/user-groups";
const ONE = `${ALL}/{group_id}` as const;
const RULE = "/api/v1/channels/{channel_id}/member-rule";
const DIRECTORIES = "/api/v1/admin/directories";

export const userGroups = (query: GroupQuery) => unwrap(http.GET(ALL, { params: { query } }));
export const create = (body: Schemas["NewUserGroup"]) => unwrap(http.POST(ALL, { body }));
export const update = (group_id: string, body: Schemas["UserGroupUpdate"]) =>
  unwrap(http.PATCH(ONE, { params: { path: { group_id } }, body }));
export const remove = (group_id: string) => unwrap(http.DELETE(ONE, { params: { path: { group_id } } }));
export const members = (group_id: string, query: { cursor?: string }) =>
  unwrap(http.GET(`${ONE}/members`, { params: { path: { group_id }, query } }));

export const rule = (channel_id: string) => unwrap(http.GET(RULE, { params: { path: { channel_id } } }));
export const setRule = (channel_id: string, body: RuleRequest) =>
  unwrap(http.PUT(RULE, { params: { path: { channel_id } }, body }));
export const preview = (channel_id: string, body: RuleRequest) =>
  unwrap(http.POST(`${RULE}/preview`, { params: { path: { channel_id } }, body }));

export const ldapDirectories = async () =>
  (await unwrap(http.GET(DIRECTORIES))).items.filter(({ settings }) => settings.kind !== "oidc");
export const ldapGroups = async ({ id, settings }: Schemas["Directory"]) =>
  (await unwrap(http.POST(`${DIRECTORIES}/test`, { body: { directory_id: id, settings } }))).groups;
