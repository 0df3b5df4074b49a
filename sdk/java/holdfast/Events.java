package holdfast;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.json.JSONObject;

/** Delivers events in order and once, and saves the cursor after they are handled. */
final class Events {
  private static final int POLL_SECONDS = 25;
  private static final int UNSAVED_MAX = 64;

  private final Connection connection;
  private final String userId;
  private final Predicate<JSONObject> dispatch;
  private final Cursor cursor;
  private int unsaved;

  /** {@code dispatch} returns whether a message handler ran. */
  Events(Connection connection, String userId, Predicate<JSONObject> dispatch) {
    this.connection = connection;
    this.userId = userId;
    this.dispatch = dispatch;
    cursor = new Cursor(connection.store.load("cursor"));
  }

  /** Returns once no later event can be missed. The future ends with the client. */
  Future<?> start(Runnable onEnd) {
    if (cursor.floorMs == null) poll();
    connection.store.retain();
    return Threads.POOL.submit(() -> {
      try {
        follow();
      } finally {
        onEnd.run();
      }
    });
  }

  private void follow() {
    while (connection.failure == null) {
      try {
        poll();
      } catch (RuntimeException error) {
        connection.recover(error);
      } catch (Error error) {
        // Otherwise events would stop unnoticed.
        connection.recover(new IllegalStateException(error));
      }
    }
    if (unsaved > 0) save();
  }

  private void poll() {
    Long site = connection.nodes.site;
    if (Nodes.isOtherSite(cursor.site, site)) cursor.leaveSite();
    cursor.site = site;
    JSONObject query = Json.of("pos", cursor.pos, "history", cursor.history, "wait", POLL_SECONDS);
    JSONObject page = connection.json(new ApiCall("GET", "/events").query(query).pace(ApiCall.Pace.POLL).site(site));
    if (page.optBoolean("replaced")) cursor.dropNumbers();
    if (page.optBoolean("replaced") && site != null) {
      // A site that was set back has lost what was at risk, and its safe position no longer shows that.
      connection.safe = null;
      connection.nodes.onSiteChange.accept(Threads.nowMs());
    }
    if (!page.optBoolean("resumed")) catchUp();
    // Before the events, whose positions are saved with it.
    cursor.history = Json.text(page, "history");
    for (JSONObject event : dropBeforeJoining(Json.objects(page, "events"))) {
      if (event.isNull("pos")) dispatch.test(event);
      else receive(event);
    }
    if (page.optString("pos").equals(cursor.pos)) return;
    cursor.moveTo(page.optString("pos"));
    save();
  }

  /** The server replays the user's present channels, including the time before the user was added. */
  private Iterable<JSONObject> dropBeforeJoining(List<JSONObject> events) {
    Map<String, Long> joinedMs = new HashMap<>();
    Deque<JSONObject> kept = new ArrayDeque<>();
    for (int i = events.size() - 1; i >= 0; i--) {
      JSONObject event = events.get(i);
      String name = event.optString("event");
      JSONObject entry = event.optJSONObject("entry");
      if (name.equals("channel.created") && !entry.isNull("member")) {
        joinedMs.put(entry.optJSONObject("channel").optString("id"), entry.optJSONObject("member").optLong("joined_ms"));
      } else if (name.equals("member.removed") && event.optString("user_id").equals(userId)) {
        joinedMs.remove(event.optString("channel_id"));
      } else if (name.equals("message.created")) {
        JSONObject message = event.optJSONObject("message");
        String channelId = (message.isNull("root") ? message : message.optJSONObject("root")).optString("channel_id");
        if (message.optLong("created_ms") <= joinedMs.getOrDefault(channelId, -1L)) continue;
      }
      kept.addFirst(event);
    }
    return kept;
  }

  private void catchUp() {
    CatchUp history = new CatchUp(connection, cursor);
    if (cursor.floorMs == null) {
      history.skipHistory();
      return;
    }
    dispatch.test(Json.of("event", "resync", "reason", cursor.resyncReason()));
    history.forMissed(message -> count(deliver(Json.of("event", "message.created", "message", message.json))));
  }

  private void receive(JSONObject event) {
    String fingerprint = Cursor.fingerprintOf(event);
    if (cursor.seen.contains(fingerprint)) return;
    if (event.optString("event").equals("settings.updated")) connection.refreshSites();
    boolean handled = deliver(event);
    cursor.moveTo(event.optString("pos"));
    if (fingerprint != null) cursor.seen.add(fingerprint);
    count(handled);
  }

  private boolean deliver(JSONObject event) {
    if (!event.optString("event").equals("message.created")) return dispatch.test(event);
    Message message = new Message(event.optJSONObject("message"));
    boolean handled = !cursor.has(message) && dispatch.test(event);
    cursor.note(message, event.has("pos"));
    return handled;
  }

  private void count(boolean handled) {
    if (handled || ++unsaved >= UNSAVED_MAX) save();
  }

  private void save() {
    unsaved = 0;
    connection.store.save("cursor", cursor::toJson);
  }
}
