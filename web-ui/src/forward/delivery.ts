// Sends the same messages to several recipients. Each message gets its client id once, so a retry sends nothing twice.

import { type ApiError, toApiError } from "../api/errors";
import { newMessageId } from "../store/client-id";
import type { Outgoing, Source } from "./calls";

export interface Forwarding {
  messages: readonly Source[];
  /** As one transcript; else one by one. */
  combined: boolean;
  comment: string;
}

export interface Delivery<Recipient> {
  recipient: Recipient;
  /** What the server has not confirmed yet, in order. */
  pending: readonly Outgoing[];
  /** Why the last attempt stopped. */
  error: ApiError | null;
}

export interface Transport<Recipient> {
  /** The id of the recipient's conversation, which is created if necessary. */
  open: (recipient: Recipient) => Promise<string>;
  send: (channelId: string, outgoing: Outgoing) => Promise<unknown>;
}

/** The comment follows what it comments on. */
export function planDelivery<Recipient>(recipient: Recipient, forwarding: Forwarding): Delivery<Recipient> {
  const { messages, combined, comment } = forwarding;
  const copies = combined ? [{ transcript: messages }] : messages.map((copy) => ({ copy }));
  const all = [...copies, ...(comment.trim() ? [{ body: comment.trim() }] : [])];
  return { recipient, pending: all.map((one) => ({ ...one, client_id: newMessageId() })), error: null };
}

/** Sends what is pending, up to the first failure, and gives what is left. */
export async function deliver<Recipient>(
  { recipient, pending }: Delivery<Recipient>,
  transport: Transport<Recipient>,
): Promise<Delivery<Recipient>> {
  let sent = 0;
  try {
    const channelId = pending.length > 0 ? await transport.open(recipient) : "";
    for (const outgoing of pending) {
      await transport.send(channelId, outgoing);
      sent += 1;
    }
    return { recipient, pending: [], error: null };
  } catch (cause) {
    return { recipient, pending: pending.slice(sent), error: toApiError(cause) };
  }
}
