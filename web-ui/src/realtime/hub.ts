// The event stream as one tab sees it. The tabs of a browser share one WebSocket: the tab that holds a Web Lock owns it
// and repeats every event to the others over a BroadcastChannel. Each repeated event names the position before it, so a
// tab that missed one notices and asks for a resync instead of showing a hole. Browsers put tabs to sleep that nobody
// looks at. One that is told so hands the lock over before; from one that was not the others take it, when it gives no
// sign of life.
// Web Locks need a secure context (https, whatever its certificate, or localhost). Over plain http every tab has a socket
// of its own.
import { advance, comparePos } from "../api/position";
import { isEmbedded } from "../embed/mode";
import { eventPos, type LiveEvent } from "./events";
import { type LinkStatus, LiveSocket, type Terms } from "./socket";

/** How often the owner of the socket is asked for a sign of life. */
const ASK_EVERY_MS = 3_000;
/** So many unanswered questions, and its tab sleeps. They are counted, not timed: this tab may have slept as well. */
const ASKED_MAX = 3;

export interface HubOptions {
  /** Names the sharing group; tabs of the same session share. */
  group: string;
  token: () => string | null;
  /** The position up to which the tab's own state is complete. */
  startPos: string;
  /** The history that it belongs to. A node of release 0.2.0 names none. */
  startHistory?: string;
  /** That history was replaced, and the hub has stopped: every seq that the tab knows is void. */
  onReplaced?: () => void;
  onEvent: (event: LiveEvent) => void;
  onStatus: (status: LinkStatus, retryAtMs: number | null) => void;
  /** Events were lost: everything must be fetched again. Resolves to the position of what was fetched. */
  onResync: () => Promise<string>;
  onSessionOver: () => void;
}

type TabMessage =
  | { type: "event"; prev: string; event: LiveEvent }
  | { type: "status"; status: LinkStatus; retryAtMs: number | null; pos: string; terms?: Terms; silentSinceMs?: number }
  | { type: "resync"; pos: string }
  | { type: "history"; prev?: string; history?: string }
  | { type: "replaced" }
  | { type: "hello" }
  | { type: "watch"; ids: readonly string[] }
  | { type: "who" }
  | { type: "retry" }
  | { type: "over" };

export class Hub {
  private socket: LiveSocket | null = null;
  private channel: BroadcastChannel | null = null;
  private release: (() => void) | null = null;
  private abort = new AbortController();
  private asleep = false;
  private status: LinkStatus = "connecting";
  private retryAtMs: number | null = null;
  private asking: ReturnType<typeof setInterval> | undefined;
  private asked = 0;
  private resyncing = false;
  private resyncAgain = false;
  private stopped = false;
  private name = "";
  private pos: string;
  private history: string | undefined;
  private watched: readonly string[] = [];
  /** Of the current connection, whichever tab owns it. */
  terms: Terms = { selective: false, pauseMs: 0 };
  /** See `LiveSocket`. */
  silentSinceMs: number | undefined;

  constructor(private readonly options: HubOptions) {
    this.pos = options.startPos;
    this.history = options.startHistory;
  }

  /** The last position this tab has seen. */
  get position(): string {
    return this.pos;
  }

  start(): void {
    // An embedded page shares its session with no other, and a frame may be denied locks.
    if (isEmbedded || !(navigator as Partial<Navigator>).locks || typeof BroadcastChannel === "undefined") {
      this.lead();
      return;
    }
    this.name = `holdfast.live.${this.options.group}`;
    this.channel = new BroadcastChannel(this.name);
    this.channel.onmessage = (message) => this.hear(message.data as TabMessage);
    this.follow();
    this.asking = setInterval(() => this.askOwner(), ASK_EVERY_MS);
    document.addEventListener("freeze", this.sleep);
    document.addEventListener("resume", this.wake);
  }

  stop(): void {
    this.stopped = true;
    clearInterval(this.asking);
    document.removeEventListener("freeze", this.sleep);
    document.removeEventListener("resume", this.wake);
    this.abort.abort();
    this.leave();
    this.channel?.close();
    this.channel = null;
  }

  /** A sleeping tab still hears the others, but its socket is silent: it must neither own the lock nor wait for it. */
  private readonly sleep = (): void => {
    this.asleep = true;
    this.abort.abort();
    this.leave();
  };

  private readonly wake = (): void => {
    if (!this.asleep) return;
    this.asleep = false;
    this.follow();
  };

  /** Waits for the lock, and hears from its owner meanwhile. */
  private follow(): void {
    this.asked = 0;
    this.abort = new AbortController();
    this.tell({ type: "who" });
    navigator.locks.request(this.name, { signal: this.abort.signal }, this.hold).catch(this.lostLock);
  }

  private askOwner(): void {
    if (this.socket || this.asleep) return;
    if (this.asked < ASKED_MAX) {
      this.asked += 1;
      this.tell({ type: "who" });
      return;
    }
    this.asked = 0;
    navigator.locks.request(this.name, { steal: true }, this.hold).catch(this.lostLock);
  }

  /** Owns the socket until the returned promise is fulfilled. */
  private readonly hold = (): Promise<void> =>
    new Promise((resolve) => {
      if (this.stopped || this.asleep || this.socket) return resolve();
      this.release = resolve;
      this.lead();
    });

