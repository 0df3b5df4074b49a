// What the application has been given, in bounded space. See "Events" in DESIGN.md.
import type { Store } from "./storage.js";
import type { ChatEvent, Message } from "./types.js";

const MARKS_MAX = 2_000;
const RECENT_MAX = 1_000;
const RECENT_CATCH_UP_MAX = 5_000;
const HASH_PRIME = 2 ** 44 - 17;

/** Identifies a message at every site, also after a resend. Messages that the server writes may have no client id. */
export const originOf = ({ sender_id, client_id, id }: Message): string =>
  `${sender_id}:${/[^0-]/.test(client_id ?? "") ? client_id : id}`;

const keyOf = (message: Message) => `${message.channel_id}:${originOf(message)}`;

/** Null for a new message, which is recognised by its seq. */
export function fingerprintOf(event: ChatEvent): number | null {
  if (event.event === "message.created") return null;
  return new TextEncoder().encode(JSON.stringify(event)).reduce((hash, byte) => (hash * 257 + byte) % HASH_PRIME, 0);
}

export class Cursor {
  site: number | null = null;
  pos: string | null = null;
  /** The history that `pos` belongs to. Without a `pos`, it has been replaced. */
  history: string | null = null;
  /** Fingerprints of the handled events that have `pos`. A resume repeats those of an unfinished change. */
  seen: number[] = [];
  /** The latest message of each channel and thread, least recently used first. */
  marks = new Map<string, { seq: number; ms: number }>();
  /** Without a mark, messages after this time are new. Null before the first start. */
  floorMs: number | null = null;
  /** The latest messages and their times, which replace the marks at another site or in another history. */
  private recent = new Map<string, number>();
  private recentFloorMs = 0;

  static load(store: Store): Cursor {
    const saved = store.load<Cursor>("cursor");
    return Object.assign(new Cursor(), saved, { marks: new Map(saved?.marks), recent: new Map(saved?.recent) });
  }

  toJSON(): unknown {
    return { ...this, marks: [...this.marks], recent: [...this.recent] };
  }

  startAt(ms: number): void {
    this.floorMs = this.recentFloorMs = ms;
  }

  moveTo(pos: string): void {
    if (pos !== this.pos) [this.pos, this.seen] = [pos, []];
  }

  leaveSite(): void {
    this.history = null;
    this.dropNumbers();
  }

  resyncReason(): string {
    if (this.pos !== null) return "expired";
    return this.history === null ? "site_changed" : "history_replaced";
  }

  /** Forgets the position and every seq. */
  dropNumbers(): void {
    this.pos = null;
    this.marks.clear();
    if (this.floorMs !== null) this.floorMs = this.recentFloorMs;
  }

  has(message: Message): boolean {
    return this.isMarked(message) || this.recent.has(keyOf(message));
  }

  /** Nothing is evicted during a catch-up, which still needs the old entries. */
  note(message: Message, live: boolean): void {
    if (this.isMarked(message)) return;
    const { channel_id: id, seq, created_ms: ms } = message;
    const mark = { seq, ms: Math.max(ms, this.marks.get(id)?.ms ?? 0) };
    this.marks.delete(id);
    this.marks.set(id, mark);
    if (this.recent.size < RECENT_CATCH_UP_MAX) this.recent.set(keyOf(message), ms);
    else this.recentFloorMs = Math.max(this.recentFloorMs, ms);
    if (!live) return;
    while (this.marks.size > MARKS_MAX) this.floorMs = Math.max(this.floorMs ?? 0, evict(this.marks).ms);
    while (this.recent.size > RECENT_MAX) this.recentFloorMs = Math.max(this.recentFloorMs, evict(this.recent));
  }

  /** The time matters after a restore, which uses a seq again. */
  private isMarked({ channel_id, seq, created_ms }: Message): boolean {
    const mark = this.marks.get(channel_id);
    return mark !== undefined && seq <= mark.seq && created_ms <= mark.ms;
  }
}

function evict<T>(map: Map<string, T>): T {
  const [key, value] = map.entries().next().value as [string, T];
  map.delete(key);
  return value;
}
