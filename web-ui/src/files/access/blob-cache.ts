// Pictures as blob: URLs. Those that are shown stay; of the others, the least recently used go when there are too many.

interface Entry {
  loading: Promise<string>;
  url?: string;
  bytes: number;
  users: number;
}

export class BlobCache {
  /** The least recently used first. */
  private readonly entries = new Map<string, Entry>();

  constructor(
    private readonly load: (key: string) => Promise<Blob>,
    private readonly limits: { bytes: number; entries: number },
  ) {}

  peek(key: string): string | undefined {
    return this.entries.get(key)?.url;
  }

  /** The URL stays valid until `release` is called. A failure is not remembered. */
  acquire(key: string): { url: Promise<string>; release: () => void } {
    const entry = this.entries.get(key) ?? this.create(key);
    this.entries.delete(key);
    this.entries.set(key, entry);
    entry.users += 1;
    const release = () => {
      entry.users -= 1;
      this.trim();
    };
    return { url: entry.loading, release };
  }

  clear(): void {
    for (const key of [...this.entries.keys()]) this.remove(key);
  }

  private create(key: string): Entry {
    const isCurrent = () => this.entries.get(key) === entry;
    const loading = this.load(key).then(
      (blob) => {
        if (!isCurrent()) throw new DOMException("The cache was cleared.", "AbortError");
        const url = URL.createObjectURL(blob);
        Object.assign(entry, { url, bytes: blob.size });
        this.trim();
        return url;
      },
      (cause) => {
        if (isCurrent()) this.entries.delete(key);
        throw cause;
      },
    );
    const entry: Entry = { loading, bytes: 0, users: 0 };
    return entry;
  }

  private trim(): void {
    let bytes = 0;
    for (const entry of this.entries.values()) bytes += entry.bytes;
    for (const [key, entry] of this.entries) {
      if (bytes <= this.limits.bytes && this.entries.size <= this.limits.entries) return;
      if (entry.users > 0 || !entry.url) continue;
      bytes -= entry.bytes;
      this.remove(key);
    }
  }

  private remove(key: string): void {
    const url = this.peek(key);
    if (url) URL.revokeObjectURL(url);
    this.entries.delete(key);
  }
}
