// The status of the sites, and the calls that change it.
import { http, unwrap } from "../../../api/client";
import type { components } from "../../../api/schema";
import type { Whole } from "../../../api/types";

type Schemas = components["schemas"];
export type SitesStatus = Whole<Schemas["SitesStatus"]>;
export type Peer = SitesStatus["peers"][number];
/** The status of an installation that has sites, with the removed ones apart. */
export type Network = SitesStatus & { site: NonNullable<SitesStatus["site"]>; removed?: Peer[] };
export type Link = Schemas["SiteLink"];
export type Broker = Schemas["BrokerSettings"];
export type Zone = Schemas["SiteZone"];
export type Conflict = Schemas["SiteConflict"];
export type Invitation = Schemas["SiteInvitation"];
export type Removal = Schemas["SiteRemoval"];
export type Packet = Schemas["SitePacket"];
export type PacketResult = Schemas["SiteImport"];
export type DrillReport = Schemas["SiteDrillReport"];
export type Check = Schemas["CheckOutcome"];

const PATH = "/api/v1/admin/sites";
/** The queries that a change makes stale. */
export const CHANGES = [["sites"], ["overview"]];

export const status = async () => (await unwrap(http.GET(PATH))) as SitesStatus;
export const init = (site: string) => unwrap(http.POST(PATH, { body: { site } }));
export const invite = (body: Schemas["SiteInviteRequest"]) => unwrap(http.POST(`${PATH}/invitations`, { body }));
export const setLink = (site: string, link: Link) => unwrap(http.POST(`${PATH}/link`, { body: { site, link } }));
export const testLink = (site: string, link?: Link) => unwrap(http.POST(`${PATH}/test`, { body: { site, link } }));
export const resend = (site: string, code: string) => unwrap(http.POST(`${PATH}/resend`, { body: { site, code } }));
export const markLost = (site: string, to: string) => unwrap(http.POST(`${PATH}/lost`, { body: { site, to } }));
export const undoLost = (site: string) => unwrap(http.POST(`${PATH}/lost`, { body: { site, undo: true } }));
export const remove = (site: string) => unwrap(http.POST(`${PATH}/remove`, { body: { site } }));
export const resume = (body: Schemas["SiteResumeRequest"]) => unwrap(http.POST(`${PATH}/resume`, { body }));
export const verify = (body: Schemas["SiteVerifyRequest"]) => unwrap(http.POST(`${PATH}/verify`, { body }));
export const zones = () => unwrap(http.GET(`${PATH}/zones`));
export const setZone = (body: Schemas["SiteZoneRequest"]) => unwrap(http.POST(`${PATH}/zones`, { body }));
export const homes = () => unwrap(http.GET(`${PATH}/homes`));
export const setHome = (site: string | null, users: string[]) =>
  unwrap(http.POST(`${PATH}/homes`, { body: { site, users } }));
export const conflicts = () => unwrap(http.GET(`${PATH}/conflicts`));
export const resolve = (body: Schemas["SiteConflictDecision"]) => unwrap(http.POST(`${PATH}/conflicts`, { body }));
export const exportPacket = async (site: string, cursor?: string) =>
  (await unwrap(http.POST(`${PATH}/export`, { body: { site, cursor } }))).packet;
export const importPacket = (data: string) => unwrap(http.POST(`${PATH}/import`, { body: { data } }));
export const drills = () => unwrap(http.GET(`${PATH}/drills`));
export const runDrill = (site: string) => unwrap(http.POST(`${PATH}/drills`, { body: { site } }));
export const checkReport = (report: string) => unwrap(http.POST(`${PATH}/drills/check`, { body: { report } }));
