// The pinned messages and replies of a conversation, and who may change them.
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import type { ChannelEntry } from "../api/types";
import { isAmongPeople, may } from "../store/state";
import * as calls from "./calls";
import { useRevision } from "./revisions";

export const mayPin = (entry: ChannelEntry): boolean =>
  !entry.channel.archived && (isAmongPeople(entry) || may(entry, "moderate"));

export function usePins(channelId: string) {
  return useQuery({
    queryKey: ["pins", channelId, useRevision("pins", channelId)],
    queryFn: () => calls.pins(channelId),
    placeholderData: keepPreviousData,
    staleTime: 0,
  });
}
