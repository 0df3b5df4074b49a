package holdfast;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The operating system's lock on a storage directory. See "Storage" in DESIGN.md. */
final class DirectoryLock {
  private static final Map<String, DirectoryLock> HELD = new ConcurrentHashMap<>();

  /** Its client is closed: the next one in this process may take over. */
  volatile boolean closing;
  private final String name;
  private final Object mutex;
  private RandomAccessFile file;

  /** {@code mutex} is held during each write, so that none follows the release. */
  DirectoryLock(Path path, Object mutex) throws IOException {
    this.mutex = mutex;
    Path directory = path.toRealPath();
    name = "holdfast.lock:" + directory;
    DirectoryLock previous = HELD.get(name);
    if (previous != null && previous.closing) previous.release();
    // Closing any descriptor of the file drops the process's lock, so no class loader may open it a second time.
    if (System.getProperties().putIfAbsent(name, "held") != null) throw inUse(directory);
    HELD.put(name, this);
    try {
      file = new RandomAccessFile(directory.resolve("holdfast.lock").toFile(), "rw");
      if (file.getChannel().tryLock() == null) throw inUse(directory);
    } catch (IOException | RuntimeException error) {
      release();
      throw error;
    }
  }

  boolean isHeld() {
    return HELD.get(name) == this;
  }

  void release() {
    synchronized (mutex) {
      if (!isHeld()) return;
      try {
        if (file != null) file.close();
      } catch (IOException error) {
        throw new UncheckedIOException(error);
      } finally {
        System.clearProperty(name);
        HELD.remove(name, this);
      }
    }
  }

  private static ApiException inUse(Path directory) {
    String detail = "Another client uses " + directory + ". Give each process its own storage, or none.";
    return new ApiException("storage_locked", detail);
  }
}
