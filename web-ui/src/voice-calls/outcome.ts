// What a call that is over meant for one user.
import type { CallRecord } from "./message";

interface Context {
  meId: string;
  starterId: string;
  /** A call in a channel is not addressed to anyone, so nobody misses it. */
  isChannel: boolean;
}

export function outcomeOf({ joined, declined }: CallRecord, { meId, starterId, isChannel }: Context) {
  if (meId === starterId) {
    if (isChannel || joined.some((id) => id !== meId)) return "ended";
    return declined.length > 0 ? "declined" : "unanswered";
  }
  if (joined.includes(meId)) return "ended";
  if (declined.includes(meId)) return "declined";
  return isChannel ? "ended" : "missed";
}
