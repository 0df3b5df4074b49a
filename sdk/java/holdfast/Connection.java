package holdfast;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import okhttp3.Call;
import org.json.JSONObject;

/** Authenticated requests with failover, {@code Retry-After} and token renewal. */
final class Connection {
  private static final int TOKEN_RETRY_SECONDS = 2;
  private static final Logger LOG = Logger.getLogger("holdfast");
  private static final long RETRY_FOR_MS = 30_000;
  private static final long RETRY_STEP_MS = 25;
  private static final long RETRY_MAX_MS = 400;
  private static final long SITES_REFRESH_MS = 300_000;
  /** The server has written nothing, so any request may be repeated. */
  private static final String[] NOT_WRITTEN = {"rate_limited", "busy", "site_catching_up", "wrong_site"};

  final Nodes nodes;
  final Store store;
  /** Why the client was closed. */
  volatile RuntimeException failure;
  volatile Handler<Exception> onError = error -> LOG.log(Level.WARNING, error.getMessage(), error);
  /** The last known safe position: what {@code site} acknowledged before {@code before_ms} is at another one. */
  volatile JSONObject safe;
  volatile Consumer<ApiException> onWrongUser = error -> {};
  private final Transport transport;
  private final Callable<String> tokenSource;
  private final boolean renews;
  private final String sitesPath;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile long sitesDueMs = Long.MIN_VALUE;
  private String token;
  private volatile String verifiedToken;

  Connection(Options options, String sitesPath) {
    if (options.token == null) throw new ApiException("invalid_option", "token is missing.");
    this.sitesPath = sitesPath;
    tokenSource = options.token;
    renews = options.renews;
    transport = new Transport(options.ca);
    store = new Store(options.storage);
    nodes = new Nodes(options.addresses, transport, store);
  }

  JSONObject json(ApiCall call) {
    return send(call).json();
  }

  Transport.Result send(ApiCall call) {
    long deadlineMs = Threads.nowMs() + RETRY_FOR_MS;
    String refusedBy = null;
    boolean canRenew = renews;
    for (int tries = 0; ; tries++) {
      nodes.ready(deadlineMs);
      fetchSites();
      String used = getToken(null);
      Nodes.Route route = nodes.ready(deadlineMs);
      if (Nodes.isOtherSite(call.site, route.site)) throw new ApiException("site_changed", "");
      try {
        verifyUser(route, used);
        return attempt(call, route, used);
      } catch (ApiException error) {
        checkOpen();
        if (!ApiException.hasCode(error, "unauthenticated", "session_expired")) {
          refusedBy = null;
          boolean gone = error.isNodeFailure();
          if (gone) nodes.markFailed(route.node);
          long waitMs = gone ? Math.min(tries * RETRY_STEP_MS, RETRY_MAX_MS) : error.retryMs(0);
          boolean mayRepeat = ApiException.hasCode(error, NOT_WRITTEN) || gone && call.repeatable;
          if (!mayRepeat || Threads.nowMs() + waitMs > deadlineMs) throw error;
          pause(waitMs);
        } else if (!route.node.equals(refusedBy)) {
          // A standby may not know the session. A 401 counts when the node repeats it after saying that it serves.
          refusedBy = route.node;
          nodes.markFailed(route.node);
        } else {
          if (!canRenew) throw error;
          canRenew = false;
          getToken(used);
        }
      }
    }
  }

  /** Repeats a step of a send for as long as the server is away. */
  <T> T persist(Supplier<T> action) {
    while (true) {
      try {
        return action.get();
      } catch (ApiException error) {
        if (!error.isTemporary() && !error.code.equals("site_changed")) throw error;
        recover(error);
      }
    }
  }

  /** For background work: reports a temporary error and waits, or else closes the client. */
  void recover(RuntimeException cause) {
    if (failure != null || ApiException.hasCode(cause, "site_changed")) return;
    report(cause);
    ApiException error = cause instanceof ApiException ? (ApiException) cause : null;
    if (error != null && error.isTemporary()) pause(error.retryMs(0));
    else close(cause);
  }

