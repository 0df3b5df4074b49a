package holdfast;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.UUID;

/** Storage in a directory: one file for each key, flushed and replaced atomically. A {@link Client} locks it. */
public final class FileStorage implements Storage {
  final Path directory;

  public FileStorage(String directory) throws IOException {
    this.directory = Paths.get(directory);
    if (Files.isDirectory(this.directory)) return;
    Files.createDirectories(this.directory);
    if (this.directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.setPosixFilePermissions(this.directory, PosixFilePermissions.fromString("rwx------"));
    }
  }

  @Override
  public String getItem(String key) throws IOException {
    Path path = directory.resolve(key);
    return Files.exists(path) ? new String(Files.readAllBytes(path), UTF_8) : null;
  }

  @Override
  public void setItem(String key, String value) throws IOException {
    // App clients write the node addresses without the lock.
    Path next = directory.resolve(key + (key.equals("holdfast-nodes") ? "." + UUID.randomUUID() : "") + ".new");
    try (FileOutputStream file = new FileOutputStream(next.toFile())) {
      file.write(value.getBytes(UTF_8));
      file.getFD().sync();
    }
    Files.move(next, directory.resolve(key), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void removeItem(String key) throws IOException {
    Files.deleteIfExists(directory.resolve(key));
  }
}
