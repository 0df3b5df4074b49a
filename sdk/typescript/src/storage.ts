// The state that outlives a process: outbox, event cursor and node addresses.
import { ApiError } from "./errors.js";

/** A browser's `sessionStorage` fits. It belongs to one user, and to one client at a time. */
export interface Storage {
  getItem(key: string): string | null;
  setItem(key: string, value: string): void;
  removeItem(key: string): void;
}

/** The method of a storage that can be locked. The ES module and the CommonJS build share it. */
export const LOCK = Symbol.for("holdfast.lock");

export interface StorageLock {
  /** Its client is closed: the next one in this process may take over. */
  closing: boolean;
  isHeld(): boolean;
  release(): void;
}

/** JSON values on the application's storage, if there is one. */
export class Store {
  isClaimed = false;
  private lock: StorageLock | undefined;
  private retained = false;

  constructor(private readonly storage: (Storage & { [LOCK]?(): StorageLock }) | undefined) {}

  /** Takes the storage for one client and one user. */
  claim(): void {
    this.lock = this.storage?.[LOCK]?.();
    this.isClaimed = Boolean(this.storage);
  }

  /** Keeps the lock after `close` until `release`, to save the work of a running handler. */
  retain(): void {
    this.retained = true;
  }

  close(): void {
    if (this.lock) this.lock.closing = true;
    if (!this.retained) this.release();
  }

  release(): void {
    this.lock?.release();
  }

  load<T>(key: string): T | null {
    const text: unknown = this.storage?.getItem(`holdfast-${key}`);
    if (text instanceof Promise) throw new ApiError({ code: "invalid_option", detail: "The storage cannot be async." });
    return JSON.parse(String(text ?? "null"));
  }

  save(key: string, value: unknown): void {
    this.writable()?.setItem(`holdfast-${key}`, JSON.stringify(value));
  }

  remove(key: string): void {
    this.writable()?.removeItem(`holdfast-${key}`);
  }

  private writable(): Storage | undefined {
    return !this.lock || this.lock.isHeld() ? this.storage : undefined;
  }
}
