// Sends what the user wrote: in order per channel, with a client id that makes repeats harmless. A message leaves the
// outbox only when the server has confirmed it or the user deletes it.

import * as calls from "../api/calls";
import { ApiError, NETWORK_ERROR, toApiError } from "../api/errors";
import { isThisSite } from "../api/site";
import type { Message } from "../api/types";
import type { ItemOrigin } from "../sites/refs";
import { newMessageId } from "./client-id";
import { removeOutboxItem, saveOutboxItem } from "./keep";
import type { Attached, OutboxItem } from "./state";

/** How long the upload of a file that is sent again at another site may hold up later messages. */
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
  /** Takes over the server's answer. Throws ApiError. */
  confirm: (sending: Promise<Message>) => Promise<unknown>;
  /** What is neither confirmed nor deleted, the oldest first. */
  outbox: () => readonly OutboxItem[];
  /** The uploads of its files, once all have arrived. Throws ApiError. */
  uploaded: (item: OutboxItem) => Promise<string[]>;
  /** Makes a request over the WebSocket; false unless it was confirmed. */
  ask?: (request: Record<string, unknown>) => Promise<boolean>;
  /** Sends an item that refers to another site. Throws ApiError. */
  resend: (item: OutboxItem, origin: ItemOrigin) => Promise<void>;
}

/** The origin of an item whose numbers have to be looked up again at this site. */
function foreignOrigin({ origin, beside }: OutboxItem): ItemOrigin | undefined {
  const isForeign =
    origin && (!isThisSite(origin.site) || origin.change || origin.forward || (origin.quote && !beside?.quote_seq));
  return isForeign ? origin : undefined;
}

const holdsUp = (item: OutboxItem): boolean => item.status !== "failed" && !item.yields;

/** The earlier item that this one waits for. Items of other sites go before all: a reply needs its root, and a quote its message. */
export function blockerOf(outbox: readonly OutboxItem[], item: OutboxItem): OutboxItem | undefined {
  const isAhead = (other: OutboxItem) =>
    other.channel_id === item.channel_id || (other.status === "sending" && foreignOrigin(other));
  return outbox.slice(0, Math.max(0, outbox.indexOf(item))).find((other) => holdsUp(other) && isAhead(other));
}

export class Sender {
  /** The attempts under way, by client ID. */
  private readonly attempts = new Map<string, Promise<void>>();
  /** By client ID. Files upload while their message waits for its turn. */
  private readonly uploads = new Map<string, Promise<string[]>>();
  private stopped = false;

  constructor(private readonly options: SenderOptions) {}

  send(channelId: string, body: string, { files, beside }: Attached, origin?: ItemOrigin): void {
    this.retry({
      client_id: newMessageId(),
      channel_id: channelId,
      body,
      ...(files.length > 0 ? { files } : {}),
      ...(Object.keys(beside).length > 0 ? { beside } : {}),
      ...(origin ? { origin } : {}),
      // The outbox is ordered by it, and the clock may go back.
      created_ms: Math.max(Date.now(), (this.options.outbox().at(-1)?.created_ms ?? 0) + 1),
      status: "sending",
      code: null,
    });
  }

  /** What is unsent stays in the stored outbox. */
  stop(): void {
    this.stopped = true;
  }

  /** Sends an item, after those that wait before it. */
  retry(item: OutboxItem): void {
    this.retryWaiting(item.channel_id);
    this.enqueue(item);
  }

  /** In one conversation, or in all. */
  retryWaiting(channelId?: string): void {
    for (const item of this.options.outbox())
      if (item.status === "waiting" && item.channel_id === (channelId ?? item.channel_id)) this.enqueue(item);
  }

  letPass({ client_id }: OutboxItem): void {
    this.update(client_id, { yields: true });
  }

