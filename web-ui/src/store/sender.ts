// Sends what the user wrote: in order per channel, with a client id that makes repeats harmless. A message leaves the
// outbox only when the server has confirmed it or the user deletes it.

import { newClientId } from "../../../sdk/typescript/src/client-id";
import * as calls from "../api/calls";
import { toApiError } from "../api/errors";
import { isThisSite } from "../api/site";
import type { Message } from "../api/types";
import type { ItemOrigin } from "../sites/refs";
import { removeOutboxItem, saveOutboxItem } from "./keep";
import type { Attached, OutboxItem } from "./state";

/** How long the upload of a file that is sent again may hold up later messages. */
const REUPLOAD_WAIT_MS = 3_000;
/** A message of a diverged tail is merged at the end of its conversation. This many are searched for it. */
const MERGED_ROWS = 200;

/** Sends an item. If its quoted message has got another seq, it is sent with that one. */
async function sendRequoting(item: OutboxItem, uploads: readonly string[]): Promise<Message> {
  try {
    return await calls.sendMessage(item, uploads);
  } catch (cause) {
    if (toApiError(cause).code !== "message_mismatch") throw cause;
    const { items } = await calls.messages(item.channel_id, {}, MERGED_ROWS);
    const quoted = items.find(({ id }) => id === item.beside?.quote_id);
    if (!quoted) throw cause;
    return calls.sendMessage({ ...item, beside: { ...item.beside, quote_seq: quoted.seq } }, uploads);
  }
}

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
  /** Sends an item that refers to another site. Throws ApiError. */
  resend: (item: OutboxItem, origin: ItemOrigin) => Promise<void>;
}

export class Sender {
  private readonly chains = new Map<string, Promise<void>>();
  private stopped = false;
  /** Items of other sites go first and in one queue: a reply needs its root, and a quote its message. */
  private resent: Promise<void> = Promise.resolve();

  constructor(private readonly options: SenderOptions) {}

  send(channelId: string, body: string, { files, beside }: Attached, origin?: ItemOrigin): void {
    this.enqueue({
      client_id: newClientId(),
      channel_id: channelId,
      body,
      ...(files.length > 0 ? { files } : {}),
      ...(Object.keys(beside).length > 0 ? { beside } : {}),
      ...(origin ? { origin } : {}),
      created_ms: Date.now(),
      status: "sending",
      code: null,
    });
  }

  /** What is unsent stays in the stored outbox. */
  stop(): void {
    this.stopped = true;
  }

  retry({ draft: _, ...item }: OutboxItem): void {
    this.enqueue({ ...item, status: "sending", code: null });
  }

  remove(item: OutboxItem): void {
    removeOutboxItem(this.options.userId, item.client_id);
    this.options.drop(item.client_id);
  }

  /** Stores and shows an item without sending it. */
  keep(item: OutboxItem): void {
    saveOutboxItem(this.options.userId, item);
    this.options.put(item);
  }

  private enqueue(item: OutboxItem): void {
    this.keep(item);
    const { origin } = item;
    if (
      origin &&
      (!isThisSite(origin.site) || origin.change || origin.forward || (origin.quote && !item.beside?.quote_seq))
    ) {
      this.resent = this.resent.then(() => {
        const sending = this.resend(item, origin);
        return item.files
          ? Promise.race([sending, new Promise<void>((go) => setTimeout(go, REUPLOAD_WAIT_MS))])
          : sending;
      });
    } else if (item.files) {
      // What is still on its way holds up no other message.
      this.options.uploaded(item).then(
        (uploads) => this.queue(item, uploads),
        (cause) => this.refused(item, cause),
      );
    } else {
      this.queue(item, []);
    }
  }

  private async resend(item: OutboxItem, origin: ItemOrigin): Promise<void> {
    try {
      if (this.options.wanted(item.client_id)) await this.options.resend(item, origin);
      if (!this.stopped) this.remove(item);
    } catch (cause) {
      this.refused(item, cause);
    }
  }

  private queue(item: OutboxItem, uploads: readonly string[]): void {
    const before = this.chains.get(item.channel_id) ?? this.resent;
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
    if (this.stopped) return;
    try {
      const message = await sendRequoting(item, uploads);
      removeOutboxItem(this.options.userId, item.client_id);
      this.options.confirmed(message);
    } catch (cause) {
      // Another node does not know the uploads: they are looked at again, and go on or begin anew.
      if (toApiError(cause).code.startsWith("upload_") && this.options.wanted(item.client_id)) this.enqueue(item);
      else this.refused(item, cause);
    }
  }

  private refused(item: OutboxItem, cause: unknown): void {
    if (this.stopped) return;
    const error = toApiError(cause);
    // A repeat may have been confirmed through the stream while this call failed.
    if (!this.options.wanted(item.client_id)) {
      removeOutboxItem(this.options.userId, item.client_id);
      return;
    }
    this.keep({ ...item, status: error.retryable ? "waiting" : "failed", code: error.code });
  }
}
