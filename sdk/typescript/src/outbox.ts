// Sends messages once and in order, with one batch in flight. See "Outbox" in DESIGN.md.
import { newClientId } from "./client-id.js";
import type { Connection } from "./connection.js";
import { ApiError, problemToError } from "./errors.js";
import { isOtherSite } from "./nodes.js";
import type { Message, MessagePage, MessageUpdate, SendFields } from "./types.js";

const QUEUE_MAX = 10_000;
const BATCH_ITEMS_MAX = 64;
const BATCH_BYTES_MAX = 120_000;
/** The last minute is resent even if it is safe, because the client may have moved to a third site. */
const RESEND_MS = 60_000;
const RESEND_MS_MAX = 7 * 86_400_000;
/** With one batch, these are the 256 sends that the server deduplicates. */
const RESEND_MAX = 192;
const INVALID_STATUSES = [400, 413, 422];

interface Item {
  channel_id: string;
  message: SendFields;
  site: number | null;
}

interface Entry {
  item: Item;
  /** The number in its storage key; absent in a resend. */
  index?: number;
  /** In a resend that the server may no longer deduplicate: the original's id, to look for first. */
  originalId?: string | undefined;
  resolve?: (message: Message) => void;
  reject?: (error: unknown) => void;
}

/** A message that `site` has acknowledged. */
interface Sent {
  item: Item;
  site: number | null;
  id: string;
  createdMs: number;
  sentMs: number;
}

type Result = { message?: Message; error?: { status: number } };

const bytesOf = (item: Item) => new TextEncoder().encode(JSON.stringify(item)).length;

export class Outbox {
  private readonly queue: Entry[] = [];
  private sent: Sent[] = [];
  private lostMs: number | undefined;
  private tail: number;
  private running = false;
  /** This many entries go one by one, to find the one that made its batch invalid. */
  private suspects = 0;

  constructor(private readonly connection: Connection) {
    const { store, nodes } = connection;
    for (this.tail = store.load<number>("outbox") ?? 0; ; this.tail += 1) {
      const item = store.load<Item>(`outbox-${this.tail}`);
      if (!item) break;
      this.queue.push({ item, index: this.tail });
    }
    const firstNew = this.tail;
    // The storage's user must not send what another user has queued.
    connection.onWrongUser = () => {
      while (this.tail > firstNew) store.remove(`outbox-${--this.tail}`);
    };
    nodes.onSiteChange = (lostMs) => {
      this.lostMs = lostMs;
      void this.drain();
    };
  }

  add(channelId: string, fields: SendFields): Promise<Message> {
    return new Promise((resolve, reject) => {
      this.connection.checkOpen();
      const message = JSON.parse(JSON.stringify({ ...fields, client_id: fields.client_id ?? newClientId() }));
      const item = { channel_id: channelId, message, site: this.connection.nodes.site };
      if (this.queue.length >= QUEUE_MAX) throw new ApiError({ code: "outbox_full" });
      if (bytesOf(item) > BATCH_BYTES_MAX) throw new ApiError({ code: "body_too_large", status: 413 });
      this.connection.store.save(`outbox-${this.tail}`, item);
      this.queue.push({ item, index: this.tail++, resolve, reject });
      void this.drain();
    });
  }

  /** A resend must not bring back a text that this client has since edited or deleted. */
  noteChange(message: Message): Message {
    if (message.deleted_ms != null) this.sent = this.sent.filter(({ id }) => id !== message.id);
    for (const { id, item } of this.sent) if (id === message.id) item.message.body = message.body;
    return message;
  }

  /** A resend must not bring back buttons that were replaced. */
  noteUpdate(message: Message, { body, actions }: MessageUpdate): void {
    for (const { item } of this.sent.filter(({ id }) => id === message.id)) {
      if (body != null) item.message.body = body;
      if (actions) item.message.actions = actions.buttons.length > 0 ? actions : undefined;
    }
  }

  async drain(): Promise<void> {
    if (this.running) return;
    this.running = true;
    while (!this.connection.failure) {
      this.queueResends();
      if (this.queue.length === 0) break;
      const unsure = this.queue.find(({ originalId }) => originalId);
      await (unsure ? this.dropIfPresent(unsure) : this.sendBatch()).catch((error) => this.connection.recover(error));
    }
    for (const entry of this.queue.splice(0)) entry.reject?.(this.connection.failure);
    this.running = false;
  }

  private queueResends(): void {
    const { lostMs } = this;
    if (lostMs === undefined) return;
    this.lostMs = undefined;
    const { safe } = this.connection;
    const resends = this.sent.splice(0).flatMap(({ item, site, id, createdMs, sentMs }): Entry[] => {
      if (sentMs > lostMs - RESEND_MS) return [{ item }];
      const isSafe = safe?.site === site && createdMs < safe.before_ms;
      return isSafe || sentMs < lostMs - RESEND_MS_MAX ? [] : [{ item, originalId: id }];
    });
    this.queue.unshift(...resends);
  }

  private async dropIfPresent(entry: Entry): Promise<void> {
    const query = { around_id: entry.originalId, limit: 1 };
    try {
      const page = await this.connection.json<MessagePage>("GET", `/channels/${entry.item.channel_id}/messages`, {
        query,
      });
      if (page.items.some(({ id }) => id === entry.originalId)) this.queue.splice(this.queue.indexOf(entry), 1);
    } catch (error) {
      if (!(error instanceof ApiError && [403, 404].includes(error.status))) throw error;
    }
    entry.originalId = undefined;
  }

  private async sendBatch(): Promise<void> {
    const { site } = this.connection.nodes;
    const items = [];
    let bytes = 0;
    for (const { item } of this.queue.slice(0, this.suspects > 0 ? 1 : BATCH_ITEMS_MAX)) {
      // At another site, a seq names another message.
      const moved = isOtherSite(item.site, site);
      bytes += bytesOf(item);
      if (bytes > BATCH_BYTES_MAX || (moved && item.message.forward)) break;
      items.push({
        channel_id: item.channel_id,
        message: moved ? { ...item.message, quote_seq: undefined, quote_id: undefined } : item.message,
      });
    }
    if (items.length === 0) return this.settle([new ApiError({ code: "site_changed" })]);
    try {
      const results = await this.connection.json<{ items: Result[] }>("POST", "/messages", { body: { items }, site });
      this.settle(results.items.map(({ message, error }) => message ?? problemToError(error?.status ?? 0, error)));
    } catch (error) {
      if (!(error instanceof ApiError && INVALID_STATUSES.includes(error.status))) throw error;
      if (items.length === 1) this.settle([error]);
      else this.suspects = items.length;
    }
  }

  private settle(results: (Message | ApiError)[]): void {
    const { store, nodes, onError } = this.connection;
    const indexes = this.queue.slice(0, results.length).flatMap(({ index }) => index ?? []);
    if (indexes.length > 0) store.save("outbox", Math.max(...indexes) + 1);
    for (const index of indexes) store.remove(`outbox-${index}`);
    for (const result of results) {
      const { item, resolve, reject = onError } = this.queue.shift() as Entry;
      if (result instanceof ApiError) reject(result);
      else {
        this.sent.push({ item, site: nodes.site, id: result.id, createdMs: result.created_ms, sentMs: Date.now() });
        resolve?.(result);
      }
    }
    this.sent = this.sent.slice(-RESEND_MAX);
    this.suspects = Math.max(0, this.suspects - results.length);
  }
}
