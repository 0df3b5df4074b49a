// What is asked of the server about what is put off.
import { http, unwrap } from "../api/client";
import { idQuery, sendWithIds } from "../api/message-id";
import type { components } from "../api/schema";

const V1 = "/api/v1";
export type Plan = components["schemas"]["Planned"];

const one = (plan_id: string) => ({ params: { path: { plan_id } } });

export const plans = () => unwrap(http.GET(`${V1}/planned`));
export const plan = (channel_id: string, body: components["schemas"]["PlannedCreate"], messageId?: string) =>
  sendWithIds(body, (body) =>
    unwrap(
      http.POST(`${V1}/channels/{channel_id}/planned`, {
        params: { path: { channel_id }, query: idQuery(messageId) },
        body,
      }),
    ),
  );
export const end = (id: string) => unwrap(http.DELETE(`${V1}/planned/{plan_id}`, one(id)));
export const edit = ({ id, version }: Plan, body: components["schemas"]["PlannedEdit"]) =>
  unwrap(
    http.PATCH(`${V1}/planned/{plan_id}`, {
      params: { path: { plan_id: id }, header: { "If-Match": `"${version}"` } },
      body,
    }),
  );
export const reschedule = (id: string, at_ms: number) =>
  unwrap(http.PUT(`${V1}/planned/{plan_id}/time`, { ...one(id), body: { at_ms } }));
export const sendNow = (id: string) => unwrap(http.POST(`${V1}/planned/{plan_id}/send`, one(id)));
export const fileTarget = (id: string, fileId: string) => `${V1}/planned/${id}/files/${fileId}`;
