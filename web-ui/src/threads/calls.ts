// What threads ask of the server.
import { http, unwrap } from "../api/client";
import { idQuery } from "../api/message-id";

const V1 = "/api/v1";

export const message = (channel_id: string, seq: number) =>
  unwrap(http.GET(`${V1}/channels/{channel_id}/messages/{seq}`, { params: { path: { channel_id, seq } } }));

/** Opens the thread of a message, or finds it. */
export const open = (channel_id: string, seq: number, id: string) =>
  unwrap(
    http.POST(`${V1}/channels/{channel_id}/messages/{seq}/thread`, {
      params: { path: { channel_id, seq }, query: idQuery(id) },
    }),
  );

export const follow = (thread_id: string, followed: boolean, quiet: boolean) => {
  const path = `${V1}/threads/{thread_id}/following` as const;
  return followed
    ? unwrap(http.PUT(path, { params: { path: { thread_id } }, body: { quiet } }))
    : unwrap(http.DELETE(path, { params: { path: { thread_id } } }));
};

export const list = (cursor?: string) =>
  unwrap(http.GET(`${V1}/threads`, { params: { query: cursor ? { cursor } : {} } }));
