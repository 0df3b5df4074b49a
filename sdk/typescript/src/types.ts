// The main fields of the server's records. Records are passed on unchanged, so they also have every other field of the API.

export interface Fields {
  [field: string]: unknown;
}

export interface HeaderMap {
  get(name: string): string | null;
}

export interface User extends Fields {
  id: string;
  display_name: string;
  role: string;
}

export interface Channel extends Fields {
  id: string;
  name: string;
  kind: string;
  last_seq: number;
  last_ms: number;
}

export interface Conversation extends Fields {
  channel: Channel;
  member: { read_seq: number; joined_ms: number };
  deleted_seqs?: number[];
  unread: number;
}

export interface MessageFile extends Fields {
  id: string;
  name: string;
  media_type: string;
  bytes: number;
}

export interface Message extends Fields {
  id: string;
  /** For a reply in a thread, the id of the thread. */
  channel_id: string;
  seq: number;
  sender_id: string;
  client_id: string;
  body: string;
  version: number;
  created_ms: number;
  deleted_ms?: number | null;
  data?: Fields;
  files?: MessageFile[];
  mentions?: { user_id: string; name: string }[];
  reactions?: { emoji: string; count: number; mine?: boolean }[];
  root?: { channel_id: string; seq: number };
  thread?: { id: string; last_seq: number };
}

export interface MessagePage<M = Message> {
  items: M[];
  has_before: boolean;
  has_after: boolean;
  /** The messages below it have expired. Absent: 1. */
  first_seq?: number | null;
}

export interface Page<T> extends Fields {
  items: T[];
  next_cursor: string | null;
}

export interface FormField {
  id: string;
  label: string;
  type?: "text" | "multiline" | "number" | "date" | "select";
  required?: boolean;
  options?: string[];
}

export interface Button {
  id: string;
  label: string;
  style?: "default" | "primary" | "danger";
  /** With fields, the button opens a form. */
  fields?: FormField[];
}

export interface Actions {
  /** In an update, an empty list removes the buttons. */
  buttons: Button[];
  /** Who may press; by default every member. */
  user_ids?: string[] | null;
  /** Accepts further presses while one is pending. */
  concurrent?: boolean;
}

export interface Press extends Fields {
  id: string;
  button_id: string;
  /** The form's entries, by field id. */
  values: Record<string, string>;
  user: User;
  /** As it is now. */
  message: Message;
  created_ms: number;
  /** The message is no longer what the user saw. */
  message_changed: boolean;
  superseded: boolean;
}

export interface MessageUpdate {
  body?: string;
  actions?: Actions;
}

export interface Completion extends MessageUpdate {
  outcome?: "done" | "failed" | "superseded";
  /** Up to 200 characters, shown only to the user who pressed. */
  notice?: string;
}

export interface ReplyFields extends SendFields {
  /** Replies in the message's thread, which is opened if necessary. */
  thread?: boolean;
}

export interface SendFields extends Fields {
  client_id?: string;
  actions?: Actions;
  data?: Fields;
  /** Upload ids. */
  files?: string[];
  quote_seq?: number;
  /** The id of the quoted message. The send fails if `quote_seq` names another. */
  quote_id?: string;
}

export interface ChatEvent extends Fields {
  event: string;
  pos?: string;
  message?: Message;
}

export type Query = Record<string, string | number | boolean | null | undefined>;
