// The operating system's lock on a storage directory. See "Storage" in DESIGN.md.
import { spawnSync } from "node:child_process";
import { closeSync, constants, fstatSync, openSync, realpathSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { ApiError } from "../errors.js";
import type { StorageLock } from "../storage.js";

/** Node.js passes these on without naming them: libuv's UV_FS_O_EXLOCK, and O_EXLOCK of macOS and the BSDs. */
const EXLOCK_WINDOWS = 0x1000_0000;
const EXLOCK_BSD = 0x20;
const OPEN = constants.O_RDWR | constants.O_CREAT;

/** Undefined if another client has the lock. */
type Unlock = (() => void) | undefined;

const held = new Map<string, StorageLock>();

export function lockDirectory(path: string): StorageLock {
  const directory = realpathSync(path);
  const previous = held.get(directory);
  if (previous?.closing) previous.release();
  const unlock = lockFile(join(directory, "holdfast.lock"));
  if (!unlock) {
    const detail = `Another client uses ${directory}. Give each process its own storage, or none.`;
    throw new ApiError({ code: "storage_locked", detail });
  }
  const lock: StorageLock = {
    closing: false,
    isHeld: () => held.get(directory) === lock,
    release() {
      if (!lock.isHeld()) return;
      held.delete(directory);
      unlock();
    },
  };
  held.set(directory, lock);
  return lock;
}

function lockFile(path: string): Unlock {
  if (process.platform === "win32") return lockByOpening(path, EXLOCK_WINDOWS);
  if (/darwin|bsd/.test(process.platform)) return lockByOpening(path, EXLOCK_BSD | constants.O_NONBLOCK);
  const fd = openSync(path, OPEN);
  const unlockSocket = lockBySocket(fd);
  const unlock = () => {
    unlockSocket?.();
    closeSync(fd);
  };
  if (unlockSocket && !isRefusedByFlock(fd)) return unlock;
  unlock();
  return undefined;
}

function lockByOpening(path: string, flags: number): Unlock {
  try {
    const fd = openSync(path, OPEN | flags);
    return () => closeSync(fd);
  } catch (error) {
    if (["EAGAIN", "EBUSY"].includes((error as NodeJS.ErrnoException).code ?? "")) return undefined;
    throw error;
  }
}

/** An abstract socket needs no other program, but excludes only the processes of one network namespace. */
function lockBySocket(fd: number): Unlock {
  const { dev, ino } = fstatSync(fd, { bigint: true });
  const unlock = bindSocket(`${dev}-${ino}`);
  if (unlock) return unlock;
  // The cause is reported only later. If an unused name fails too, a sandbox forbids such sockets.
  const unbind = bindSocket(crypto.randomUUID());
  unbind?.();
  return unbind ? undefined : () => undefined;
}

function bindSocket(name: string): Unlock {
  const server = createServer((socket) => socket.destroy()).on("error", () => undefined);
  server.listen({ path: `\0holdfast-storage-${name}`, exclusive: true }).unref();
  return server.listening ? () => server.close() : undefined;
}

/** The lock belongs to the open file, so this process keeps it after the program has ended. */
function isRefusedByFlock(fd: number): boolean {
  return spawnSync("flock", ["-n", "3"], { stdio: ["ignore", "ignore", "ignore", fd] }).status === 1;
}
