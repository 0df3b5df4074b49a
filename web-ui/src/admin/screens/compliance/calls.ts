// The requests of the Compliance page.
import { http, unwrap } from "../../../api/client";
import type { components } from "../../../api/schema";
import { offerErrorTexts } from "../../../ui/error-text";

offerErrorTexts("compliance.errors");

export type Schemas = components["schemas"];
export type Approval = Schemas["Approval"];
export type Periods = Schemas["RetentionPeriods"];
export type Policy = Schemas["RetentionPolicy"];
export type Hold = Schemas["LegalHold"];
export type Discarded = Schemas["DiscardPreview"];
export type Subject = Schemas["HoldSubject"];

const ADMIN = "/api/v1/admin";
const APPROVAL = `${ADMIN}/approvals/{approval_id}`;
const POLICY = `${ADMIN}/retention/policies/{target}`;
/** Every query's key starts with this, because a decision can change any of them. */
export const KEY = "compliance";
export const CHANGES = [[KEY]];

const at = <Path>(path: Path) => ({ params: { path } });

export const listApprovals = () => unwrap(http.GET(`${ADMIN}/approvals`));
export const requestExport = (reason: string) =>
  unwrap(http.POST(`${ADMIN}/approvals`, { body: { subject: "export", reason } }));
export const decideApproval = (approval_id: string, approve: boolean) =>
  unwrap(http.POST(`${APPROVAL}/decision`, { ...at({ approval_id }), body: { approve } }));
export const withdrawApproval = (approval_id: string) => unwrap(http.DELETE(APPROVAL, at({ approval_id })));

export const getRetention = () => unwrap(http.GET(`${ADMIN}/retention`));
export const getPolicy = (target: string) => unwrap(http.GET(POLICY, at({ target })));
export const previewRetention = (target: string, periods: Periods | null) =>
  unwrap(http.POST(`${POLICY}/preview`, { ...at({ target }), body: { periods } }));
export const setRetention = (target: string, periods: Periods | null, reason = "") =>
  unwrap(http.PUT(POLICY, { ...at({ target }), body: { periods, reason } }));
export const runRetention = (confirm: boolean) => unwrap(http.POST(`${ADMIN}/retention/run`, { body: { confirm } }));
export const acknowledgeEarlyExpiry = () => unwrap(http.POST(`${ADMIN}/retention/acknowledgement`));

export const listHolds = () => unwrap(http.GET(`${ADMIN}/holds`));
export const placeHold = (body: Schemas["HoldCreate"]) => unwrap(http.POST(`${ADMIN}/holds`, { body }));
export const extendHold = (hold_id: string, body: Schemas["HoldExtension"]) =>
  unwrap(http.POST(`${ADMIN}/holds/{hold_id}/extension`, { ...at({ hold_id }), body }));
export const previewRelease = (hold_id: string) =>
  unwrap(http.GET(`${ADMIN}/holds/{hold_id}/release-preview`, at({ hold_id })));
export const releaseHold = (hold_id: string, reason: string) =>
  unwrap(http.POST(`${ADMIN}/holds/{hold_id}/release`, { ...at({ hold_id }), body: { reason } }));

export const requestDiscovery = (body: Schemas["DiscoveryCreate"]) => unwrap(http.POST(`${ADMIN}/discovery`, { body }));
export const listErasures = () => unwrap(http.GET(`${ADMIN}/erasures`));
export const requestErasure = (body: Schemas["ErasureCreate"]) => unwrap(http.POST(`${ADMIN}/erasures`, { body }));

export const getScrub = () => unwrap(http.GET(`${ADMIN}/scrub`));
export const startScrub = () => unwrap(http.POST(`${ADMIN}/scrub`));

export const getDuties = () => unwrap(http.GET(`${ADMIN}/duties`));
export const assignDuty = (user_id: string, duty: Schemas["Duty"] | null) =>
  unwrap(http.PUT(`${ADMIN}/duties/holders/{user_id}`, { ...at({ user_id }), body: { duty } }));
export const setSeparation = (on: boolean) => unwrap(http.PUT(`${ADMIN}/duties/separation`, { body: { on } }));
export const requestSecondPerson = (body: Schemas["AdminRequestCreate"]) =>
  unwrap(http.POST(`${ADMIN}/duties/requests`, { body }));

export const getSignIn = () => unwrap(http.GET(`${ADMIN}/sign-in`));
export const setSignIn = (version: number, body: Schemas["SignInRules"]) =>
  unwrap(http.PUT(`${ADMIN}/sign-in`, { params: { header: { "If-Match": `"${version}"` } }, body }));
export const unlockUser = (user_id: string) => unwrap(http.DELETE(`${ADMIN}/sign-in/locks/{user_id}`, at({ user_id })));
export const getMlps = () => unwrap(http.GET(`${ADMIN}/mlps`));
export const applyMlpsPreset = () => unwrap(http.POST(`${ADMIN}/mlps/preset`));
