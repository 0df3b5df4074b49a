package holdfast;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.json.JSONObject;

/**
 * The thread-safe client of one user or bot. Calls block and throw {@link ApiException}; on Android, make them off the
 * main thread. Arguments named {@code fields}, {@code query} and {@code headers} may be null.
 */
public final class Client implements AutoCloseable {
  private final Connection connection;
  private final Outbox outbox;
  private final List<Handler<JSONObject>> eventHandlers = new CopyOnWriteArrayList<>();
  private final List<Handler<Message>> messageHandlers = new CopyOnWriteArrayList<>();
  private final List<Handler<Message>> mentionHandlers = new CopyOnWriteArrayList<>();
  private final Presses presses;
  private final Replies replies = new Replies();
  /** Held while any handler runs. */
  private final Object turn = new Object();
  private volatile PressHandler pressHandler;
  private volatile Future<?> events;

  public Client(Options options) {
    connection = new Connection(options, "/me/sites");
    try {
      connection.store.claim();
      outbox = new Outbox(connection);
      presses = new Presses(connection, outbox, turn, this::handlePress);
    } catch (RuntimeException error) {
      connection.close();
      throw error;
    }
  }

  /** Handles every event, including unknown ones and {@code resync}. */
  public void onEvent(Handler<JSONObject> handler) {
    eventHandlers.add(handler);
  }

  /** Handles new messages and thread replies from others. */
  public void onMessage(Handler<Message> handler) {
    messageHandlers.add(handler);
  }

  /** Handles new messages from others that mention this user by name. */
  public void onMention(Handler<Message> handler) {
    mentionHandlers.add(handler);
  }

  /** Handles presses of this bot's buttons. What it returns completes the press. */
  public void onPress(PressHandler handler) {
    if (pressHandler != null) throw new ApiException("invalid_option", "A client has only one press handler.");
    pressHandler = handler;
    wakePresses();
  }

  /** Receives the errors of handlers and background work, which are otherwise logged. It must not block. */
  public void onError(Handler<Exception> handler) {
    connection.onError = handler;
  }

  /** Starts events and sends the stored outbox. Returns once no later event can be missed. */
  public synchronized void start() {
    if (events != null) return;
    outbox.wake();
    String userId = me().optString("id");
    if (pressHandler != null) presses.fetch();
    events = new Events(connection, userId, event -> dispatch(event, userId)).start(() -> {
      synchronized (turn) {
        connection.store.release();
      }
    });
    wakePresses();
  }

  /** Starts, however long the server is away, and waits for {@link #close}. Throws an error that stops the client. */
  public void run() {
    while (events == null && connection.failure == null) {
      try {
        start();
      } catch (ApiException error) {
        connection.recover(error);
      }
    }
    if (events != null) Threads.await(events);
    if (!ApiException.hasCode(connection.failure, "closed")) connection.checkOpen();
  }

  /** Stops everything. Unsent messages stay in the storage. */
  @Override
  public void close() {
    connection.close();
  }

  /** Queues a message and returns at once. Callbacks of the future must not block, and cancelling it has no effect. */
  public CompletableFuture<Message> enqueue(String channelId, String body, JSONObject fields) {
    return outbox.add(channelId, Json.with(fields, "body", body));
  }

  public Message send(String channelId, String body) {
    return send(channelId, body, null);
  }

  /** Sends to a channel or thread, and waits until the server has stored the message. */
  public Message send(String channelId, String body, JSONObject fields) {
    return Threads.await(enqueue(channelId, body, fields));
  }

  public Message reply(Message question, String body) {
    return reply(question, body, null, "");
  }

  public Message reply(Message question, String body, JSONObject fields) {
    return reply(question, body, fields, "");
  }

