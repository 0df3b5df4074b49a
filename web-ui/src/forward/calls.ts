// What forwarding and adding people ask of the server.
import { http, unwrap } from "../api/client";
import { sendWithIds } from "../api/message-id";
import type { components } from "../api/schema";
import type { ChannelEntry, Message } from "../api/types";
import type { Place } from "../store/place";

export type Author = components["schemas"]["TranscriptAuthor"];
export type Entry = components["schemas"]["TranscriptEntry"];
export type Summary = components["schemas"]["TranscriptSummary"];

export type Source = Place & Pick<Message, "id">;

/** One message to send: a copy of one message, a transcript of several, or a text. */
export type Outgoing = { client_id: string } & (
  | { copy: Source }
  | { transcript: readonly Source[] }
  | { body: string }
);

const V1 = "/api/v1";
const source = ({ channel_id, seq, id }: Source) => ({ channel_id, seq, id });

export function send(channel_id: string, outgoing: Outgoing): Promise<Message> {
  const params = { path: { channel_id } };
  const { client_id } = outgoing;
  if ("transcript" in outgoing) {
    const body = { client_id, sources: outgoing.transcript.map(source) };
    return sendWithIds(body, (body) => unwrap(http.POST(`${V1}/channels/{channel_id}/transcripts`, { params, body })));
  }
  const body = "copy" in outgoing ? { client_id, body: "", forward: source(outgoing.copy) } : outgoing;
  return sendWithIds(body, (body) => unwrap(http.POST(`${V1}/channels/{channel_id}/messages`, { params, body })));
}

export const transcript = ({ channel_id, seq }: Place) =>
  unwrap(http.GET(`${V1}/channels/{channel_id}/messages/{seq}/transcript`, { params: { path: { channel_id, seq } } }));

/** Adds people to a group message, with its history. */
export const addToGroup = async (channel_id: string, user_ids: string[]) =>
  (await unwrap(
    http.POST(`${V1}/channels/{channel_id}/group-members`, { params: { path: { channel_id } }, body: { user_ids } }),
  )) as ChannelEntry;
