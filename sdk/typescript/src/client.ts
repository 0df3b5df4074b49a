// The client of one user or bot.
import { Connection, type Options, type RequestOptions } from "./connection.js";
import { originOf } from "./cursor.js";
import { ApiError, hasCode } from "./errors.js";
import { Events } from "./events.js";
import { download, upload } from "./files.js";
import { Outbox } from "./outbox.js";
import { Presses, WAKE_EVENTS } from "./presses.js";
import { type Context, deriveId, Replies } from "./replies.js";
import { Serial } from "./serial.js";
import { browserTransport, type Transport } from "./transport.js";
import type {
  ChatEvent,
  Completion,
  Conversation,
  Fields,
  Message,
  MessageFile,
  MessagePage,
  MessageUpdate,
  Page,
  Press,
  Query,
  ReplyFields,
  SendFields,
  User,
} from "./types.js";

/** The next event waits for a promise that the handler returns. */
export type Handler<T> = (value: T) => unknown;
export type PressHandler =
  | ((press: Press) => Completion | undefined | Promise<Completion | undefined>)
  | ((press: Press) => void | Promise<void>);

function requireHandler<T>(handler: T): T {
  if (typeof handler === "function" && !Object.prototype.toString.call(handler).includes("Generator")) return handler;
  throw new ApiError({ code: "invalid_option", detail: "A handler must be a function without yield." });
}

const pathOf = ({ channel_id, seq }: Message) => `/channels/${channel_id}/messages/${seq}`;
/** Has the server refuse a seq that names another message by now. */
const idQuery = ({ id }: Message) => ({ message_id: id });

export class Client {
  private readonly connection: Connection;
  private readonly outbox: Outbox;
  private readonly eventHandlers: Handler<ChatEvent>[] = [];
  private readonly messageHandlers: Handler<Message>[] = [];
  private readonly mentionHandlers: Handler<Message>[] = [];
  private readonly presses: Presses;
  private readonly replies = new Replies(this.createContext());
  private readonly turns = new Serial();
  private readonly preparations = new Serial();
  private pressHandler: PressHandler | undefined;
  private starting: Promise<void> | undefined;
  /** Set by a successful start. Resolves when the handlers have ended and the storage is free. */
  private ended: Promise<void> | undefined;

  constructor(options: Options) {
    this.connection = new Connection(options, this.createTransport(options.ca), "/me/sites");
    try {
      this.connection.store.claim();
      this.outbox = new Outbox(this.connection);
      this.presses = new Presses(this.connection, this.outbox, this.turns, (press) =>
        this.replies.deliver<unknown>(`press:${press.id}`, true, () => this.pressHandler?.(press)),
      );
    } catch (error) {
      this.connection.close();
      throw error;
    }
  }

  /** Handles every event, including unknown ones and `resync`. */
  onEvent(handler: Handler<ChatEvent>): void {
    this.eventHandlers.push(requireHandler(handler));
  }

  /** Handles new messages and thread replies from others. */
  onMessage(handler: Handler<Message>): void {
    this.messageHandlers.push(requireHandler(handler));
  }

  /** Handles new messages from others that mention this user by name. */
  onMention(handler: Handler<Message>): void {
    this.mentionHandlers.push(requireHandler(handler));
  }

  /** Handles presses of this bot's buttons. What it returns completes the press. */
  onPress(handler: PressHandler): void {
    if (this.pressHandler)
      throw new ApiError({ code: "invalid_option", detail: "A client has only one press handler." });
    this.pressHandler = requireHandler(handler);
    this.wakePresses();
  }

  /** Receives the errors of handlers and background work, which are otherwise logged. */
  onError(handler: (error: unknown) => void): void {
    this.connection.onError = (error) => {
      Promise.resolve(error)
        .then(handler)
        .catch((failure) => console.error("holdfast:", failure));
    };
  }

  /** Starts events and sends the stored outbox. Resolves once no later event can be missed. */
  async start(): Promise<void> {
    void this.outbox.drain();
    this.starting ??= this.startEvents().catch((error) => {
      this.starting = undefined;
      throw error;
    });
    await this.starting;
  }

