// What the console asks about what programs are told and asked, and where that may lead.
import { ifMatch } from "../../../api/calls";
import { http, unwrap } from "../../../api/client";
import type { components } from "../../../api/schema";

type Schemas = components["schemas"];
export type Outgoing = Schemas["OutgoingWebhook"];
export type OutgoingSecret = Schemas["OutgoingSecret"];
export type OutgoingForm = Schemas["OutgoingCreate"];
export type Tried = Schemas["OutgoingTest"];
export type Command = Schemas["SlashCommand"];
export type CommandSecret = Schemas["SlashSecret"];
export type CommandForm = Schemas["SlashForm"];
export type Addresses = Schemas["AddressRules"];

const V1 = "/api/v1";
const hook = (id: string) => ({ params: { path: { webhook_id: id } } });
const command = (id: string) => ({ params: { path: { command_id: id } } });

export const outgoing = () => unwrap(http.GET(`${V1}/outgoing`));
export const createOutgoing = (body: OutgoingForm) => unwrap(http.POST(`${V1}/outgoing`, { body }));
export const updateOutgoing = (id: string, body: Schemas["OutgoingUpdate"]) =>
  unwrap(http.PATCH(`${V1}/outgoing/{webhook_id}`, { ...hook(id), body }));
export const endOutgoing = (id: string) => unwrap(http.DELETE(`${V1}/outgoing/{webhook_id}`, hook(id)));
export const outgoingSecret = (id: string) => unwrap(http.POST(`${V1}/outgoing/{webhook_id}/secret`, hook(id)));
export const tryOutgoing = (id: string) => unwrap(http.POST(`${V1}/outgoing/{webhook_id}/test`, hook(id)));
export const replay = (id: string, from_ms: number) =>
  unwrap(http.POST(`${V1}/outgoing/{webhook_id}/replay`, { ...hook(id), body: { from_ms } }));

export const commands = () => unwrap(http.GET(`${V1}/commands`));
export const createCommand = (body: CommandForm) => unwrap(http.POST(`${V1}/commands`, { body }));
export const updateCommand = (id: string, body: CommandForm) =>
  unwrap(http.PUT(`${V1}/commands/{command_id}`, { ...command(id), body }));
export const endCommand = (id: string) => unwrap(http.DELETE(`${V1}/commands/{command_id}`, command(id)));
export const commandSecret = (id: string) => unwrap(http.POST(`${V1}/commands/{command_id}/secret`, command(id)));

export const addresses = () => unwrap(http.GET(`${V1}/settings/addresses`));
export const updateAddresses = ({ version, allowed, ca_pem }: Addresses) =>
  unwrap(http.PATCH(`${V1}/settings/addresses`, { params: { header: ifMatch(version) }, body: { allowed, ca_pem } }));