  /** Answers beside the question, or with the field {@code thread} in its thread. A rerun handler repeats no reply. */
  public Message reply(Message question, String body, JSONObject fields, String key) {
    boolean thread = fields != null && fields.optBoolean("thread") && question.json.isNull("root");
    JSONObject rest = Json.with(fields, "thread", null);
    String scope = thread ? "thread" : "reply";
    String origin = question.origin();
    String known = replies.replyId(scope, origin, key);
    String channelId = thread ? connection.persist(() -> openThread(question)) : question.channelId;
    String clientId = known == null ? Replies.deriveId(scope, origin, key) : known;
    Message sent = send(channelId, body, Json.with(rest, "client_id", clientId));
    if (known != null || sent.body.equals(body) || !rest.isNull("forward")) return sent;
    // The server returned an earlier reply.
    return send(channelId, body, Json.with(rest, "client_id", Replies.deriveId(scope + "#text", origin, body)));
  }

  public Message sendDirect(String userId, String body) {
    return sendDirect(userId, body, null);
  }

  /** Sends a direct message. A message or press handler that runs again does not repeat it. */
  public Message sendDirect(String userId, String body, JSONObject fields) {
    Object clientId = fields == null || fields.isNull("client_id") ? replies.directId(userId) : fields.opt("client_id");
    JSONObject entry = connection.persist(() -> request("POST", "/channels/direct", Json.of("user_id", userId)));
    return send(entry.optJSONObject("channel").optString("id"), body, Json.with(fields, "client_id", clientId));
  }

  /** Replaces the {@code body} or the {@code actions} of this bot's message. One with buttons has no edit window. */
  public Message update(Message message, JSONObject fields) {
    JSONObject update = Json.with(fields);
    Message updated = new Message(connection.json(locate(message, "PATCH", "/actions").body(update)));
    outbox.noteUpdate(message, update);
    return updated;
  }

  public JSONObject request(String method, String path, JSONObject body) {
    return request(method, path, body, null, null);
  }

  /** Calls any route. {@code path} is relative to {@code /api/v1}, and {@code body} may be null. */
  public JSONObject request(String method, String path, JSONObject body, JSONObject query, JSONObject headers) {
    ApiCall call = new ApiCall(method.toUpperCase(Locale.ROOT), path).site(connection.nodes.site);
    return connection.json(call.body(body).query(query).headers(headers));
  }

  public JSONObject me() {
    return connection.json(new ApiCall("GET", "/me")).optJSONObject("user");
  }

  /** The user's conversations, each with {@code channel}, {@code member} and {@code unread}. */
  public List<JSONObject> conversations() {
    List<JSONObject> entries = Json.objects(connection.json(new ApiCall("GET", "/channels")), "items");
    entries.replaceAll(entry -> {
      long read = entry.optJSONObject("member").optLong("read_seq");
      int deleted = Json.list(entry, "deleted_seqs", Number.class).size();
      long unread = entry.optJSONObject("channel").optLong("last_seq") - read - deleted;
      return Json.with(entry, "unread", Math.max(0, unread));
    });
    return entries;
  }

  /** A page of a channel or thread, for {@link Message#listOf}. The query takes limit, and before, after or around. */
  public JSONObject history(String channelId, JSONObject query) {
    return request("GET", "/channels/" + channelId + "/messages", null, query, null);
  }

  /** Returns the id of the message's thread, which works like a channel id. */
  public String openThread(Message message) {
    if (!message.json.isNull("root")) return message.channelId;
    JSONObject entry = connection.json(locate(message, "POST", "/thread").repeatable(true));
    return entry.optJSONObject("root").optJSONObject("thread").optString("id");
  }

  public Message edit(Message message, String body) {
    return outbox.noteChange(change("PATCH", message, Json.of("body", body), current -> current.body.equals(body)));
  }

  public Message delete(Message message) {
    return outbox.noteChange(change("DELETE", message, null, current -> current.deleted));
  }

  public void react(Message message, String emoji) {
    connection.send(locate(message, "PUT", "/reactions/" + ApiCall.encodeSegment(emoji)));
  }

  public void unreact(Message message, String emoji) {
    connection.send(locate(message, "DELETE", "/reactions/" + ApiCall.encodeSegment(emoji)));
  }

  public void markRead(Message message) {
    String path = "/channels/" + message.channelId + "/read";
    connection.send(locate(message, found -> new ApiCall("POST", path).body(Json.of("seq", found.seq))));
  }

