import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { LOCK, type Storage, type StorageLock } from "../storage.js";
import { lockDirectory } from "./directory-lock.js";

/** Storage in a directory: one file for each key, flushed and replaced atomically. A `Client` locks it. */
export class FileStorage implements Storage {
  constructor(private readonly directory: string) {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
  }

  /** @internal */
  [LOCK](): StorageLock {
    return lockDirectory(this.directory);
  }

  getItem(key: string): string | null {
    const path = join(this.directory, key);
    return existsSync(path) ? readFileSync(path, "utf8") : null;
  }

  setItem(key: string, value: string): void {
    const path = join(this.directory, key);
    // App clients write the node addresses without the lock.
    const next = key === "holdfast-nodes" ? `${path}.${crypto.randomUUID()}.new` : `${path}.new`;
    writeFileSync(next, value, { flush: true });
    renameSync(next, path);
  }

  removeItem(key: string): void {
    rmSync(join(this.directory, key), { force: true });
  }
}
