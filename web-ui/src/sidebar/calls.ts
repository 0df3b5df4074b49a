// What arranging conversations asks of the server.
import { ifMatch } from "../api/calls";
import { http, unwrap } from "../api/client";
import { idQuery } from "../api/message-id";
import type { Sidebar } from "../api/types";

const V1 = "/api/v1";

export const arrange = (version: number, sections: Sidebar["sections"]) =>
  unwrap(http.PUT(`${V1}/me/sidebar`, { params: { header: ifMatch(version) }, body: { sections } }));
export const markUnread = (channel_id: string, seq: number, messageId?: string) =>
  unwrap(
    http.PUT(`${V1}/channels/{channel_id}/unread`, {
      params: { path: { channel_id }, query: idQuery(messageId) },
      body: { seq },
    }),
  );
export const forgetUnread = (channel_id: string) =>
  unwrap(http.DELETE(`${V1}/channels/{channel_id}/unread`, { params: { path: { channel_id } } }));
export const close = (channel_id: string, last_seq: number) =>
  unwrap(http.PUT(`${V1}/channels/{channel_id}/closed`, { params: { path: { channel_id } }, body: { last_seq } }));
export const reopen = (channel_id: string) =>
  unwrap(http.DELETE(`${V1}/channels/{channel_id}/closed`, { params: { path: { channel_id } } }));