  /** Another tab took the lock while this one slept; or the waiting was ended. */
  private readonly lostLock = (): void => {
    if (this.stopped || this.asleep) return;
    this.leave();
    this.follow();
  };

  private leave(): void {
    this.socket?.stop();
    this.socket = null;
    this.release?.();
    this.release = null;
  }

  retryNow(): void {
    if (this.socket) this.socket.retryNow();
    else this.tell({ type: "retry" });
  }

  /** Asks for the presence and status of these people, now and on every new connection. */
  watch(ids: readonly string[]): void {
    this.watched = ids;
    if (this.socket) this.socket.watch(ids);
    else this.tell({ type: "watch", ids });
  }

  /** Makes a request over the socket, if this tab owns it. Null: it has to be made over HTTP. */
  ask(request: Record<string, unknown>): Promise<object | null> {
    return this.socket?.ask(request) ?? Promise.resolve(null);
  }

  private lead(): void {
    this.socket = new LiveSocket({
      token: this.options.token,
      pos: () => this.pos,
      history: () => this.history,
      onEvent: (event) => (event.event === "history" ? this.leadHistory(event.history) : this.leadEvent(event)),
      onHello: ({ pos, resumed, history, replaced, ...terms }) => {
        if (replaced) {
          this.tell({ type: "replaced" });
          this.abandon();
          return;
        }
        this.leadHistory(history);
        this.terms = terms;
        this.tell({ type: "hello" });
        this.watch(this.watched);
        if (resumed) return;
        this.tell({ type: "resync", pos });
        this.restartAt(pos);
      },
      onStatus: (status, retryAtMs) => this.setStatus(status, retryAtMs, true),
      onSessionOver: () => {
        this.tell({ type: "over" });
        this.options.onSessionOver();
      },
    });
    this.socket.start();
  }

  private leadHistory(history: string | undefined): void {
    this.tell({ type: "history", prev: this.history, history });
    this.history = history;
  }

  private abandon(): void {
    this.stop();
    this.options.onReplaced?.();
  }

  private leadEvent(event: LiveEvent): void {
    this.tell({ type: "event", prev: this.pos, event });
    this.take(event);
  }

  private hear(message: TabMessage): void {
    if (this.stopped) return;
    if (message.type !== "who" && message.type !== "retry" && message.type !== "watch") this.asked = 0;
    switch (message.type) {
      case "event":
        if (eventPos(message.event) !== null && comparePos(message.prev, this.pos) > 0) this.resync();
        this.take(message.event);
        return;
      case "status":
        if (this.socket) return;
        this.terms = message.terms ?? this.terms;
        this.silentSinceMs = message.silentSinceMs;
        // Events were told before this tab listened, or while it slept.
        if (comparePos(message.pos, this.pos) > 0 && !this.resyncing) this.resync();
        if (message.status !== this.status || message.retryAtMs !== this.retryAtMs) {
          this.setStatus(message.status, message.retryAtMs, false);
        }
        return;
      case "resync":
        this.restartAt(message.pos);
        return;
      case "history":
        // The server has checked only the owner's history.
        if (message.prev === this.history) this.history = message.history;
        return;
      case "replaced":
        this.abandon();
        return;
      case "hello":
        this.watch(this.watched);
        return;
      case "watch":
        this.socket?.watch(message.ids);
        return;
      case "who":
        if (this.socket) this.tellStatus();
        // Browsers slow down the timers of a hidden tab, and the tab that asks may be the visible one.
        this.socket?.pingIfLate();
        return;
      case "retry":
        this.socket?.retryNow();
        return;
      case "over":
        this.options.onSessionOver();
    }
  }

  private take(event: LiveEvent): void {
    const pos = eventPos(event);
    if (pos !== null) {
      // Several events may share one position, so only strictly older ones are dropped; the reducers ignore repeats.
      if (comparePos(pos, this.pos) < 0) return;
      this.pos = pos;
      advance(pos);
    }
    this.options.onEvent(event);
  }

  /** The stream starts again at `pos`. After a restore or a forced recovery that is earlier than what this tab has seen. */
  private restartAt(pos: string): void {
    if (comparePos(pos, this.pos) < 0) this.pos = pos;
    advance(pos);
    this.resync();
  }

  private resync(): void {
    // What is being fetched may be older than this gap.
    this.resyncAgain = this.resyncing;
    if (this.resyncing) return;
    this.resyncing = true;
    this.options
      .onResync()
      .then((pos) => {
        if (comparePos(pos, this.pos) > 0) this.pos = pos;
      })
      .finally(() => {
        this.resyncing = false;
        if (this.resyncAgain && !this.stopped) this.resync();
      });
  }

  private setStatus(status: LinkStatus, retryAtMs: number | null, repeat: boolean): void {
    this.status = status;
    this.retryAtMs = retryAtMs;
    if (repeat) this.silentSinceMs = this.socket?.silentSinceMs;
    if (repeat) this.tellStatus();
    this.options.onStatus(status, retryAtMs);
  }

  private tellStatus(): void {
    const { status, retryAtMs, pos, terms, silentSinceMs } = this;
    this.tell({ type: "status", status, retryAtMs, pos, terms, silentSinceMs });
  }

  private tell(message: TabMessage): void {
    this.channel?.postMessage(message);
  }
}
