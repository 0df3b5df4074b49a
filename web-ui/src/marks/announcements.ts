// Who may reply in threads: whoever may post, and in an announcement channel all members if its managers allow it.
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { http, unwrap } from "../api/client";
import { useEntry } from "../chat/names";
import { may } from "../store/state";
import { revise, useRevision } from "./revisions";

const PATH = "/api/v1/channels/{channel_id}/replies";

export function useRepliesAllowed(channel_id: string, enabled = true) {
  return useQuery({
    queryKey: ["replies", channel_id, useRevision("replies", channel_id)],
    queryFn: async () => (await unwrap(http.GET(PATH, { params: { path: { channel_id } } }))).allowed,
    placeholderData: keepPreviousData,
    enabled,
  });
}

export async function allowReplies(channel_id: string, allowed: boolean): Promise<void> {
  await unwrap(http.PUT(PATH, { params: { path: { channel_id } }, body: { allowed } }));
  revise("replies", channel_id);
}

export function useMayReply(channelId: string): boolean {
  const entry = useEntry(channelId);
  const writes = entry !== undefined && may(entry, "write");
  const depends = !writes && entry?.channel.kind === "announcement" && !entry.channel.archived;
  const { data: allowed } = useRepliesAllowed(channelId, depends);
  return writes || (depends && allowed === true);
}
