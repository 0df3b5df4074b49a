// The status of the cluster, as the node in use sees it, and the calls that change it.
import { http, unwrap } from "../../../api/client";
import type { components } from "../../../api/schema";
import type { Whole } from "../../../api/types";
import { askNode } from "../../node";
import { LIVE_MS, useRead } from "../../reading";

export type ClusterStatus = Whole<components["schemas"]["ClusterStatus"]>;
export type ClusterNode = ClusterStatus["nodes"][number];

const status = async () => (await unwrap(http.GET("/api/v1/admin/cluster"))) as ClusterStatus;

export const useCluster = () => useRead(["cluster"], status, { everyMs: LIVE_MS });

export type RecoveryReport = components["schemas"]["RecoveryReport"];

const PATH = "/api/v1/admin/cluster";
const PATIENCE_MS = 10_000;

export const create = () => unwrap(http.POST(PATH));
export const convertPair = () => unwrap(http.POST(`${PATH}/conversion`));
export const dissolve = () => unwrap(http.DELETE(PATH));
export const invite = (body: { replace?: number; replica?: boolean; upstreams?: number[] }) =>
  unwrap(http.POST(`${PATH}/invitations`, { body }));
export const setUpstreams = (node: number, upstreams: number[]) =>
  unwrap(http.POST(`${PATH}/upstreams`, { body: { node, upstreams } }));
export const setCopies = (copies: string) => unwrap(http.POST(`${PATH}/copies`, { body: { copies } }));
export const transfer = (to: number) => unwrap(http.POST(`${PATH}/transfer`, { body: { to } }));
export const remove = (nodes: number[], force: boolean) =>
  unwrap(http.POST(`${PATH}/remove`, { body: { nodes, force } }));
export const setZone = (node: number, zone: string) =>
  unwrap(http.POST(`${PATH}/zone`, { body: { nodes: [node], zone } }));
export const preferZone = (zone: string) => unwrap(http.POST(`${PATH}/preferred-zone`, { body: { zone } }));
export const setDrained = (node: number, drained: boolean) =>
  unwrap(http.POST(`${PATH}/drain`, { body: { node, drained } }));

export type NodeInvitation = components["schemas"]["NodeInvitation"];

export const useInvitations = () =>
  useRead(["cluster", "invitations"], () => unwrap(http.GET(`${PATH}/invitations`)), { everyMs: LIVE_MS });
export const revokeInvitation = (invitation_id: string) =>
  unwrap(http.DELETE(`${PATH}/invitations/{invitation_id}`, { params: { path: { invitation_id } } }));

// A recovery must happen on the node whose report was shown, so these name it.
export const recoveryReport = (node: string) =>
  askNode<RecoveryReport>(node, "/admin/cluster/recovery", { waitMs: PATIENCE_MS });
export const recover = (node: string) =>
  askNode(node, "/admin/cluster/recovery", { method: "POST", body: { force: true }, waitMs: PATIENCE_MS });
