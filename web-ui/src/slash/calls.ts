// What is asked of the server about commands.
import { http, unwrap } from "../api/client";
import type { components } from "../api/schema";

const V1 = "/api/v1";
export type SlashCommand = components["schemas"]["SlashCommand"];

export const commands = () => unwrap(http.GET(`${V1}/commands`));
export const run = (channel_id: string, command: string, text: string) =>
  unwrap(
    http.POST(`${V1}/channels/{channel_id}/commands`, { params: { path: { channel_id } }, body: { command, text } }),
  );
