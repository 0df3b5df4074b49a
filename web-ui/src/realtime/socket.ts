// One WebSocket to the server: hello, resume from the last position, heartbeat, reconnect with growing pauses. With a
// pair or a cluster it goes to a node that is active. It also carries the most frequent writes, which saves a TLS handshake
// each; the caller repeats over HTTP what is not confirmed here.
import { me } from "../api/calls";
import { probe } from "../api/node-probe";
import { find, hurry } from "../api/node-search";
import { backoffMs, clean, departure, here, learn, MOVED, paired, settle } from "../api/nodes";
import { comparePos } from "../api/position";
import { demandFactor, FACTOR_NEEDED } from "../api/session";
import { currentSite, WRONG_SITE } from "../api/site";
import type { LiveEvent } from "./events";

export type LinkStatus = "connecting" | "online" | "waiting" | "ended";

/** What the node said of this connection. */
export interface Terms {
  /** It tells of the people that are watched. An older version does not. */
  selective: boolean;
  /** How long to wait before fetching anything: many pages have returned at once. */
  pauseMs: number;
  /** Up to this position, the previous connection has delivered every notification. */
  notifiedPos?: string | undefined;
}

export interface SocketOptions {
  token: () => string | null;
  /** The last position seen, for the resume. */
  pos: () => string | null;
  /** The history that this position belongs to. */
  history?: () => string | undefined;
  onEvent: (event: LiveEvent) => void;
  onHello: (hello: { pos: string; resumed: boolean; history?: string; replaced?: boolean } & Terms) => void;
  /** `retryAtMs` is set while waiting for the next try. */
  onStatus: (status: LinkStatus, retryAtMs: number | null) => void;
  /** The server refused the token: the session is over. */
  onSessionOver: () => void;
  random?: () => number;
}

const HELLO_TIMEOUT_MS = 10_000;
const PING_EVERY_MS = 25_000;
const PING_TIMEOUT_MS = 10_000;
const ANSWER_TIMEOUT_MS = 3_000;
const CLOSE_UNAUTHENTICATED = 4001;
const CLOSE_NOT_ACTIVE = 4010;
/** With a pair a node that says nothing is left sooner: the other one may have taken over. */
const PAIR_HELLO_TIMEOUT_MS = 5_000;
const PAIR_PING_EVERY_MS = 5_000;
const PAIR_PING_TIMEOUT_MS = 4_000;
/** With sites, this, the wait before a takeover and the move itself must stay below 15 s. */
const SITE_PING_EVERY_MS = 3_000;
/** All pages of a node notice at once that it is gone; this spreads them a little. */
const PAIR_JITTER_MS = 150;
/** So many connections are tried without a pause: to the one that was found, and to the one that it names instead. */
const PAIR_QUICK_TRIES = 2;
/** While a socket waits at the standby, the node that was lost is asked this often whether it still serves. */
const LOST_NODE_PROBE_MS = 1_000;
/** How long one search for the active node may take; the next follows at once. */
const SEARCH_MS = 10 * 60_000;

interface Frame {
  id?: string;
  ok?: {
    pos?: string;
    resumed?: boolean;
    history?: string;
    replaced?: boolean;
    session_id?: string;
    addresses?: unknown;
    selective?: boolean;
    pause_ms?: number;
    notified_pos?: string;
    standby?: unknown;
  };
  error?: { code: string; active?: unknown; addresses?: unknown };
}

function close(socket: WebSocket | null): void {
  // Closing before the handshake is done is legal and only makes the browser log a warning; wait for it instead.
  if (socket?.readyState === WebSocket.CONNECTING) socket.onopen = () => socket.close();
  else socket?.close();
}

