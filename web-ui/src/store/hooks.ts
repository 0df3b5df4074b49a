// Values of the live state that are fetched when they are shown, and again when they have expired.
import { useEffect } from "react";
import type { Message } from "../api/types";
import { useLive, useStore } from "./live";

export function useMemberCount(channelId: string): number {
  const store = useStore();
  const epoch = useLive((state) => state.memberEpoch[channelId] ?? 0);
  useEffect(() => {
    if (epoch > 0) store.needCount(channelId);
  }, [store, channelId, epoch]);
  return useLive((state) => state.channels[channelId]?.channel.member_count ?? 0);
}

export function useNewest(channelId: string, isNeeded = true): Message | undefined {
  const store = useStore();
  const message = useLive((state) => state.newest[channelId]);
  const lastSeq = useLive((state) => state.channels[channelId]?.channel.last_seq ?? 0);
  useEffect(() => {
    if (isNeeded && (message?.seq ?? 0) < lastSeq) store.needNewest(channelId);
  }, [store, channelId, lastSeq, message, isNeeded]);
  return message;
}
