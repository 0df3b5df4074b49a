package holdfast;

import java.util.Arrays;
import org.json.JSONObject;

/** A refused or failed call. Branch on {@link #code}, which never changes. */
public final class ApiException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public final String code;
  /** The HTTP status; 0 without a response. */
  public final int status;
  public final String requestId;
  /** The invalid field, or null. */
  public final String field;
  public final int retryAfterSeconds;
  /** With {@code stale_version}, the record as it is now; otherwise null. */
  public final transient JSONObject current;

  ApiException(String code, String detail) {
    this(0, Json.of("code", code, "detail", detail));
  }

  /** From a problem document (RFC 9457). */
  ApiException(int status, JSONObject problem) {
    super(problem.optString("detail"));
    this.status = status;
    code = problem.optString("code", status >= 500 ? "internal" : "http_" + status);
    requestId = problem.optString("request_id");
    field = Json.text(problem, "field");
    retryAfterSeconds = problem.optInt("retry_after_seconds");
    current = problem.optJSONObject("current");
  }

  @Override
  public String getMessage() {
    return super.getMessage().isEmpty() ? code : code + ": " + super.getMessage();
  }

  /** Whether the same call may succeed later. */
  public boolean retryable() {
    return hasCode(this, "network", "wrong_site") || status == 429 || status >= 500;
  }

  boolean isTemporary() {
    return retryable() || isNodeFailure();
  }

  boolean isNodeFailure() {
    boolean fromProxy = code.equals("internal") && status > 500;
    return fromProxy || status == 408 || hasCode(this, "network", "not_active", "shutting_down", "wrong_site");
  }

  /** The backoff, or the server's {@code Retry-After} if that is longer. */
  long retryMs(int attempt) {
    double backoff = Math.min(20_000, 500 << Math.min(attempt, 10)) * (1 + Math.random()) / 2;
    return Math.max((long) backoff, 1_000L * retryAfterSeconds);
  }

  static boolean hasCode(Throwable error, String... codes) {
    return error instanceof ApiException && Arrays.asList(codes).contains(((ApiException) error).code);
  }

  static ApiException interrupted() {
    Thread.currentThread().interrupt();
    return new ApiException("interrupted", "The thread was interrupted.");
  }
}