export class LiveSocket {
  private socket: WebSocket | null = null;
  /** After a voluntary move, the old socket stays open until the new one is ready, so that the person stays online. */
  private previous: WebSocket | null = null;
  private attempt = 0;
  private requests = 0;
  private retryTimer: ReturnType<typeof setTimeout> | undefined;
  private helloTimer: ReturnType<typeof setTimeout> | undefined;
  private pingTimer: ReturnType<typeof setInterval> | undefined;
  private pongTimer: ReturnType<typeof setTimeout> | undefined;
  private probeTimer: ReturnType<typeof setInterval> | undefined;
  private stopped = false;
  private pingedMs = 0;
  /** From the last pong. */
  private notifiedPos: string | undefined;
  /** When the ping was sent for which the connection was given up. */
  silentSinceMs: number | undefined;
  /** The node that the socket is, or was, connected to. */
  private node = "";
  /** Where the socket leads: `node`, or the standby at which it waits. */
  private target = "";
  /** Who the last node said is the active one. */
  private told: unknown;
  /** The standby that the last node named. It is tried once. */
  private standby: string | undefined;
  /** The last node closed the connection because it does not serve. */
  private refused = false;
  private seeking = false;
  /** The server has welcomed this socket, and knows `watch`. An older one would close the connection. */
  private canWatch = false;
  /** The requests that wait for their answer, by id. */
  private readonly waiting = new Map<string, (answer: object | null) => void>();

  constructor(private readonly options: SocketOptions) {
    window.addEventListener("online", this.retryNow);
    window.addEventListener(MOVED, this.follow);
  }

  start(): void {
    this.stopped = false;
    this.connect();
  }

  stop(): void {
    this.stopped = true;
    window.removeEventListener("online", this.retryNow);
    window.removeEventListener(MOVED, this.follow);
    this.clearTimers();
    this.detach();
  }

  /** Asks for the presence and status of these people, on this connection. */
  watch(ids: readonly string[]): void {
    if (this.canWatch && ids.length > 0) this.send({ op: "watch", user_ids: ids });
  }

  /** Makes a request, and returns its answer. Null: it was refused, or it is not known whether it was done. */
  ask(request: Record<string, unknown>): Promise<object | null> {
    if (!this.canWatch || !navigator.onLine) return Promise.resolve(null);
    this.send(request);
    const id = String(this.requests);
    return new Promise((resolve) => {
      const end = (answer: object | null) => {
        clearTimeout(timer);
        this.waiting.delete(id);
        resolve(answer);
      };
      const timer = setTimeout(() => end(null), ANSWER_TIMEOUT_MS);
      this.waiting.set(id, end);
    });
  }

  /** Ends the pause between two tries, if there is one. */
  readonly retryNow = (): void => {
    if (this.probeTimer !== undefined) this.lost(0);
    if (this.stopped || this.socket) return;
    clearTimeout(this.retryTimer);
    if (this.seeking) hurry();
    else this.next();
  };

  /** Follows a voluntary move, and reports no change of status. After a failure there is no socket: `departure()` has ended it. */
  private readonly follow = (): void => {
    if (!this.socket || this.node === here()) return;
    this.clearTimers();
    this.closePrevious();
    this.previous = this.release();
    this.open();
  };

  /** Connects, to the active node if there are two. */
  private next(): void {
    const { standby } = this;
    this.standby = undefined;
    if (!paired()) this.connect();
    else if (standby && standby !== here() && this.node === here() && currentSite() === null)
      this.awaitTakeover(standby);
    else void this.seek();
  }

  /** Waits at the standby, which answers as soon as it has taken over. That saves a search's connection and its polling. */
  private awaitTakeover(standby: string): void {
    this.attempt = 0;
    this.options.onStatus("waiting", null);
    this.open(standby);
    if (!this.socket) return;
    const askLostNode = async () => {
      const timer = this.probeTimer;
      if ((await probe(this.node))?.role !== "active" || timer !== this.probeTimer) return;
      this.clearTimers();
      this.detach();
      this.connect();
    };
    this.probeTimer = setInterval(askLostNode, LOST_NODE_PROBE_MS);
    if (!this.refused) void askLostNode();
  }

