// Finds missed messages in the history when the server cannot replay its events.
import type { Connection } from "./connection.js";
import type { Cursor } from "./cursor.js";
import { hasCode } from "./errors.js";
import type { Channel, Conversation, Message, Page, Query } from "./types.js";

const PAGE_ITEMS = 200;
const ACCESS_LOST = ["channel_not_found", "not_a_member", "suspended"];

interface Latest {
  last_seq: number;
  last_ms: number;
}
type Thread = Latest & { thread_id: string };

export class CatchUp {
  constructor(
    private readonly connection: Connection,
    private readonly cursor: Cursor,
  ) {}

  /** Marks everything that exists now as old, by the server's clock. */
  async skipHistory(): Promise<void> {
    const { items } = await this.fetch<Conversation>("/channels");
    let ms = Math.max(0, ...items.map(({ channel }) => channel.last_ms));
    for (const { channel } of items) {
      this.cursor.marks.set(channel.id, { seq: channel.last_seq, ms: channel.last_ms });
      if (channel.last_seq === 0) continue;
      for await (const thread of this.threads(channel.id, ms)) ms = Math.max(ms, thread.last_ms);
    }
    this.cursor.startAt(ms);
  }

  async *missed(): AsyncGenerator<Message> {
    for (const { channel, member } of (await this.fetch<Conversation>("/channels")).items) {
      const floorMs = Math.max(this.cursor.floorMs ?? 0, member.joined_ms - 1);
      // A mark may be from an earlier membership.
      for await (const message of this.withThreads(channel, floorMs))
        if (message.created_ms >= member.joined_ms) yield message;
    }
  }

  private async *withThreads(channel: Channel, floorMs: number): AsyncGenerator<Message> {
    yield* this.messages(channel.id, channel, floorMs);
    for await (const thread of this.threads(channel.id, floorMs))
      yield* this.messages(thread.thread_id, thread, floorMs);
  }

  private async *threads(id: string, afterMs: number): AsyncGenerator<Thread> {
    let cursor: string | null = null;
    do {
      const page: Page<Thread> = await this.fetch(`/channels/${id}/threads`, {
        after_ms: afterMs,
        cursor,
        limit: PAGE_ITEMS,
      });
      yield* page.items;
      cursor = page.next_cursor;
    } while (cursor);
  }

  private async *messages(id: string, latest: Latest, floorMs: number): AsyncGenerator<Message> {
    const path = `/channels/${id}/messages`;
    const mark = this.cursor.marks.get(id);
    const sinceMs = mark?.ms ?? floorMs;
    let after = Math.min(mark?.seq ?? latest.last_seq, latest.last_seq);
    // Goes back to the first new message. With a mark, there is one before it only after a restore.
    while (after > 0 && latest.last_ms > sinceMs) {
      const { items } = await this.fetch<Message>(path, { before: after + 1, limit: PAGE_ITEMS });
      const first = items.find((message) => message.created_ms > sinceMs);
      if (!first) break;
      after = first.seq - 1;
    }
    while (after < latest.last_seq) {
      const { items } = await this.fetch<Message>(path, { after, limit: PAGE_ITEMS });
      yield* items.filter((message) => mark || message.created_ms > floorMs);
      after = items[items.length - 1]?.seq ?? latest.last_seq;
    }
  }

  private async fetch<T>(path: string, query?: Query): Promise<Page<T>> {
    try {
      return await this.connection.json("GET", path, { query, site: this.cursor.site });
    } catch (error) {
      if (ACCESS_LOST.some((code) => hasCode(error, code))) return { items: [], next_cursor: null };
      throw error;
    }
  }
}