  void report(Exception error) {
    try {
      onError.handle(error);
    } catch (Exception other) {
      LOG.log(Level.WARNING, "The error handler failed", other);
    }
  }

  /** Ends early when the client is closed. */
  void pause(long ms) {
    try {
      closed.await(ms, MILLISECONDS);
    } catch (InterruptedException error) {
      throw ApiException.interrupted();
    }
  }

  void refreshSites() {
    sitesDueMs = Long.MIN_VALUE;
    nodes.check();
  }

  void checkOpen() {
    if (failure != null) throw failure;
  }

  void close() {
    close(new ApiException("closed", ""));
  }

  private void close(RuntimeException cause) {
    // First, so that the storage can be opened again as soon as a call fails.
    store.close();
    if (failure == null) failure = cause;
    nodes.close(failure);
    transport.close();
    closed.countDown();
  }

  private synchronized String getToken(String expired) {
    try {
      if (token == null || token.equals(expired)) token = Options.cleanToken(tokenSource.call());
      return token;
    } catch (Exception error) {
      if (ApiException.hasCode(error, "user_disabled", "user_not_found")) throw (ApiException) error;
      throw new ApiException(503,
          Json.of("code", "token_unavailable", "detail", error.toString(), "retry_after_seconds", TOKEN_RETRY_SECONDS));
    }
  }

  /** Stops the client before it uses another user's outbox or position. */
  private void verifyUser(Nodes.Route route, String bearer) {
    if (!store.isClaimed || bearer.equals(verifiedToken)) return;
    String id = attempt(new ApiCall("GET", "/me"), route, bearer).json().optJSONObject("user").optString("id");
    String owner = Json.text(store.load("user"), "id");
    if (owner == null) {
      store.save("user", () -> Json.of("id", id));
    } else if (!owner.equals(id)) {
      String detail = "The storage belongs to user " + owner + ", not " + id + ". Give each user their own storage.";
      ApiException error = new ApiException("storage_wrong_user", detail);
      if (verifiedToken == null) onWrongUser.accept(error);
      close(error);
      report(error);
      throw error;
    }
    verifiedToken = bearer;
  }

  private void fetchSites() {
    if (nodes.site == null || Threads.nowMs() < sitesDueMs) return;
    sitesDueMs = Threads.nowMs() + SITES_REFRESH_MS;
    try {
      JSONObject list = json(new ApiCall("GET", sitesPath));
      safe = list.optJSONObject("safe");
      nodes.learnSites(Json.objects(list, "items"));
    } catch (ApiException error) {
      sitesDueMs = Threads.nowMs() + RETRY_FOR_MS;
      // The caller's own request reports any other error, but it must not renew the token a second time.
      if (error.status == 401) throw error;
    }
  }

  private Transport.Result attempt(ApiCall call, Nodes.Route route, String bearer) {
    JSONObject headers =
        Json.of("authorization", "Bearer " + bearer, "holdfast-site", route.site, "holdfast-after", route.after);
    Call prepared = transport.prepare(call, route.node, headers);
    Runnable unwatch = nodes.watch(prepared, route, call.pace.slowMs);
    Transport.Result result;
    try {
      result = transport.send(prepared);
    } catch (ApiException error) {
      // Another node may have a valid certificate.
      throw error.isNodeFailure() ? error : new ApiException("network", error.getMessage());
    } finally {
      unwatch.run();
    }
    if (result.status >= 300) {
      JSONObject problem = result.json();
      String seconds = problem.optString("retry_after_seconds", result.headers.get("retry-after"));
      throw new ApiException(result.status, Json.with(problem, "retry_after_seconds", seconds));
    }
    nodes.noteResponse(route, result.headers);
    return result;
  }
}
