// Sends what the user wrote: in order per channel, with a client id that makes repeats harmless. A message leaves the
// outbox only when the server has confirmed it or the user deletes it.
import * as calls from "../api/calls";
import { toApiError } from "../api/errors";
import type { Message } from "../api/types";
import { removeOutboxItem, saveOutboxItem } from "./keep";
import type { Attachment, OutboxItem, SentBeside } from "./state";

export interface SenderOptions {
  userId: string;
  /** Shows the item as it is now. */
  put: (item: OutboxItem) => void;
  drop: (clientId: string) => void;
  /** The server confirmed the message. */
  confirmed: (message: Message) => void;
  /** The item is still wanted (not deleted, not confirmed by the stream meanwhile). */
  wanted: (clientId: string) => boolean;
  /** The uploads of its files, once all have arrived. Throws ApiError. */
  uploaded: (item: OutboxItem) => Promise<string[]>;
  /** Makes a request over the WebSocket; false unless it was confirmed. */
  ask?: (request: Record<string, unknown>) => Promise<boolean>;
}

export class Sender {
  private readonly chains = new Map<string, Promise<void>>();

  constructor(private readonly options: SenderOptions) {}

  send(channelId: string, body: string, files: readonly Attachment[] = [], beside: SentBeside = {}): void {
    this.enqueue({
      client_id: newClientId(),
      channel_id: channelId,
      body,
      ...(files.length > 0 ? { files } : {}),
      ...(Object.keys(beside).length > 0 ? { beside } : {}),
      created_ms: Date.now(),
      status: "sending",
      code: null,
    });
  }

  retry(item: OutboxItem): void {
    this.enqueue({ ...item, status: "sending", code: null });
  }

  remove(item: OutboxItem): void {
    removeOutboxItem(this.options.userId, item.client_id);
    this.options.drop(item.client_id);
  }

  private enqueue(item: OutboxItem): void {
    saveOutboxItem(this.options.userId, item);
    this.options.put(item);
    if (item.files) {
      // What is still on its way holds up no other message.
      this.options.uploaded(item).then(
        (uploads) => this.queue(item, uploads),
        (cause) => this.refused(item, cause),
      );
    } else {
      this.queue(item, []);
    }
  }

  private queue(item: OutboxItem, uploads: readonly string[]): void {
    const before = this.chains.get(item.channel_id) ?? Promise.resolve();
    this.chains.set(
      item.channel_id,
      before.then(() => this.deliver(item, uploads)),
    );
  }

  private async deliver(item: OutboxItem, uploads: readonly string[]): Promise<void> {
    const { channel_id, client_id, body, beside: { mentions, ...others } = {} } = item;
    // The socket takes only text. The message's event comes before the answer, and takes the item out of the outbox.
    if (this.options.ask && !item.files && Object.keys(others).length === 0 && this.options.wanted(client_id))
      await this.options.ask({ op: "send", channel_id, client_id, body, mentions });
    if (!this.options.wanted(client_id)) {
      removeOutboxItem(this.options.userId, client_id);
      return;
    }
    try {
      const message = await calls.sendMessage(item, uploads);
      removeOutboxItem(this.options.userId, item.client_id);
      this.options.confirmed(message);
    } catch (cause) {
      // Another node does not know the uploads: they are looked at again, and go on or begin anew.
      if (toApiError(cause).code.startsWith("upload_") && this.options.wanted(item.client_id)) this.enqueue(item);
      else this.refused(item, cause);
    }
  }

  private refused(item: OutboxItem, cause: unknown): void {
    const error = toApiError(cause);
    // A repeat may have been confirmed through the stream while this call failed.
    if (!this.options.wanted(item.client_id)) {
      removeOutboxItem(this.options.userId, item.client_id);
      return;
    }
    const kept: OutboxItem = { ...item, status: error.retryable ? "waiting" : "failed", code: error.code };
    saveOutboxItem(this.options.userId, kept);
    this.options.put(kept);
  }
}

/** A random UUID (v4); `crypto.randomUUID` needs a secure context, this does not. */
export function newClientId(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40;
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
  const hex = Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`;
}
