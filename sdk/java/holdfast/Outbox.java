package holdfast;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.json.JSONObject;

/** Sends messages once and in order, with one batch in flight. See "Outbox" in DESIGN.md. */
final class Outbox {
  private static final int QUEUE_MAX = 10_000;
  private static final int BATCH_ITEMS_MAX = 64;
  private static final int BATCH_BYTES_MAX = 120_000;
  /** The last minute is resent even if it is safe, because the client may have moved to a third site. */
  private static final long RESEND_MS = 60_000;
  private static final long RESEND_MS_MAX = 7 * 86_400_000L;
  /** With one batch, these are the 256 sends that the server deduplicates. */
  private static final int RESEND_MAX = 192;

  private static final class Entry {
    JSONObject item;
    int bytes;
    /** The number in its storage key; null once it has been sent. */
    Long index;
    CompletableFuture<Message> future;
    long sentMs;
    /** The message as {@code sentSite} has acknowledged it. */
    Message original;
    Long sentSite;
    /** A resend that the server may no longer deduplicate, so the original is looked for first. */
    boolean isUnsure;

    Entry(JSONObject source, long index) {
      this.index = index;
      setItem(source);
    }

    void setItem(JSONObject source) {
      String text = source.toString();
      item = Json.parse(text);
      bytes = text.getBytes(UTF_8).length;
    }
  }

  private final Connection connection;
  private final List<Entry> queue = new ArrayList<>();
  private final Deque<Entry> sent = new ArrayDeque<>();
  private Long site;
  private Long lostMs;
  private long tail;
  private ApiException refusal;
  private boolean running;
  /** This many entries go one by one, to find the one that made its batch invalid. */
  private int suspects;

  Outbox(Connection connection) {
    this.connection = connection;
    for (tail = connection.store.load("outbox").optLong("head"); ; tail++) {
      JSONObject item = connection.store.load("outbox-" + tail);
      if (item.length() == 0) break;
      queue.add(new Entry(item, tail));
    }
    connection.nodes.onSiteChange = this::changeSite;
    long firstNew = tail;
    connection.onWrongUser = error -> discardFrom(firstNew, error);
  }

  synchronized CompletableFuture<Message> add(String channelId, JSONObject fields) {
    connection.checkOpen();
    if (refusal != null) throw refusal;
    if (queue.size() >= QUEUE_MAX) throw new ApiException("outbox_full", "");
    String clientId = fields.isNull("client_id") ? UUID.randomUUID().toString() : fields.optString("client_id");
    JSONObject message = Json.with(fields, "client_id", clientId);
    Entry entry = new Entry(Json.of("channel_id", channelId, "message", message, "site", connection.nodes.site), tail);
    if (entry.bytes > BATCH_BYTES_MAX) throw new ApiException(413, Json.of("code", "body_too_large"));
    connection.store.save("outbox-" + tail, () -> entry.item);
    tail++;
    entry.future = new CompletableFuture<>();
    queue.add(entry);
    wake();
    return entry.future;
  }

  /** A resend must not bring back a text that this client has since edited or deleted. */
  synchronized Message noteChange(Message message) {
    sent.removeIf(entry -> message.deleted && entry.original.id.equals(message.id));
    for (Entry entry : sent) {
      if (!entry.original.id.equals(message.id)) continue;
      JSONObject edited = Json.with(entry.item.optJSONObject("message"), "body", message.body);
      entry.setItem(Json.with(entry.item, "message", edited));
    }
    return message;
  }

  /** A resend must not bring back buttons that were replaced. */
  synchronized void noteUpdate(Message message, JSONObject update) {
    JSONObject actions = update.optJSONObject("actions");
    for (Entry entry : sent) {
      if (!entry.original.id.equals(message.id)) continue;
      JSONObject fields = entry.item.optJSONObject("message");
      if (!update.isNull("body")) fields = Json.with(fields, "body", update.opt("body"));
      if (actions != null) fields = Json.with(fields, "actions", Json.objects(actions, "buttons").isEmpty() ? null : actions);
      entry.setItem(Json.with(entry.item, "message", fields));
    }
  }

  synchronized void wake() {
    if (!running) Threads.POOL.execute(this::drain);
    running = true;
  }

  /** The storage's user must not send what another user has queued. */
  private synchronized void discardFrom(long index, ApiException error) {
    refusal = error;
    while (tail > index) connection.store.remove("outbox-" + --tail);
  }

  private synchronized void changeSite(long sinceMs) {
    site = connection.nodes.site;
    lostMs = sinceMs;
    wake();
  }