  private async seek(): Promise<void> {
    this.seeking = true;
    const told = this.told;
    this.told = undefined;
    const waiting = (untilMs: number | null) => {
      if (!this.stopped) this.options.onStatus("waiting", untilMs);
    };
    waiting(null);
    // Already gone on to another node: a request found it first.
    const finding = { forMs: SEARCH_MS, told, failed: this.node, refused: this.refused, onPause: waiting };
    const found = this.node !== here() || (await find(finding));
    this.seeking = false;
    if (this.stopped || this.socket) return;
    if (found || !paired()) this.connect();
    else void this.seek();
  }

  private connect(): void {
    this.options.onStatus("connecting", null);
    this.open();
  }

  /** Connects to the node in use, or to a standby, which becomes the node in use when it welcomes the socket. */
  private open(standby?: string): void {
    this.node = here();
    this.target = standby ?? this.node;
    const site = currentSite() === null ? "" : `&site=${currentSite()}`;
    // In the query, because a node of release 0.2.0 refuses a `hello` with an unknown field.
    const history = this.options.history ? `&history=${this.options.history() ?? ""}` : "";
    const query = `notifications=true&selective=true${history}${site}${standby ? "&takeover=true" : ""}`;
    let socket: WebSocket;
    try {
      socket = new WebSocket(`${this.target.replace(/^http/, "ws")}/api/v1/ws?${query}`);
    } catch {
      // A page that was loaded before the pair existed may not go to the other node.
      this.lost(0);
      return;
    }
    this.socket = socket;
    this.helloTimer = setTimeout(() => this.lost(0), paired() && !standby ? PAIR_HELLO_TIMEOUT_MS : HELLO_TIMEOUT_MS);
    this.endOnDeparture(socket);
    socket.onopen = () => {
      const pos = this.options.pos();
      this.send({ op: "hello", token: this.options.token(), ...(pos === null ? {} : { pos }) });
    };
    socket.onmessage = (message) => this.receive(String(message.data));
    socket.onclose = ({ code }) => this.lost(code);
  }

  /** Ends the socket when the page leaves the node in use, unless it goes to the standby at which the socket waits. */
  private endOnDeparture(socket: WebSocket): void {
    departure().addEventListener("abort", () => {
      if (this.socket !== socket) return;
      if (this.target === this.node || this.target !== here()) return this.lost(0);
      this.node = this.target;
      this.stopProbing();
      this.endOnDeparture(socket);
    });
  }

  private send(frame: Record<string, unknown>): void {
    this.requests += 1;
    this.socket?.send(JSON.stringify({ id: String(this.requests), ...frame }));
  }

  private receive(text: string): void {
    let frame: unknown;
    try {
      frame = JSON.parse(text);
    } catch {
      this.lost(0);
      return;
    }
    if (typeof frame !== "object" || frame === null) return;
    if ("event" in frame) {
      this.options.onEvent(frame as LiveEvent);
      return;
    }
    this.stopAwaitingPong();
    const { id = "", ok, error } = frame as Frame;
    this.notifiedPos = ok?.notified_pos ?? this.notifiedPos;
    this.waiting.get(id)?.(ok ?? null);
    if (error) {
      if (error.code === "unauthenticated" || error.code === "session_expired") this.over();
      if (error.code === WRONG_SITE) {
        this.lost(0);
        window.dispatchEvent(new Event(WRONG_SITE));
      }
      if (error.code === FACTOR_NEEDED) {
        // Left before the server closes it, which would look like the end of the session.
        this.lost(0);
        demandFactor();
      }
      if (error.code !== "not_active") return;
      this.told = error.active;
      if (Array.isArray(error.addresses) && error.addresses.length > 1) learn(error.addresses);
      this.lost(CLOSE_NOT_ACTIVE);
    } else if (ok?.session_id !== undefined) {
      learn(ok.addresses);
      [this.standby] = clean([ok.standby]);
      this.canWatch = ok.selective === true;
      this.welcomed(ok);
    }
  }

