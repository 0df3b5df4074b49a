// What webhooks ask of the server.
import { http, unwrap } from "../api/client";
import type { components } from "../api/schema";

type Schemas = components["schemas"];
export type Webhook = Schemas["Webhook"];
/** A webhook with its address, which is shown once. */
export type Addressed = Schemas["WebhookAddress"];

export type Bot = Schemas["Bot"];
/** A bot with its token, which is shown once. */
export type Tokened = Schemas["BotToken"];

const V1 = "/api/v1";
const one = (id: string) => ({ params: { path: { webhook_id: id } } });
const of = (id: string) => ({ params: { path: { channel_id: id } } });

export const ofChannel = (id: string) => unwrap(http.GET(`${V1}/channels/{channel_id}/webhooks`, of(id)));
export const readers = (id: string) => unwrap(http.GET(`${V1}/channels/{channel_id}/integrations`, of(id)));
export const all = (cursor?: string) =>
  unwrap(http.GET(`${V1}/webhooks`, { params: { query: { limit: 200, ...(cursor ? { cursor } : {}) } } }));
export const create = (channelId: string, name: string) =>
  unwrap(http.POST(`${V1}/channels/{channel_id}/webhooks`, { ...of(channelId), body: { name } }));
export const rename = (id: string, name: string) =>
  unwrap(http.PATCH(`${V1}/webhooks/{webhook_id}`, { ...one(id), body: { name } }));
export const newAddress = (id: string) => unwrap(http.POST(`${V1}/webhooks/{webhook_id}/address`, one(id)));
export const end = (id: string) => unwrap(http.DELETE(`${V1}/webhooks/{webhook_id}`, one(id)));

const bot = (id: string) => ({ params: { path: { user_id: id } } });
export const bots = () => unwrap(http.GET(`${V1}/bots`));
export const createBot = (name: string, channel_ids: string[], open: boolean) =>
  unwrap(http.POST(`${V1}/bots`, { body: { name, channel_ids, open } }));
export type BotPermission = "open" | "writes_to_anyone";
export const setBotPermission = (id: string, permission: BotPermission, isOn: boolean) =>
  unwrap(http.PATCH(`${V1}/bots/{user_id}`, { ...bot(id), body: { [permission]: isOn } }));
export const newToken = (id: string) => unwrap(http.POST(`${V1}/bots/{user_id}/token`, bot(id)));
export const endBot = (id: string) => unwrap(http.DELETE(`${V1}/bots/{user_id}`, bot(id)));
