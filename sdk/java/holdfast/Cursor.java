package holdfast;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import okio.ByteString;
import org.json.JSONArray;
import org.json.JSONObject;

/** What the application has been given, in bounded space. See "Events" in DESIGN.md. */
final class Cursor {
  private static final int MARKS_MAX = 2_000;
  private static final int RECENT_MAX = 1_000;
  private static final int RECENT_CATCH_UP_MAX = 5_000;

  static final class Mark {
    final long seq;
    final long ms;

    Mark(long seq, long ms) {
      this.seq = seq;
      this.ms = ms;
    }

    /** The latest message of a channel or thread. */
    Mark(JSONObject conversation) {
      this(conversation.optLong("last_seq"), conversation.optLong("last_ms"));
    }
  }

  Long site;
  String pos;
  /** The history that {@code pos} belongs to. Without a {@code pos}, it has been replaced. */
  String history;
  /** Fingerprints of the handled events that have {@code pos}. A resume repeats those of an unfinished change. */
  final List<String> seen;
  /** The latest message of each channel and thread, least recently used first. */
  final Map<String, Mark> marks = new LinkedHashMap<>();
  /** Without a mark, messages after this time are new. Null before the first start. */
  Long floorMs;
  /** The latest messages and their times, which replace the marks at another site or in another history. */
  private final Map<String, Long> recent = new LinkedHashMap<>();
  private long recentFloorMs;

  Cursor(JSONObject saved) {
    site = Json.number(saved, "site");
    pos = Json.text(saved, "pos");
    history = Json.text(saved, "history");
    seen = Json.list(saved, "seen", String.class);
    floorMs = Json.number(saved, "floor_ms");
    recentFloorMs = saved.optLong("recent_floor_ms");
    for (JSONObject mark : Json.objects(saved, "marks")) marks.put(mark.optString("id"), new Mark(mark));
    for (JSONObject one : Json.objects(saved, "recent")) recent.put(one.optString("key"), one.optLong("ms"));
  }

  JSONObject toJson() {
    JSONArray markList = new JSONArray();
    JSONArray recentList = new JSONArray();
    marks.forEach((id, mark) -> markList.put(Json.of("id", id, "last_seq", mark.seq, "last_ms", mark.ms)));
    recent.forEach((key, ms) -> recentList.put(Json.of("key", key, "ms", ms)));
    return Json.of("site", site, "pos", pos, "seen", seen, "floor_ms", floorMs, "recent_floor_ms", recentFloorMs,
        "history", history, "marks", markList, "recent", recentList);
  }

  void startAt(long ms) {
    floorMs = recentFloorMs = ms;
  }

  /** Null for a new message, which is recognised by its seq. */
  static String fingerprintOf(JSONObject event) {
    if (event.optString("event").equals("message.created")) return null;
    return ByteString.encodeUtf8(event.toString()).sha256().substring(0, 8).hex();
  }

  void moveTo(String next) {
    if (!next.equals(pos)) seen.clear();
    pos = next;
  }

  void leaveSite() {
    history = null;
    dropNumbers();
  }

  String resyncReason() {
    if (pos != null) return "expired";
    return history == null ? "site_changed" : "history_replaced";
  }

  /** Forgets the position and every seq. */
  void dropNumbers() {
    pos = null;
    marks.clear();
    if (floorMs != null) floorMs = recentFloorMs;
  }

  boolean has(Message message) {
    return isMarked(message) || recent.containsKey(keyOf(message));
  }

  /** Nothing is evicted during a catch-up, which still needs the old entries. */
  void note(Message message, boolean live) {
    if (isMarked(message)) return;
    Mark old = marks.remove(message.channelId);
    marks.put(message.channelId, new Mark(message.seq, Math.max(message.createdMs, old == null ? 0 : old.ms)));
    if (recent.size() < RECENT_CATCH_UP_MAX) recent.put(keyOf(message), message.createdMs);
    else recentFloorMs = Math.max(recentFloorMs, message.createdMs);
    while (live && marks.size() > MARKS_MAX) floorMs = Math.max(floorMs, evict(marks).ms);
    while (live && recent.size() > RECENT_MAX) recentFloorMs = Math.max(recentFloorMs, evict(recent));
  }

  /** The time matters after a restore, which uses a seq again. */
  private boolean isMarked(Message message) {
    Mark mark = marks.get(message.channelId);
    return mark != null && message.seq <= mark.seq && message.createdMs <= mark.ms;
  }

  private static String keyOf(Message message) {
    return message.channelId + ":" + message.origin();
  }

  private static <T> T evict(Map<String, T> map) {
    return map.remove(map.keySet().iterator().next());
  }
}
