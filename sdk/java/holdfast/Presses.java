package holdfast;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.json.JSONArray;
import org.json.JSONObject;

/** Handles each press in the bot's queue once. See "Presses" in DESIGN.md. */
final class Presses {
  static final List<String> WAKE_EVENTS = Arrays.asList("press.created", "resync", "channel.created");
  private static final int RESULTS_MAX = 1_000;
  private static final List<String> COMPLETION_FIELDS = Arrays.asList("outcome", "notice", "body", "actions");
  private static final String NOT_UPDATED = "The bot handled this, but could not update the message.";
  private static final String NOT_UPDATED_ZH = "机器人已处理，但未能更新这条消息。";

  private final Connection connection;
  private final Outbox outbox;
  private final Object turn;
  private final PressHandler handler;
  private final Map<Long, JSONObject> results = new HashMap<>();
  private boolean due;
  private boolean running;

  /** {@code turn} is held while any handler runs. */
  Presses(Connection connection, Outbox outbox, Object turn, PressHandler handler) {
    this.connection = connection;
    this.outbox = outbox;
    this.turn = turn;
    this.handler = handler;
    for (long slot = 0; ; slot++) {
      JSONObject result = connection.store.load("press-" + slot);
      if (result.length() == 0) break;
      results.put(slot, result);
    }
  }

  List<Press> fetch() {
    try {
      JSONObject page = connection.json(new ApiCall("GET", "/presses"));
      return Json.objects(page, "items").stream().map(Press::new).collect(Collectors.toList());
    } catch (ApiException error) {
      if (error.status != 404) throw error;
      String detail = "Buttons need a server of version 0.3 or later.";
      throw new ApiException(404, Json.of("code", "unsupported", "detail", detail));
    }
  }

  synchronized void wake() {
    if (!running) Threads.POOL.execute(this::work);
    due = running = true;
  }

  private synchronized boolean takeWakeUp() {
    running = due && connection.failure == null;
    due = false;
    return running;
  }

  private void work() {
    while (takeWakeUp()) {
      try {
        drain();
      } catch (RuntimeException error) {
        if (ApiException.hasCode(error, "unsupported")) {
          connection.report(error);
        } else {
          wake();
          connection.recover(error);
        }
      } catch (Error error) {
        // Otherwise presses would stop unnoticed.
        connection.recover(new IllegalStateException(error));
      }
    }
  }

  private void drain() {
    List<String> tried = new ArrayList<>();
    while (true) {
      Long site;
      Press press;
      JSONObject completion;
      // Any handler may change a message, so each press is fetched in its own turn.
      synchronized (turn) {
        site = connection.nodes.site;
        List<Press> listed = fetch();
        // A press that cannot be completed waits for the next wake-up.
        tried.retainAll(listed.stream().map(one -> one.id).collect(Collectors.toList()));
        press = listed.stream().filter(one -> !tried.contains(one.id)).findFirst().orElse(null);
        if (press == null) return;
        completion = decide(press);
      }
      tried.add(press.id);
      complete(press, completion, site);
    }
  }

  private JSONObject decide(Press press) {
    if (press.json.optBoolean("superseded")) return Json.of("outcome", "superseded");
    long number = 0;
    for (JSONObject result : results.values()) {
      if (result.optString("id").equals(press.id)) return result.optJSONObject("completion");
      number = Math.max(number, result.optLong("number") + 1);
    }
    JSONObject result = Json.of("number", number, "id", press.id, "completion", runHandler(press));
    results.put(number % RESULTS_MAX, result);
    connection.store.save("press-" + number % RESULTS_MAX, () -> result);
    return result.optJSONObject("completion");
  }

  private JSONObject runHandler(Press press) {
    connection.checkOpen();
    try {
      JSONObject value = Json.with(handler.handle(press));
      if (value.has("actions") || COMPLETION_FIELDS.containsAll(Json.names(value))) return Json.parse(value.toString());
      String detail = "A press handler returns null, or JSON with only outcome, notice, body and actions.";
      connection.report(new ApiException("invalid_completion", detail));
      return Json.of();
    } catch (Exception | Error error) {
      // A press that was interrupted by close() comes again at the next start.
      connection.checkOpen();
      connection.report(Threads.recoverable(error));
      return Json.of("outcome", "failed");
    }
  }

  private void complete(Press press, JSONObject completion, Long site) {
    String path = "/presses/" + ApiCall.encodeSegment(press.id) + "/complete";
    for (JSONObject attempt : fallbacksOf(press, completion)) {
      try {
        connection.send(new ApiCall("POST", path).body(attempt).repeatable(true).site(site));
        outbox.noteUpdate(press.message, attempt);
        return;
      } catch (ApiException error) {
        if (error.code.equals("press_not_found")) return;
        if (error.status == 0 || error.status == 401 || error.isTemporary()) throw error;
        if (attempt == completion) connection.report(error);
      }
    }
  }

  /** The completion, and what to try if the server refuses it. The outcome stays, because the handler did run. */
  private static List<JSONObject> fallbacksOf(Press press, JSONObject completion) {
    boolean done = !Arrays.asList("failed", "superseded").contains(completion.optString("outcome"));
    String outcome = done ? "done" : completion.optString("outcome");
    boolean updates = completion.has("body") || completion.has("actions");
    String notUpdated = press.user.optString("locale").equals("zh-CN") ? NOT_UPDATED_ZH : NOT_UPDATED;
    JSONObject bare = Json.of("outcome", outcome, "notice", updates && done ? notUpdated : null);
    if (!updates) return Arrays.asList(completion, bare);
    JSONObject update =
        Json.of("outcome", outcome, "body", completion.opt("body"), "actions", completion.opt("actions"));
    JSONObject actions = completion.optJSONObject("actions");
    JSONArray buttons = actions == null ? null : actions.optJSONArray("buttons");
    if (buttons == null || buttons.length() > 0) return Arrays.asList(completion, update, bare);
    return Arrays.asList(completion, update, Json.with(bare, "actions", Json.of("buttons", buttons)), bare);
  }
}
