package holdfast;

import org.json.JSONObject;

/** What it throws goes to {@link Client#onError}, and the press is shown as failed. */
@FunctionalInterface
public interface PressHandler {
  /** Returns null, or any of {@code outcome}, {@code notice}, {@code body} and {@code actions}. */
  JSONObject handle(Press press) throws Exception;
}
