// What is asked of the server about moderation.
import { http, unwrap } from "../api/client";
import { idQuery } from "../api/message-id";
import type { components } from "../api/schema";
import type { Message } from "../api/types";

const V1 = "/api/v1";
type Schemas = components["schemas"];
export type News = Schemas["Moderation"];
export type Report = Schemas["Report"];
export type Reason = Schemas["ReportReason"];

const member = (channel_id: string, user_id: string) => ({ params: { path: { channel_id, user_id } } });

export const news = () => unwrap(http.GET(`${V1}/moderation`));
export const reports = (decided: boolean, cursor?: string) =>
  unwrap(http.GET(`${V1}/reports`, { params: { query: { decided, ...(cursor ? { cursor } : {}) } } }));
export const report = (
  { channel_id, seq, id }: Pick<Message, "channel_id" | "seq" | "id">,
  reason: Reason,
  text: string,
) =>
  unwrap(
    http.POST(`${V1}/channels/{channel_id}/messages/{seq}/report`, {
      params: { path: { channel_id, seq }, query: idQuery(id) },
      body: { reason, text },
    }),
  );
export const decide = (report_id: string, body: Schemas["DecisionBody"]) =>
  unwrap(http.POST(`${V1}/reports/{report_id}/decision`, { params: { path: { report_id } }, body }));
export const close = (report_id: string) =>
  unwrap(http.DELETE(`${V1}/reports/{report_id}`, { params: { path: { report_id } } }));
export const suspensions = (channel_id: string) =>
  unwrap(http.GET(`${V1}/channels/{channel_id}/suspensions`, { params: { path: { channel_id } } }));
export const suspend = (channel_id: string, user_id: string, seconds: number) =>
  unwrap(
    http.PUT(`${V1}/channels/{channel_id}/suspensions/{user_id}`, {
      ...member(channel_id, user_id),
      body: { seconds },
    }),
  );
export const readmit = (channel_id: string, user_id: string) =>
  unwrap(http.DELETE(`${V1}/channels/{channel_id}/suspensions/{user_id}`, member(channel_id, user_id)));
export const setSlowMode = (channel_id: string, seconds: number) =>
  unwrap(http.PUT(`${V1}/channels/{channel_id}/slow-mode`, { params: { path: { channel_id } }, body: { seconds } }));
