// Which conversation a key leads to, in the order of the sidebar.
import type { ChannelEntry } from "../api/types";

export interface Step {
  backwards: boolean;
  /** Which conversations count. */
  wanted: (entry: ChannelEntry) => boolean;
}

/** The nearest wanted conversation after or before the open one. The ends of the list are joined. */
export function neighbour(
  entries: readonly ChannelEntry[],
  openId: string | undefined,
  { backwards, wanted }: Step,
): ChannelEntry | undefined {
  const all = backwards ? entries.toReversed() : entries;
  const at = all.findIndex((entry) => entry.channel.id === openId);
  return [...all.slice(at + 1), ...all.slice(0, Math.max(at, 0))].find(wanted);
}