  /** For the next page, pass {@code next_cursor} as {@code before}. */
  public JSONObject search(String text, JSONObject query) {
    return request("GET", "/search", null, Json.with(query, "q", text), null);
  }

  public String upload(String name, File content) throws IOException {
    return upload(name, content, sent -> {});
  }

  /** Returns the upload id, for the {@code files} of a message. */
  public String upload(String name, File content, LongConsumer onProgress) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(content, "r")) {
      return Transfers.upload(connection, name, file, onProgress);
    }
  }

  /** Writes one of the message's files to {@code target}. */
  public void download(Message message, JSONObject file, OutputStream target) throws IOException {
    // The file's own id identifies it.
    ApiCall call = locate(message, "GET", "/files/" + file.optString("id")).query(null);
    Transfers.download(connection, call, file.optLong("bytes"), target);
  }

  private ApiCall locate(Message message, String method, String suffix) {
    return locate(message, found -> new ApiCall(method, found.path() + suffix));
  }

  /** The application may have the message from another site, where its seq and version differ. */
  private ApiCall locate(Message message, Function<Message, ApiCall> toCall) {
    // Has the server refuse a seq that names another message by now.
    JSONObject query = Json.of("message_id", message.id);
    if (connection.nodes.isSingleSite()) return toCall.apply(message).query(query);
    Long site = connection.nodes.site;
    for (Message found : Message.listOf(history(message.channelId, Json.of("around_id", message.id, "limit", 3)))) {
      if (!found.id.equals(message.id)) continue;
      Message here = found.body.equals(message.body) ? found : new Message(Json.with(message.json, "seq", found.seq));
      return toCall.apply(here).query(query).site(site == null ? connection.nodes.site : site);
    }
    throw new ApiException(404, Json.of("code", "message_not_found"));
  }

  private Message change(String method, Message message, JSONObject body, Predicate<Message> isDone) {
    ApiCall call = locate(message,
        found -> new ApiCall(method, found.path()).headers(Json.of("if-match", "\"" + found.version + "\"")));
    try {
      return new Message(connection.json(call.body(body)));
    } catch (ApiException error) {
      // An attempt whose response was lost may have made the change.
      return Optional.ofNullable(error.current).map(Message::new).filter(isDone).orElseThrow(() -> error);
    }
  }

  private void wakePresses() {
    if (events != null && pressHandler != null) presses.wake();
  }

  private JSONObject handlePress(Press press) throws Exception {
    replies.begin("press:" + press.id, true);
    try {
      return pressHandler.handle(press);
    } finally {
      replies.end();
    }
  }

  private boolean dispatch(JSONObject event, String userId) {
    String name = event.optString("event");
    if (Presses.WAKE_EVENTS.contains(name)) wakePresses();
    Message message = name.equals("message.created") ? new Message(event.optJSONObject("message")) : null;
    synchronized (turn) {
      if (message != null) replies.begin(message.origin(), false);
      try {
        callHandlers(eventHandlers, event);
        return message != null && dispatchMessage(message, userId);
      } finally {
        replies.end();
      }
    }
  }

  private boolean dispatchMessage(Message message, String userId) {
    if (message.senderId.equals(userId) || message.deleted || !message.json.isNull("copy_of")) return false;
    List<Handler<Message>> handlers = new ArrayList<>(messageHandlers);
    if (Json.objects(message.json, "mentions").stream().anyMatch(one -> one.optString("user_id").equals(userId))) {
      handlers.addAll(mentionHandlers);
    }
    callHandlers(handlers, message);
    return !handlers.isEmpty();
  }

  private <T> void callHandlers(List<Handler<T>> handlers, T value) {
    for (Handler<T> handler : handlers) {
      connection.checkOpen();
      try {
        handler.handle(value);
      } catch (Exception | Error error) {
        // An event that was interrupted by close() comes again at the next start.
        connection.checkOpen();
        connection.report(Threads.recoverable(error));
      }
    }
  }
}