  /** Waits for a conversation's items, up to the first that has files. Throws ApiError if one has to wait for the server. */
  async flush(channelId: string): Promise<void> {
    this.retryWaiting(channelId);
    while (!this.stopped) {
      this.advance();
      const head = this.options.outbox().find((item) => item.channel_id === channelId && holdsUp(item));
      if (head?.status === "waiting") throw new ApiError({ code: head.code ?? NETWORK_ERROR });
      const attempt = head && !head.files && this.attempts.get(head.client_id);
      if (!attempt) return;
      await attempt;
    }
  }

  remove(item: OutboxItem): void {
    this.options.drop(item.client_id);
  }

  /** Stores and shows an item without sending it. */
  keep(item: OutboxItem): void {
    saveOutboxItem(this.options.userId, item);
    this.options.put(item);
  }

  /** To be called after each change of the outbox, with what it was before. The stream and fetched pages confirm items too. */
  follow(before: readonly OutboxItem[]): void {
    if (this.stopped) return;
    for (const { client_id, channel_id } of before.filter((item) => !this.find(item.client_id))) {
      removeOutboxItem(this.options.userId, client_id);
      this.uploads.delete(client_id);
      queueMicrotask(() => this.retryWaiting(channel_id));
    }
    queueMicrotask(() => this.advance());
  }

  private find(clientId: string): OutboxItem | undefined {
    return this.options.outbox().find((item) => item.client_id === clientId);
  }

  private update(clientId: string, change: Partial<OutboxItem>): void {
    const item = this.find(clientId);
    if (item && !this.stopped) this.keep({ ...item, ...change });
  }

  private enqueue({ draft: _, ...item }: OutboxItem): void {
    this.keep({ ...item, status: "sending", code: null });
    if (item.files && !foreignOrigin(item)) this.upload(item).catch(() => undefined);
  }

  private upload(item: OutboxItem): Promise<string[]> {
    const uploads = this.uploads.get(item.client_id) ?? this.options.uploaded(item);
    this.uploads.set(item.client_id, uploads);
    return uploads;
  }

  /** Starts each item whose turn it is. One behind a waiting item waits too. */
  private advance(): void {
    const outbox = this.stopped ? [] : this.options.outbox();
    for (const item of outbox.filter(
      ({ status, client_id }) => status === "sending" && !this.attempts.has(client_id),
    )) {
      const blocker = blockerOf(outbox, item);
      if (blocker?.status === "waiting") this.update(item.client_id, { status: "waiting", code: blocker.code });
      if (blocker) continue;
      const attempt = this.attempt(item).finally(() => {
        this.attempts.delete(item.client_id);
        this.advance();
      });
      this.attempts.set(item.client_id, attempt);
    }
  }

  private async attempt(item: OutboxItem): Promise<void> {
    const origin = foreignOrigin(item);
    if (origin && item.files) setTimeout(() => this.letPass(item), REUPLOAD_WAIT_MS);
    try {
      await (origin ? this.options.resend(item, origin) : this.deliver(item));
      if (!this.stopped) this.remove(item);
    } catch (cause) {
      const { retryable, code } = toApiError(cause);
      this.update(item.client_id, { status: retryable ? "waiting" : "failed", code });
    }
  }

  private async deliver(item: OutboxItem): Promise<void> {
    const { channel_id, client_id, body, beside: { mentions, ...others } = {} } = item;
    const uploads = item.files ? await this.upload(item).finally(() => this.uploads.delete(client_id)) : [];
    // The socket takes only text. The message's event comes before the answer, and takes the item out of the outbox.
    if (!item.files && Object.keys(others).length === 0)
      await this.options.ask?.({ op: "send", channel_id, client_id, body, mentions });
    if (this.stopped || !this.find(client_id)) return;
    try {
      await this.options.confirm(sendRequoting(item, uploads));
    } catch (cause) {
      // Another node does not know the uploads: they are looked at again, and go on or begin anew.
      if (!toApiError(cause).code.startsWith("upload_") || !this.find(client_id)) throw cause;
      await this.deliver(item);
    }
  }
}
