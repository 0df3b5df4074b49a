// What reactions, pins and saved messages ask of the server.
import { http, unwrap } from "../api/client";
import { idQuery } from "../api/message-id";
import type { Message } from "../api/types";

const V1 = "/api/v1";
type Place = Pick<Message, "channel_id" | "seq">;
type Target = Place & Pick<Message, "id">;

/** Reacts, or takes it back; gives how many do now. */
export const react = ({ channel_id, seq, id }: Target, emoji: string, added: boolean) => {
  const params = { path: { channel_id, seq, emoji }, query: idQuery(id) };
  const path = `${V1}/channels/{channel_id}/messages/{seq}/reactions/{emoji}` as const;
  return added ? unwrap(http.PUT(path, { params })) : unwrap(http.DELETE(path, { params }));
};

/** Who reacted, with one emoji or with any. */
export const reactors = ({ channel_id, seq }: Place, emoji: string | null, limit: number, cursor?: string) =>
  unwrap(
    http.GET(`${V1}/channels/{channel_id}/messages/{seq}/reactions`, {
      params: {
        path: { channel_id, seq },
        query: { limit, ...(emoji ? { emoji } : {}), ...(cursor ? { cursor } : {}) },
      },
    }),
  );

export const pin = ({ channel_id, seq, id }: Target, pinned: boolean) => {
  const params = { path: { channel_id, seq }, query: idQuery(id) };
  const path = `${V1}/channels/{channel_id}/pins/{seq}` as const;
  return pinned ? unwrap(http.PUT(path, { params })) : unwrap(http.DELETE(path, { params }));
};

export const pins = (channel_id: string) =>
  unwrap(http.GET(`${V1}/channels/{channel_id}/pins`, { params: { path: { channel_id } } }));

export const save = ({ channel_id, seq, id }: Target, saved: boolean) => {
  const params = { path: { channel_id, seq }, query: idQuery(id) };
  const path = `${V1}/channels/{channel_id}/messages/{seq}/saved` as const;
  return saved ? unwrap(http.PUT(path, { params })) : unwrap(http.DELETE(path, { params }));
};

export const saved = (cursor?: string) =>
  unwrap(http.GET(`${V1}/saved`, { params: { query: cursor ? { cursor } : {} } }));

export const mentions = (cursor?: string) =>
  unwrap(http.GET(`${V1}/mentions`, { params: { query: cursor ? { cursor } : {} } }));

export const confirm = ({ channel_id, seq, id }: Target) =>
  unwrap(
    http.PUT(`${V1}/channels/{channel_id}/messages/{seq}/receipt`, {
      params: { path: { channel_id, seq }, query: idQuery(id) },
    }),
  );

/** Whether a message asks this user to confirm it, and how many it asks. */
export const receiptStatus = ({ channel_id, seq }: Place) =>
  unwrap(http.GET(`${V1}/channels/{channel_id}/messages/{seq}/receipt`, { params: { path: { channel_id, seq } } }));

/** Who is asked to confirm a message, and who has. */
export const receipts = ({ channel_id, seq }: Place, cursor?: string) =>
  unwrap(
    http.GET(`${V1}/channels/{channel_id}/messages/{seq}/receipts`, {
      params: { path: { channel_id, seq }, query: { limit: 200, ...(cursor ? { cursor } : {}) } },
    }),
  );

/** What a message said before it was edited. */
export const earlier = ({ channel_id, seq }: Place) =>
  unwrap(http.GET(`${V1}/channels/{channel_id}/messages/{seq}/earlier`, { params: { path: { channel_id, seq } } }));

export const readMarks = (channel_id: string) =>
  unwrap(http.GET(`${V1}/channels/{channel_id}/read-marks`, { params: { path: { channel_id } } }));
