// The calls of the pair's screen. How a pair stands has to be seen when no node is active, too, and a node that is made active
// by force is the one that was looked at. So these two go to one node by its address; all else goes to the active one.
import { ifMatch } from "../../../api/calls";
import { http, unwrap } from "../../../api/client";
import { NETWORK_ERROR, toApiError } from "../../../api/errors";
import { here } from "../../../api/nodes";
import type { components } from "../../../api/schema";
import { askNode } from "../../node";

type Schemas = components["schemas"];
export type PairView = Schemas["PairView"];
export type PairStatus = Schemas["PairStatus"];
export type Member = Schemas["MemberReport"];
export type PairSettings = Schemas["Pair"];
export type PairUpdate = Schemas["PairUpdate"];
export type InvitedKind = Schemas["InvitedKind"];
export type Invitation = Schemas["InvitationMade"];
export type ForceReport = Schemas["ForceReport"];
export type Conflict = Schemas["Conflict"];
export type Resolution = Schemas["Resolution"];

const V1 = "/api/v1";

/** A node that does not answer for so long is passed over. */
const PATIENCE_MS = 4_000;
/** A promotion by force answers when it is done. */
const PROMOTION_MS = 20_000;

/** How the pair stands, and which node says so. */
export interface Seen {
  view: PairView;
  node: string;
}

/** The pair as the first node sees it that answers: the one in use, else one at these addresses. */
export async function pair(addresses: readonly string[]): Promise<Seen> {
  const others = addresses.filter((address) => address.startsWith(`${window.location.protocol}//`));
  for (const node of new Set([here(), ...others])) {
    try {
      return { node, view: await askNode<PairView>(node, "/admin/pair", { waitMs: PATIENCE_MS }) };
    } catch (error) {
      // A node that has fallen behind may not know who is signed in; the active one does.
      if (toApiError(error).code !== NETWORK_ERROR) break;
    }
  }
  return { view: await unwrap(http.GET(`${V1}/admin/pair`)), node: here() };
}

export const forceReport = (node: string) =>
  askNode<ForceReport>(node, "/admin/pair/promotion", { waitMs: PATIENCE_MS });
export const promoteByForce = (node: string) =>
  askNode<ForceReport>(node, "/admin/pair/promotion", { method: "POST", body: { force: true }, waitMs: PROMOTION_MS });

export const invite = (kind: InvitedKind) => unwrap(http.POST(`${V1}/admin/pair/invitations`, { body: { kind } }));
export const switchOver = () => unwrap(http.POST(`${V1}/admin/pair/switchover`));
export const removeMember = (number: number, force: boolean) =>
  unwrap(
    http.DELETE(`${V1}/admin/pair/members/{number}`, { params: { path: { number }, query: force ? { force } : {} } }),
  );
export const updatePair = (version: number, body: PairUpdate) =>
  unwrap(http.PATCH(`${V1}/admin/pair`, { params: { header: ifMatch(version) }, body }));

export const conflicts = (cursor?: string) =>
  unwrap(http.GET(`${V1}/admin/conflicts`, { params: { query: { limit: 20, ...(cursor ? { cursor } : {}) } } }));
export const resolve = (conflict: Conflict, body: Resolution) =>
  unwrap(
    http.POST(`${V1}/admin/conflicts/{conflict_id}/resolve`, {
      params: { path: { conflict_id: conflict.id }, header: ifMatch(conflict.version) },
      body,
    }),
  );
