// What the page of one's phones asks of the server.
import { http, unwrap } from "../api/client";
import type { components } from "../api/schema";
import type { Whole } from "../api/types";

type Schemas = components["schemas"];
export type Notices = Whole<Schemas["OwnNotices"]>;
export type Wishes = Notices["wishes"];
export type Phone = Notices["phones"][number];
export type Made = Schemas["PhoneMade"];

const V1 = "/api/v1";
export const NOTICES = { queryKey: ["notices"] };

export const notices = async () => (await unwrap(http.GET(`${V1}/me/notices`))) as Notices;
export const wish = (body: Wishes) => unwrap(http.PUT(`${V1}/me/notices`, { body }));
export const add = (device: string) => unwrap(http.POST(`${V1}/me/phones`, { body: { device } }));
export const APP_TARGET = `${V1}/phones/app`;
