// Client ids that are the same when a handler runs again. See "Replies" in DESIGN.md.
import { toUuid } from "./client-id.js";

const DELIVERIES_MAX = 1_000;

/** A message or press that was given to the handlers. */
export interface Delivery {
  origin: string;
  isPress: boolean;
  ended: boolean;
  counts: Map<string, number>;
}

/** Node.js's `AsyncLocalStorage`, which tells a handler's calls from concurrent ones. */
export interface Context {
  run<T>(delivery: Delivery, action: () => T): T;
  getStore(): Delivery | undefined;
  disable(): void;
}

export async function deriveId(name: string): Promise<string> {
  return toUuid(new Uint8Array(await crypto.subtle.digest("SHA-256", new TextEncoder().encode(name)), 0, 16));
}

function nextName({ origin, counts }: Delivery, scope: string): string {
  const number = (counts.get(scope) ?? 0) + 1;
  counts.set(scope, number);
  return `${number === 1 ? scope : `${scope}#${number}`}:${origin}:`;
}

export class Replies {
  private readonly recent = new Map<string, Delivery>();
  private latest: Delivery | undefined;

  constructor(private readonly context: Context | undefined) {}

  async deliver<T>(origin: string, isPress: boolean, handle: () => T | Promise<T>): Promise<T> {
    // A thread reply and its copy in the channel have one origin.
    const delivery = { origin, isPress, ended: false, counts: this.recent.get(origin)?.counts ?? new Map() };
    this.recent.set(origin, delivery);
    if (this.recent.size > DELIVERIES_MAX) this.recent.delete(this.recent.keys().next().value as string);
    this.latest = delivery;
    try {
      return await (this.context ? this.context.run(delivery, handle) : handle());
    } finally {
      delivery.ended = true;
    }
  }

  /** The name to derive the id from; undefined if this client cannot know how many replies the message has had. */
  nameReply(scope: string, origin: string, key: string): string | undefined {
    const current = this.current();
    if (key !== "") return `${scope}:${origin}:${current?.isPress ? `${current.origin}:${key}` : key}`;
    if (current?.isPress) return nextName(current, `${scope}:${origin}`);
    const delivery = this.recent.get(origin);
    return delivery && nextName(delivery, scope);
  }

  nameDirect(userId: string): string | undefined {
    const current = this.current();
    return current && nextName(current, `direct:${userId}`);
  }

  /** An enabled context is never garbage collected. */
  close(): void {
    this.context?.disable();
  }

  private current(): Delivery | undefined {
    const delivery = this.context ? this.context.getStore() : this.latest;
    return delivery?.ended ? undefined : delivery;
  }
}
