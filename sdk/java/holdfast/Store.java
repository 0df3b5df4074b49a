package holdfast;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Supplier;
import org.json.JSONObject;

/** JSON objects on the application's storage, if there is one. */
final class Store {
  private static final String PREFIX = "holdfast-";

  volatile boolean isClaimed;
  private final Storage storage;
  private volatile DirectoryLock lock;
  private volatile boolean retained;

  Store(Storage storage) {
    this.storage = storage;
  }

  /** Takes the storage for one client and one user. */
  void claim() {
    try {
      if (storage instanceof FileStorage) lock = new DirectoryLock(((FileStorage) storage).directory, this);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
    isClaimed = storage != null;
  }

  /** Keeps the lock after {@link #close} until {@link #release}, to save the work of a running handler. */
  void retain() {
    retained = true;
  }

  void close() {
    if (lock != null) lock.closing = true;
    if (!retained) release();
  }

  void release() {
    if (lock != null) lock.release();
  }

  private boolean isWritable() {
    return storage != null && (lock == null || lock.isHeld());
  }

  /** Returns an empty object for an unknown key. */
  synchronized JSONObject load(String key) {
    try {
      String text = storage == null ? null : storage.getItem(PREFIX + key);
      return text == null ? Json.of() : Json.parse(text);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  synchronized void save(String key, Supplier<JSONObject> value) {
    try {
      if (isWritable()) storage.setItem(PREFIX + key, value.get().toString());
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  synchronized void remove(String key) {
    try {
      if (isWritable()) storage.removeItem(PREFIX + key);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
