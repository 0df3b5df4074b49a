// The end of a message's client ID says whether sending it marks the conversation as read.
import { newClientId } from "../../../sdk/typescript/src/client-id";
import type { Message } from "../api/types";

const KEEP_UNREAD_END = "6b656570";
const SCHEDULED_END = "706c-616e6e656421";

/** For every message of the page: only the timeline knows what the user has seen. */
export const newMessageId = (): string => newClientId().slice(0, -KEEP_UNREAD_END.length) + KEEP_UNREAD_END;

/** Whether a message moves its author's read mark from `readSeq` to itself. The server sends no event for that. */
export const isReadBySending = ({ seq, client_id }: Pick<Message, "seq" | "client_id">, readSeq: number): boolean =>
  readSeq + 1 >= seq || !(client_id.endsWith(KEEP_UNREAD_END) || client_id.endsWith(SCHEDULED_END));
