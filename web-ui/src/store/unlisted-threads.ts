// A page starts with only the latest and the unread followed threads. This finds the events that may concern any other.
import type { LiveEvent } from "../realtime/events";

/** How many of the latest followed threads a page starts with. */
export const RECENT_THREADS = 50;

export class UnlistedThreads {
  /** By channel: its last message at the start. Following a later message's thread causes an event. Null: none is unlisted. */
  private readonly lastSeqs: ReadonlyMap<string, number> | null;
  private readonly checked = new Set<string>();

  constructor(listedCount = 0, channels: readonly { channel: { id: string; last_seq: number } }[] = []) {
    this.lastSeqs =
      listedCount < RECENT_THREADS ? null : new Map(channels.map(({ channel }) => [channel.id, channel.last_seq]));
  }

  /** The thread that the user may follow and that this event makes unread. Names each thread once. */
  toCheck(event: LiveEvent): string | undefined {
    if (!this.lastSeqs) return;
    let id: string | undefined;
    if (event.event === "unread.marked" && event.from && !this.lastSeqs.has(event.channel_id)) id = event.channel_id;
    if (event.event === "message.created") {
      const { root, channel_id } = event.message;
      if (root && root.seq <= (this.lastSeqs.get(root.channel_id) ?? root.seq)) id = channel_id;
    }
    if (!id || this.checked.has(id)) return;
    this.checked.add(id);
    return id;
  }
}
