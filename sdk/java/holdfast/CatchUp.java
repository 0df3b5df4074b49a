package holdfast;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Consumer;
import org.json.JSONObject;

/** Finds missed messages in the history when the server cannot replay its events. */
final class CatchUp {
  private static final int PAGE_ITEMS = 200;

  private final Connection connection;
  private final Cursor cursor;

  CatchUp(Connection connection, Cursor cursor) {
    this.connection = connection;
    this.cursor = cursor;
  }

  /** Marks everything that exists now as old, by the server's clock. */
  void skipHistory() {
    LongAccumulator ms = new LongAccumulator(Math::max, 0);
    for (JSONObject entry : Json.objects(fetch("/channels", null), "items")) {
      JSONObject channel = entry.optJSONObject("channel");
      Cursor.Mark mark = new Cursor.Mark(channel);
      cursor.marks.put(channel.optString("id"), mark);
      ms.accumulate(mark.ms);
    }
    cursor.marks.forEach((id, mark) -> {
      if (mark.seq > 0) forThreads(id, ms.get(), thread -> ms.accumulate(thread.optLong("last_ms")));
    });
    cursor.startAt(ms.get());
  }

  void forMissed(Consumer<Message> deliver) {
    for (JSONObject entry : Json.objects(fetch("/channels", null), "items")) {
      JSONObject channel = entry.optJSONObject("channel");
      long joinedMs = entry.optJSONObject("member").optLong("joined_ms");
      long floorMs = Math.max(cursor.floorMs, joinedMs - 1);
      // A mark may be from an earlier membership.
      Consumer<Message> action = message -> {
        if (message.createdMs >= joinedMs) deliver.accept(message);
      };
      forMessages(channel.optString("id"), new Cursor.Mark(channel), floorMs, action);
      forThreads(channel.optString("id"), floorMs,
          thread -> forMessages(thread.optString("thread_id"), new Cursor.Mark(thread), floorMs, action));
    }
  }

  private void forThreads(String id, long afterMs, Consumer<JSONObject> action) {
    String next = null;
    do {
      JSONObject query = Json.of("after_ms", afterMs, "cursor", next, "limit", PAGE_ITEMS);
      JSONObject page = fetch("/channels/" + id + "/threads", query);
      Json.objects(page, "items").forEach(action);
      next = Json.text(page, "next_cursor");
    } while (next != null);
  }

  private void forMessages(String id, Cursor.Mark latest, long floorMs, Consumer<Message> action) {
    Cursor.Mark mark = cursor.marks.get(id);
    long sinceMs = mark == null ? floorMs : mark.ms;
    long after = mark == null ? latest.seq : Math.min(mark.seq, latest.seq);
    // Goes back to the first new message. With a mark, there is one before it only after a restore.
    while (after > 0 && latest.ms > sinceMs) {
      List<Message> items = fetchMessages(id, "before", after + 1);
      Optional<Message> first = items.stream().filter(message -> message.createdMs > sinceMs).findFirst();
      if (!first.isPresent()) break;
      after = first.get().seq - 1;
    }
    while (after < latest.seq) {
      List<Message> items = fetchMessages(id, "after", after);
      items.stream().filter(message -> mark != null || message.createdMs > floorMs).forEachOrdered(action);
      after = items.isEmpty() ? latest.seq : items.get(items.size() - 1).seq;
    }
  }

  private List<Message> fetchMessages(String id, String direction, long seq) {
    return Message.listOf(fetch("/channels/" + id + "/messages", Json.of(direction, seq, "limit", PAGE_ITEMS)));
  }

  private JSONObject fetch(String path, JSONObject query) {
    try {
      return connection.json(new ApiCall("GET", path).query(query).site(cursor.site));
    } catch (ApiException error) {
      if (ApiException.hasCode(error, "channel_not_found", "not_a_member", "suspended")) return Json.of();
      throw error;
    }
  }
}
