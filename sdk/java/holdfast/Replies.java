package holdfast;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import okio.ByteString;

/** Client ids that are the same when a handler runs again. See "Replies" in DESIGN.md. */
final class Replies {
  private static final int DELIVERIES_MAX = 1_000;

  /** A message or press that was given to the handlers. */
  private static final class Delivery {
    final String origin;
    final boolean isPress;
    final Map<String, Integer> counts = new HashMap<>();

    Delivery(String origin, boolean isPress) {
      this.origin = origin;
      this.isPress = isPress;
    }

    String nextId(String scope, String key) {
      int number = counts.merge(scope, 1, Integer::sum);
      return deriveId(number == 1 ? scope : scope + "#" + number, origin, key);
    }
  }

  private final Map<String, Delivery> recent = new LinkedHashMap<>();
  private final ThreadLocal<Delivery> context = new ThreadLocal<>();

  static String deriveId(String scope, String origin, String key) {
    byte[] digest = ByteString.encodeUtf8(scope + ":" + origin + ":" + key).sha256().toByteArray();
    digest[6] = (byte) (digest[6] & 0x0f | 0x40);
    digest[8] = (byte) (digest[8] & 0x3f | 0x80);
    ByteBuffer bytes = ByteBuffer.wrap(digest);
    return new UUID(bytes.getLong(), bytes.getLong()).toString();
  }

  synchronized void begin(String origin, boolean isPress) {
    // A thread reply and its copy in the channel have one origin.
    context.set(recent.computeIfAbsent(origin, key -> new Delivery(origin, isPress)));
    if (recent.size() > DELIVERIES_MAX) recent.remove(recent.keySet().iterator().next());
  }

  void end() {
    context.remove();
  }

  /** Null if this client cannot know how many replies the message has had. */
  synchronized String replyId(String scope, String origin, String key) {
    Delivery current = context.get();
    boolean inPress = current != null && current.isPress;
    if (key != null && !key.isEmpty()) return deriveId(scope, origin, inPress ? current.origin + ":" + key : key);
    if (inPress) return current.nextId(scope + ":" + origin, key);
    return recent.containsKey(origin) ? recent.get(origin).nextId(scope, key) : null;
  }

  synchronized String directId(String userId) {
    return context.get() == null ? null : context.get().nextId("direct:" + userId, "");
  }
}
