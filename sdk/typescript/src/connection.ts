// Authenticated requests with failover, `Retry-After` and token renewal.
import { pause, retryMs } from "./backoff.js";
import {
  ApiError,
  GO_ELSEWHERE,
  hasCode,
  messageOf,
  NETWORK_ERROR,
  problemToError,
  SESSION_OVER,
  WRONG_SITE,
} from "./errors.js";
import { isOtherSite, Nodes, type Site } from "./nodes.js";
import { afterResponse } from "./position.js";
import { isRepeatable } from "./protocol.js";
import { type Storage, Store } from "./storage.js";
import { bodyOf, exchange, type HttpResponse, type Transport } from "./transport.js";
import type { Query, User } from "./types.js";

const RETRY_FOR_MS = 30_000;
const RETRY_STEP_MS = 25;
const RETRY_MAX_MS = 400;
const TOKEN_RETRY_SECONDS = 2;
/** Errors of a token function that stop the client. */
const NO_ACCOUNT = new Set(["user_disabled", "user_not_found"]);
const SITES_REFRESH_MS = 300_000;
/** How long one attempt may take, and after how long the other nodes are probed. */
const PACES = {
  quick: { timeoutMs: 20_000, slowMs: 500 },
  poll: { timeoutMs: 40_000, slowMs: 3_000 },
  file: { timeoutMs: 300_000, slowMs: 10_000 },
};
/** The server has written nothing, so any request may be repeated. */
const NOT_WRITTEN = new Set(["rate_limited", "busy", "site_catching_up", WRONG_SITE]);

export interface Options {
  /** One or more nodes of a site. The client learns the others. */
  addresses: string[];
  /** A token, or a function that is called for the first one and whenever the session has ended. */
  token: string | (() => string | Promise<string>);
  /** The CA certificates to trust instead of the default ones, as PEM text. Not in browsers. */
  ca?: string;
  storage?: Storage;
}

export interface RequestOptions {
  query?: Query;
  body?: unknown;
  headers?: Record<string, string>;
}

interface Call extends RequestOptions {
  bytes?: ArrayBuffer;
  repeatable?: boolean;
  pace?: keyof typeof PACES;
  /** The site that the request's numbers belong to: by default the current one, and null for any. */
  site?: number | null;
}

export class Connection {
  readonly nodes: Nodes;
  readonly store: Store;
  readonly closing = new AbortController();
  /** Why the client was closed. */
  failure: unknown;
  onError: (error: unknown) => void = (error) => console.error("holdfast:", error);
  /** The last known safe position: what that site acknowledged before this time is at another one. */
  safe: { site: number; before_ms: number } | undefined;
  onWrongUser: () => void = () => undefined;
  private verifiedToken: string | undefined;
  private session: Promise<string> | undefined;
  private sitesDueMs = 0;

  constructor(
    private readonly options: Options,
    readonly transport: Transport,
    private readonly sitesPath: string,
  ) {
    if (typeof options.token !== "function") cleanToken(options.token);
    this.store = new Store(options.storage);
    this.nodes = new Nodes(options.addresses, transport, this.store);
  }

  token(): Promise<string> {
    const { token } = this.options;
    this.session ??= Promise.resolve()
      .then(async () => cleanToken(typeof token === "string" ? token : await token()))
      .catch((cause) => {
        this.session = undefined;
        if (cause instanceof ApiError && NO_ACCOUNT.has(cause.code)) throw cause;
        const detail = messageOf(cause);
        throw new ApiError({ code: "token_unavailable", status: 503, detail, retryAfterSeconds: TOKEN_RETRY_SECONDS });
      });
    return this.session;
  }

  async json<T>(method: string, path: string, call: Call = {}): Promise<T> {
    return bodyOf<T>(await this.send(method, path, call));
  }

  async send(method: string, path: string, call: Call): Promise<HttpResponse> {
    const { site = this.nodes.site, repeatable = isRepeatable(method, path) } = call;
    const deadlineMs = Date.now() + RETRY_FOR_MS;
    let refusedBy: string | undefined;
    let canRenew = typeof this.options.token !== "string";
    for (let tries = 0; ; tries += 1) {
      this.checkOpen();
      await this.nodes.ready(deadlineMs);
      if (path !== this.sitesPath) await this.fetchSites();
      const session = this.token();
      const token = await session;
      this.checkOpen();
      if (isOtherSite(site, this.nodes.site)) throw new ApiError({ code: "site_changed" });
      const node = this.nodes.current;
      try {
        if (this.store.isClaimed && token !== this.verifiedToken) {
          await this.verifyUser(node, token);
          // The client may have left the node meanwhile.
          if (node !== this.nodes.current) continue;
        }
        return await this.attempt(method, `${node}/api/v1${path}`, token, call);
      } catch (error) {
        this.checkOpen();
        if (!(error instanceof ApiError)) throw error;
        if (!SESSION_OVER.has(error.code)) {
          refusedBy = undefined;
          const gone = isNodeFailure(error);
          if (gone) this.nodes.markFailed(node);
          const waitMs = gone ? Math.min(tries * RETRY_STEP_MS, RETRY_MAX_MS) : retryMs(error, 0);
          if (!(NOT_WRITTEN.has(error.code) || (gone && repeatable)) || Date.now() + waitMs > deadlineMs) throw error;
          await pause(waitMs, this.closing.signal);
        } else if (refusedBy !== node) {
          // A standby may not know the session. A 401 counts when the node repeats it after saying that it serves.
          refusedBy = node;
          this.nodes.markFailed(node);
        } else {
          if (!canRenew) throw error;
          canRenew = false;
          if (this.session === session) this.session = undefined;
        }
      }
    }
  }