  /** Starts, however long the server is away, and waits for `close`. Rejects with an error that stops the client. */
  async run(): Promise<void> {
    const { connection } = this;
    do await this.start().catch((error) => connection.recover(error));
    while (!this.starting && !connection.failure);
    await this.starting;
    await this.ended;
    if (!hasCode(connection.failure, "closed")) throw connection.failure;
  }

  /** Stops everything. Unsent messages stay in the storage. */
  close(): void {
    this.connection.close();
  }

  /** Queues a message for a channel or thread, and resolves when the server has stored it. */
  send(channelId: string, body: string, fields: SendFields = {}): Promise<Message> {
    return this.outbox.add(channelId, { ...fields, body });
  }

  /** Answers beside the question, or in its `thread`. A handler that runs again repeats no reply. */
  async reply(question: Message, body: string, options: ReplyFields = {}, key = ""): Promise<Message> {
    const { thread, ...fields } = { ...options };
    const [scope, origin] = [thread && !question.root ? "thread" : "reply", originOf(question)];
    const name = this.replies.nameReply(scope, origin, key);
    const findChannel = async () => (thread ? this.openThread(question) : question.channel_id);
    const sent = await this.sendNamed(name ?? `${scope}:${origin}:`, findChannel, body, fields);
    if (name || sent.body === body || fields.forward) return sent;
    // The server returned an earlier reply.
    return this.sendNamed(`${scope}#text:${origin}:${body}`, findChannel, body, fields);
  }

  /** Sends a direct message. A message or press handler that runs again does not repeat it. */
  sendDirect(userId: string, body: string, fields: SendFields = {}): Promise<Message> {
    const findChannel = async () =>
      (await this.request<Conversation>("POST", "/channels/direct", { body: { user_id: userId } })).channel.id;
    return this.sendNamed(fields.client_id ? undefined : this.replies.nameDirect(userId), findChannel, body, fields);
  }

  /** Replaces the `body` or the `actions` of this bot's message. One with buttons has no edit window. */
  async update(message: Message, fields: MessageUpdate): Promise<Message> {
    const path = `${pathOf(await this.locate(message))}/actions`;
    const updated = await this.request<Message>("PATCH", path, { body: fields, query: idQuery(message) });
    this.outbox.noteUpdate(message, fields);
    return updated;
  }

  /** Calls any route. `path` is relative to `/api/v1`. */
  request<T = Fields>(method: string, path: string, options: RequestOptions = {}): Promise<T> {
    return this.connection.json(method.toUpperCase(), path, options);
  }

  async me(): Promise<User> {
    return (await this.connection.json<{ user: User }>("GET", "/me", { site: null })).user;
  }

  async conversations(): Promise<Conversation[]> {
    const { items } = await this.connection.json<Page<Conversation>>("GET", "/channels", { site: null });
    return items.map((entry) => ({
      ...entry,
      unread: Math.max(0, entry.channel.last_seq - entry.member.read_seq - (entry.deleted_seqs?.length ?? 0)),
    }));
  }

  /** A page of a channel or thread. `query` takes `limit`, and a seq as `before`, `after` or `around`. */
  history(channelId: string, query: Query = {}): Promise<MessagePage> {
    return this.request("GET", `/channels/${channelId}/messages`, { query });
  }

  /** Returns the id of the message's thread, which works like a channel id. */
  async openThread(message: Message): Promise<string> {
    if (message.root) return message.channel_id;
    const path = `${pathOf(await this.locate(message))}/thread`;
    const call = { query: idQuery(message), repeatable: true };
    return (await this.connection.json<{ root: Required<Message> }>("POST", path, call)).root.thread.id;
  }

  async edit(message: Message, body: string): Promise<Message> {
    return this.outbox.noteChange(await this.change("PATCH", message, { body }, (current) => current.body === body));
  }

  async delete(message: Message): Promise<Message> {
    return this.outbox.noteChange(
      await this.change("DELETE", message, undefined, (current) => current.deleted_ms != null),
    );
  }

  async react(message: Message, emoji: string): Promise<void> {
    const path = `${pathOf(await this.locate(message))}/reactions/${encodeURIComponent(emoji)}`;
    await this.request("PUT", path, { query: idQuery(message) });
  }

  async unreact(message: Message, emoji: string): Promise<void> {
    const path = `${pathOf(await this.locate(message))}/reactions/${encodeURIComponent(emoji)}`;
    await this.request("DELETE", path, { query: idQuery(message) });
  }

