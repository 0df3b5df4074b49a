package holdfast;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;

/** Background threads, which never keep a process alive, and their monotonic clock. */
final class Threads {
  static final ExecutorService POOL = Executors.newCachedThreadPool(Threads::create);
  static final ScheduledThreadPoolExecutor TIMER = new ScheduledThreadPoolExecutor(1, Threads::create);

  static {
    TIMER.setRemoveOnCancelPolicy(true);
  }

  private Threads() {}

  static long nowMs() {
    return System.nanoTime() / 1_000_000;
  }

  static <T> T await(Future<T> future) {
    try {
      return future.get();
    } catch (InterruptedException error) {
      throw ApiException.interrupted();
    } catch (ExecutionException error) {
      if (error.getCause() instanceof Error) throw (Error) error.getCause();
      throw (RuntimeException) error.getCause();
    }
  }

  /** A handler's failure as an exception. Throws an error of the whole process, so that no more input is consumed. */
  static Exception recoverable(Throwable error) {
    if (error instanceof OutOfMemoryError || error instanceof LinkageError) throw (Error) error;
    return error instanceof Exception ? (Exception) error : new ExecutionException(error);
  }

  private static Thread create(Runnable task) {
    Thread thread = new Thread(task, "holdfast");
    thread.setDaemon(true);
    return thread;
  }
}
