// What drafts ask of the server.
import { http, unwrap } from "../api/client";
import type { components } from "../api/schema";

const V1 = "/api/v1";
export type Draft = components["schemas"]["Draft"];

export const drafts = () => unwrap(http.GET(`${V1}/drafts`));
/** Refused as stale when another device has replaced the draft of `seen_ms`; 0: there was none. */
export const save = (channel_id: string, body: string, seen_ms: number) =>
  unwrap(http.PUT(`${V1}/channels/{channel_id}/draft`, { params: { path: { channel_id } }, body: { body, seen_ms } }));