  private void drain() {
    List<Entry> batch;
    while (true) {
      Long target;
      synchronized (this) {
        queueResends();
        if (connection.failure != null || queue.isEmpty()) {
          batch = new ArrayList<>(queue);
          queue.clear();
          running = false;
          break;
        }
        if (site == null) site = connection.nodes.site;
        target = site;
        batch = new ArrayList<>(queue.subList(0, Math.min(queue.size(), suspects > 0 ? 1 : BATCH_ITEMS_MAX)));
      }
      try {
        Entry unsure = batch.stream().filter(entry -> entry.isUnsure).findFirst().orElse(null);
        if (unsure != null) dropIfPresent(unsure, target);
        else sendBatch(batch, target);
      } catch (RuntimeException error) {
        connection.recover(error);
      }
    }
    for (Entry unsent : batch) {
      if (unsent.future != null) unsent.future.completeExceptionally(connection.failure);
    }
  }

  private void queueResends() {
    if (lostMs == null) return;
    for (Entry entry : sent) entry.isUnsure = entry.sentMs <= lostMs - RESEND_MS;
    sent.removeIf(entry -> entry.isUnsure && (isSafe(entry) || entry.sentMs < lostMs - RESEND_MS_MAX));
    queue.addAll(0, sent);
    sent.clear();
    lostMs = null;
  }

  private boolean isSafe(Entry entry) {
    JSONObject safe = connection.safe;
    return safe != null
        && Json.number(safe, "site").equals(entry.sentSite)
        && entry.original.createdMs < safe.optLong("before_ms");
  }

  private void dropIfPresent(Entry entry, Long target) {
    String id = entry.original.id;
    ApiCall call = new ApiCall("GET", "/channels/" + entry.original.channelId + "/messages").site(target);
    try {
      List<Message> found = Message.listOf(connection.json(call.query(Json.of("around_id", id, "limit", 1))));
      synchronized (this) {
        if (found.stream().anyMatch(message -> message.id.equals(id))) queue.remove(entry);
      }
    } catch (ApiException error) {
      if (error.status != 403 && error.status != 404) throw error;
    }
    entry.isUnsure = false;
  }

  private void sendBatch(List<Entry> batch, Long target) {
    List<JSONObject> items = new ArrayList<>();
    int bytes = 0;
    for (Entry entry : batch) {
      JSONObject message = entry.item.optJSONObject("message");
      // At another site, a seq names another message.
      boolean moved = Nodes.isOtherSite(Json.number(entry.item, "site"), target);
      bytes += entry.bytes;
      if (bytes > BATCH_BYTES_MAX || moved && !message.isNull("forward")) break;
      if (moved) {
        message.remove("quote_seq");
        message.remove("quote_id");
      }
      items.add(Json.with(entry.item, "site", null));
    }
    if (items.isEmpty()) {
      reject(dequeue(1).get(0), new ApiException("site_changed", ""));
      return;
    }
    try {
      ApiCall call = new ApiCall("POST", "/messages").body(Json.of("items", items)).site(target);
      settle(Json.objects(connection.json(call), "items"), target);
    } catch (ApiException error) {
      if (!Arrays.asList(400, 413, 422).contains(error.status)) throw error;
      if (items.size() == 1) reject(dequeue(1).get(0), error);
      else suspects = items.size();
    }
  }

  private void settle(List<JSONObject> results, Long target) {
    List<Entry> entries = dequeue(results.size());
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      JSONObject problem = results.get(i).optJSONObject("error");
      if (problem != null) {
        reject(entry, new ApiException(problem.optInt("status"), problem));
        continue;
      }
      entry.original = new Message(results.get(i).optJSONObject("message"));
      entry.index = null;
      entry.sentMs = Threads.nowMs();
      entry.sentSite = target;
      synchronized (this) {
        sent.add(entry);
        if (sent.size() > RESEND_MAX) sent.remove();
      }
      if (entry.future != null) entry.future.complete(entry.original);
      entry.future = null;
    }
  }

  private synchronized List<Entry> dequeue(int count) {
    List<Entry> entries = new ArrayList<>(queue.subList(0, count));
    long[] indexes = entries.stream().filter(entry -> entry.index != null).mapToLong(entry -> entry.index).toArray();
    if (indexes.length > 0) connection.store.save("outbox", () -> Json.of("head", indexes[indexes.length - 1] + 1));
    for (long index : indexes) connection.store.remove("outbox-" + index);
    queue.subList(0, count).clear();
    suspects = Math.max(0, suspects - count);
    return entries;
  }

  private void reject(Entry entry, ApiException error) {
    if (entry.future != null) entry.future.completeExceptionally(error);
    else connection.report(error);
  }
}