  private welcomed({
    pos = "0",
    resumed = false,
    pause_ms: pauseMs = 0,
    history,
    replaced,
  }: NonNullable<Frame["ok"]>): void {
    clearTimeout(this.helloTimer);
    this.closePrevious();
    this.attempt = 0;
    this.silentSinceMs = undefined;
    this.pingedMs = Date.now();
    settle(this.target);
    // Only up to the position of the resume is this node known to have the same history.
    const [seen, told] = [this.options.pos(), this.notifiedPos];
    const notifiedPos = seen !== null && told !== undefined ? [seen, told].sort(comparePos)[0] : undefined;
    this.notifiedPos = undefined;
    this.options.onHello({ pos, resumed, history, replaced, selective: this.canWatch, pauseMs, notifiedPos });
    if (this.stopped) return;
    this.options.onStatus("online", null);
    const everyMs = currentSite() !== null ? SITE_PING_EVERY_MS : paired() ? PAIR_PING_EVERY_MS : PING_EVERY_MS;
    this.pingTimer = setInterval(() => this.ping(), everyMs);
  }

  pingIfLate(): void {
    if (currentSite() !== null && this.canWatch && Date.now() - this.pingedMs > SITE_PING_EVERY_MS) this.ping();
  }

  private ping(): void {
    if (this.pongTimer !== undefined) return;
    this.pingedMs = Date.now();
    this.send({ op: "ping" });
    const timeoutMs = paired() || currentSite() !== null ? PAIR_PING_TIMEOUT_MS : PING_TIMEOUT_MS;
    this.pongTimer = setTimeout(() => {
      this.silentSinceMs = Date.now() - timeoutMs;
      this.lost(0);
    }, timeoutMs);
  }

  private stopAwaitingPong(): void {
    clearTimeout(this.pongTimer);
    this.pongTimer = undefined;
  }

  private stopProbing(): void {
    clearInterval(this.probeTimer);
    this.probeTimer = undefined;
  }

  private over(): void {
    if (currentSite() !== null) {
      // The address may lead to another site by now. A request finds that out, and otherwise ends the session.
      this.lost(0);
      me().catch(() => undefined);
      return;
    }
    this.stop();
    this.options.onStatus("ended", null);
    this.options.onSessionOver();
  }

  private lost(code: number): void {
    this.clearTimers();
    this.detach();
    if (this.stopped) return;
    if (code === CLOSE_UNAUTHENTICATED) {
      this.over();
      return;
    }
    this.refused = code === CLOSE_NOT_ACTIVE;
    const random = this.options.random ?? Math.random;
    // With a pair the search has its own pauses; these are for a node that says it is active and takes no connection.
    const pause = !paired()
      ? backoffMs(this.attempt, random)
      : this.attempt < PAIR_QUICK_TRIES
        ? PAIR_JITTER_MS * random()
        : backoffMs(this.attempt - PAIR_QUICK_TRIES, random);
    this.attempt += 1;
    this.options.onStatus("waiting", Date.now() + pause);
    this.retryTimer = setTimeout(() => this.next(), pause);
  }

  private detach(): void {
    this.closePrevious();
    close(this.release());
  }

  private closePrevious(): void {
    close(this.previous);
    this.previous = null;
  }

  /** Stops listening to the socket, and returns it. */
  private release(): WebSocket | null {
    const socket = this.socket;
    this.socket = null;
    this.canWatch = false;
    for (const end of this.waiting.values()) end(null);
    if (socket) socket.onopen = socket.onmessage = socket.onclose = null;
    return socket;
  }

  private clearTimers(): void {
    clearTimeout(this.retryTimer);
    clearTimeout(this.helloTimer);
    this.stopAwaitingPong();
    this.stopProbing();
    clearInterval(this.pingTimer);
  }
}
