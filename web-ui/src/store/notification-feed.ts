// Keeps the list of notifications in step with the server, and announces each new one once.
import * as calls from "../api/calls";
import { toApiError } from "../api/errors";
import type { Notification } from "../api/types";
import type { LiveEvent } from "../realtime/events";
import { reduceNotifications, setNotifications } from "./notifications";
import { samePlace } from "./place";
import type { LiveState } from "./state";

/** Announced notifications that are remembered: well above what the list holds. */
const REMEMBERED_MAX = 2_000;
const RETRY_MS = 5_000;
/** After these events, messages that are already there may notify or not any more. */
const CHANGES_SETTINGS = new Set<LiveEvent["event"]>([
  "membership.updated",
  "following.updated",
  "channel.created",
  "keywords.updated",
]);

/** A snoozed reminder comes again with another time, and a message that has notified may get buttons later. */
const keyOf = ({ id, at_ms, reason }: Notification) => `${id} ${at_ms}${reason === "press" ? " press" : ""}`;

type Listed = Awaited<ReturnType<typeof calls.notifications>> | { unchanged: true };

interface Store {
  get: () => LiveState;
  apply: (change: (state: LiveState) => LiveState) => void;
  /** Fetches the threads and people that these refer to. */
  prepare: (items: readonly Notification[]) => void;
  /** Makes a request over the WebSocket. Null: it has to be made over HTTP. */
  ask?: (request: Record<string, unknown>) => Promise<object | null>;
}

export class NotificationFeed {
  private readonly listeners = new Set<(item: Notification) => void>();
  private readonly announced = new Set<string>();
  /** The fetch under way, with the events that its answer may not reflect. */
  private fetching: { events: LiveEvent[]; again: boolean } | null = null;
  private fetched = Promise.resolve();
  /** Whether the list has been fetched once. */
  loaded = false;
  private missed = false;
  /** The last fetch has succeeded. */
  private isCurrent = false;
  private retry: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly store: Store) {}

  /** Hears of each notification once, except during quiet hours. */
  listen(listener: (item: Notification) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  hear(event: LiveEvent): void {
    this.fetching?.events.push(event);
    // An edit sends the notification again.
    if (event.event === "message.updated") {
      this.remember(this.store.get().notifications.filter(({ id }) => id === event.message.id));
    }
    // The next step of an approval is news.
    if (event.event === "press.updated") {
      const pressed = this.store
        .get()
        .notifications.filter((item) => item.reason === "press" && samePlace(item, event));
      for (const item of pressed) this.announced.delete(keyOf(item));
    }
    this.store.apply((state) => reduceNotifications(state, event));
    if (CHANGES_SETTINGS.has(event.event)) this.refresh();
    if (event.event !== "notification") return;
    if (!event.notification) {
      void this.catchUp();
      return;
    }
    this.store.prepare([event.notification]);
    this.announce([event.notification], !event.quiet);
  }

  /**
   * Fetches the list after events may have been missed, unless nothing was added after `notifiedPos`. What waited before the page
   * was opened is not announced.
   */
  catchUp(notifiedPos?: string): Promise<void> {
    this.missed = this.loaded;
    this.refresh(this.isCurrent ? notifiedPos : undefined);
    return this.fetched;
  }

  stop(): void {
    clearTimeout(this.retry);
  }

  private refresh(notifiedPos?: string): void {
    this.isCurrent = false;
    if (this.fetching) {
      this.fetching.again = true;
      return;
    }
    const [fetching, missed] = [{ events: [] as LiveEvent[], again: false }, this.missed];
    this.fetching = fetching;
    this.missed = false;
    clearTimeout(this.retry);
    this.fetched = this.fetch(missed, notifiedPos)
      .then((answer) => {
        this.isCurrent = !fetching.again;
        if ("unchanged" in answer) return;
        const { items, quiet } = answer;
        this.loaded = true;
        const held = new Set(this.store.get().notifications.map(keyOf));
        this.store.apply((state) => fetching.events.reduce(reduceNotifications, setNotifications(state, items)));
        this.store.prepare(items);
        // Otherwise the event of a new entry may still be on its way, and announces it.
        if (missed)
          this.announce(
            items.filter((item) => !held.has(keyOf(item))),
            !quiet,
          );
      })
      .catch((cause) => {
        this.missed ||= missed;
        if (toApiError(cause).retryable) this.retry = setTimeout(() => this.refresh(), RETRY_MS);
      })
      .finally(() => {
        this.fetching = null;
        if (!fetching.again) return;
        this.refresh();
        return this.fetched;
      });
  }

  /** A page that has reconnected has no HTTP connection to that node yet. */
  private async fetch(prefersSocket: boolean, pos: string | undefined): Promise<Listed> {
    const answer = prefersSocket && this.store.ask ? await this.store.ask({ op: "notifications", pos }) : null;
    return (answer as Listed | null) ?? calls.notifications();
  }

  /** `items` are the newest first. Of several in one conversation, only the newest is announced. */
  private announce(items: readonly Notification[], aloud: boolean): void {
    const waiting = new Set(this.store.get().notifications.map(keyOf));
    const fresh = items.filter((item) => aloud && waiting.has(keyOf(item)) && !this.announced.has(keyOf(item)));
    this.remember(items);
    const streams = new Set<string>();
    for (const item of fresh) {
      if (streams.has(item.channel_id)) continue;
      streams.add(item.channel_id);
      for (const listener of this.listeners) listener(item);
    }
  }

  private remember(items: readonly Notification[]): void {
    for (const item of items) this.announced.add(keyOf(item));
    for (const key of this.announced) {
      if (this.announced.size <= REMEMBERED_MAX) break;
      this.announced.delete(key);
    }
  }
}
