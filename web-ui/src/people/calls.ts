// What cards and what people do just now ask of the server.
import { http, unwrap } from "../api/client";
import type { components } from "../api/schema";

type Schemas = components["schemas"];
export type Card = Schemas["Card"];
export type CardRules = Schemas["CardRules"];
export type CardUpdate = Schemas["CardUpdate"];
export type Status = Schemas["Status"];

const V1 = "/api/v1";

export const card = (user_id: string) =>
  unwrap(http.GET(`${V1}/users/{user_id}/card`, { params: { path: { user_id } } }));
export const updateCard = (user_id: string, body: CardUpdate) =>
  unwrap(http.PATCH(`${V1}/users/{user_id}/card`, { params: { path: { user_id } }, body }));
export const assignDepartment = (department: string, user_ids: string[]) =>
  unwrap(http.PUT(`${V1}/staff/departments`, { body: { department, user_ids } }));
export const cardRules = () => unwrap(http.GET(`${V1}/settings/cards`));
export const statuses = () => unwrap(http.GET(`${V1}/statuses`));
export const setStatus = (body: Schemas["StatusBody"]) => unwrap(http.PUT(`${V1}/me/status`, { body }));
export const awayReply = () => unwrap(http.GET("/api/v1/me/away-reply"));
export const setAwayReply = (text: string) => unwrap(http.PUT("/api/v1/me/away-reply", { body: { text } }));