  /** Repeats a step of a send for as long as the server is away. */
  async persist<T>(action: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await action();
      } catch (error) {
        if (!(error instanceof ApiError && isTemporary(error)) && !hasCode(error, "site_changed")) throw error;
        await this.recover(error);
      }
    }
  }

  /** For background work: reports a temporary error and waits, or else closes the client. */
  async recover(error: unknown): Promise<void> {
    if (this.failure || (error instanceof ApiError && error.code === "site_changed")) return;
    const temporary = error instanceof ApiError && isTemporary(error);
    if (!temporary) this.close(error);
    this.onError(error);
    if (temporary) await pause(retryMs(error, 0), this.closing.signal);
  }

  refreshSites(): void {
    this.sitesDueMs = 0;
    this.nodes.check();
  }

  checkOpen(): void {
    if (this.failure) throw this.failure;
  }

  close(failure: unknown = new ApiError({ code: "closed" })): void {
    this.failure ??= failure;
    this.store.close();
    this.closing.abort();
    this.nodes.close(this.failure);
    this.transport.close?.();
  }

  /** Stops the client before it uses another user's outbox or position. */
  private async verifyUser(node: string, token: string): Promise<void> {
    const { id } = bodyOf<{ user: User }>(await this.attempt("GET", `${node}/api/v1/me`, token, {})).user;
    this.checkOpen();
    const owner = this.store.load<{ id: string }>("user");
    if (!owner) this.store.save("user", { id });
    else if (owner.id !== id) {
      const detail = `The storage belongs to user ${owner.id}, not ${id}. Give each user their own storage.`;
      const error = new ApiError({ code: "storage_wrong_user", detail });
      if (this.verifiedToken === undefined) this.onWrongUser();
      this.close(error);
      this.onError(error);
      throw error;
    }
    this.verifiedToken = token;
  }

  private async fetchSites(): Promise<void> {
    if (this.nodes.site === null || Date.now() < this.sitesDueMs) return;
    this.sitesDueMs = Date.now() + SITES_REFRESH_MS;
    try {
      const list = await this.json<{ items: Site[]; safe: Connection["safe"] }>("GET", this.sitesPath, { site: null });
      this.safe = list.safe;
      this.nodes.learnSites(list.items);
    } catch (error) {
      this.sitesDueMs = Date.now() + RETRY_FOR_MS;
      // The caller's own request reports any other error, but it must not renew the token a second time.
      if (error instanceof ApiError && error.status === 401) throw error;
    }
  }

  private async attempt(method: string, url: string, token: string, call: Call): Promise<HttpResponse> {
    const { nodes } = this;
    const { site, after, aborts } = nodes;
    const headers: Record<string, string> = { ...call.headers, authorization: `Bearer ${token}` };
    if (site !== null) headers["holdfast-site"] = String(site);
    if (after !== null) headers["holdfast-after"] = after;
    if (call.body !== undefined) headers["content-type"] = "application/json";
    const pairs = Object.entries(call.query ?? {}).filter(([, value]) => value != null);
    const query = pairs.length > 0 ? `?${new URLSearchParams(pairs as string[][])}` : "";
    const request = { method, headers, body: call.bytes ?? JSON.stringify(call.body) };
    const { timeoutMs, slowMs } = PACES[call.pace ?? "quick"];
    const response = await exchange(this.transport, url + query, request, { timeoutMs, aborts })
      .catch((error: ApiError) => {
        // Another node may have a valid certificate.
        throw new ApiError({ code: NETWORK_ERROR, detail: error.message });
      })
      .finally(nodes.watch(slowMs));
    if (!response.ok) throw problemToError(response.status, bodyOf(response), response.headers);
    if (site === nodes.site) {
      nodes.after = afterResponse(nodes.after, response, after ?? undefined);
      const addresses = response.headers.get("holdfast-nodes");
      if (addresses) nodes.learn(addresses.split(","));
    }
    return response;
  }
}

export const isTemporary = (error: ApiError): boolean => error.retryable || isNodeFailure(error);

/** A status above 500 without a code of its own comes from a proxy. */
function isNodeFailure({ code, status }: ApiError): boolean {
  return code === NETWORK_ERROR || GO_ELSEWHERE.has(code) || status === 408 || (code === "internal" && status > 500);
}

/** A token as it was pasted or read from a file. The error never repeats it. */
function cleanToken(text: unknown): string {
  const token = typeof text === "string" && /^\s*(?:Bearer )?(hf\w+)\s*$/.exec(text)?.[1];
  if (token) return token;
  throw new ApiError({
    code: "invalid_option",
    detail: "The token is missing or malformed: it is a string that starts with hf.",
  });
}