  async markRead(message: Message): Promise<void> {
    const { channel_id, seq } = await this.locate(message);
    await this.request("POST", `/channels/${channel_id}/read`, { body: { seq }, query: idQuery(message) });
  }

  /** For the next page, pass `next_cursor` as `before`. */
  search(text: string, query: Query = {}): Promise<Page<{ message: Message } & Fields>> {
    return this.request("GET", "/search", { query: { ...query, q: text } });
  }

  /** Returns the upload id, for the `files` of a message. */
  upload(name: string, content: Blob, onProgress?: (bytes: number) => void): Promise<string> {
    return upload(this.connection, new File([content], name), onProgress);
  }

  async download(message: Message, file: MessageFile): Promise<Blob> {
    return download(this.connection, pathOf(await this.locate(message)), file);
  }

  /** @internal */
  protected createTransport(ca: string | undefined): Transport {
    return browserTransport(ca);
  }

  /** @internal */
  protected createContext(): Context | undefined {
    return undefined;
  }

  private async startEvents(): Promise<void> {
    const { connection, turns } = this;
    const { id } = await this.me();
    if (this.pressHandler) await this.presses.fetch();
    const events = await new Events(connection, id, (event) => turns.run(() => this.dispatch(event, id))).start();
    connection.store.retain();
    this.ended = events.ended?.then(() =>
      turns.run(() => {
        connection.store.release();
        this.replies.close();
      }),
    );
    this.wakePresses();
  }

  private wakePresses(): void {
    if (this.ended && this.pressHandler) void this.presses.wake();
  }

  /** Sends with a client id derived from `name`. Calls that are not awaited keep their order. */
  private async sendNamed(
    name: string | undefined,
    findChannel: () => Promise<string>,
    body: string,
    fields: SendFields,
  ): Promise<Message> {
    const [channelId, client_id] = await this.preparations.run(() =>
      Promise.all([this.connection.persist(findChannel), name ? deriveId(name) : fields.client_id]),
    );
    return this.send(channelId, body, { ...fields, client_id });
  }

  /** The application may have the message from another site, where its seq and version differ. */
  private async locate(message: Message): Promise<Message> {
    if (this.connection.nodes.isSingleSite()) return message;
    const { items } = await this.history(message.channel_id, { around_id: message.id, limit: 3 });
    const found = items.find(({ id }) => id === message.id);
    if (!found) throw new ApiError({ code: "message_not_found", status: 404 });
    return found.body === message.body ? found : { ...message, seq: found.seq };
  }

  private async change(
    method: string,
    message: Message,
    body: unknown,
    isDone: (current: Message) => boolean,
  ): Promise<Message> {
    const found = await this.locate(message);
    try {
      return await this.request(method, pathOf(found), {
        body,
        query: idQuery(message),
        headers: { "if-match": `"${found.version}"` },
      });
    } catch (error) {
      // An attempt whose response was lost may have made the change.
      const current = error instanceof ApiError && (error.current as Message | undefined);
      if (current && isDone(current)) return current;
      throw error;
    }
  }

  private async dispatch(event: ChatEvent, userId: string): Promise<boolean> {
    if (WAKE_EVENTS.includes(event.event)) this.wakePresses();
    const { message } = event;
    if (event.event !== "message.created" || !message) {
      await this.callHandlers(this.eventHandlers, event);
      return false;
    }
    return this.replies.deliver(originOf(message), false, async () => {
      await this.callHandlers(this.eventHandlers, event);
      return this.dispatchMessage(message, userId);
    });
  }

  private async dispatchMessage(message: Message, userId: string): Promise<boolean> {
    if (message.sender_id === userId || message.deleted_ms || message.copy_of) return false;
    const mentioned = message.mentions?.some(({ user_id }) => user_id === userId);
    const handlers = [...this.messageHandlers, ...(mentioned ? this.mentionHandlers : [])];
    await this.callHandlers(handlers, message);
    return handlers.length > 0;
  }

  private async callHandlers<T>(handlers: Handler<T>[], value: T): Promise<void> {
    for (const handler of handlers) {
      this.connection.checkOpen();
      try {
        await handler(value);
      } catch (error) {
        // An event that was interrupted by `close` comes again at the next start.
        this.connection.checkOpen();
        this.connection.onError(error);
      }
    }
  }
}
