// The typed HTTP client. It adds the token, turns every failure into an ApiError, and ends the session when the server
// says that it is over. With a pair it goes to the active node, and repeats what failed there for a bounded time while
// the active node is being found, if that may be repeated; else it never retries: callers know what may be.
// In a cluster it does the same with any node that serves, and asks for session consistency.

import type { Client } from "openapi-fetch";
import { GO_ELSEWHERE, SESSION_OVER } from "../../../sdk/typescript/src/errors";
import { isRepeatable, parseBody } from "../../../sdk/typescript/src/protocol";
import { ApiError, NETWORK_ERROR, networkError, problemToError } from "./errors";
import { fetchInfo, isOfThisSite } from "./node-probe";
import { find, findReadable } from "./node-search";
import { backoffMs, departure, here, isReadOnly, learn, paired, pin } from "./nodes";
import { noteAnswer, position } from "./position";
import type { paths } from "./schema";
import { noteRefusal } from "./second-person";
import { demandFactor, FACTOR_NEEDED, getToken, setToken } from "./session";
import { currentSite, isAwaitingSession, siteHeaders, siteVisit, WRONG_SITE } from "./site";

/** How long a request is repeated while the active node is being found: twice the longest promotion. */
export const PATIENCE_MS = 15_000;
/** After this time without an answer the client looks whether the other node has taken over. */
const SLOW_MS = 3_000;
/** The longest pause between two tries: a node that says it is active may still refuse for a moment. */
const AGAIN_MAX_MS = 1_000;

interface Answer<T> {
  data?: T;
  error?: unknown;
  response: Response;
}

interface Options {
  params?: { path?: Record<string, unknown>; query?: Record<string, unknown>; header?: Record<string, unknown> };
  body?: unknown;
}

const pause = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));

const call =
  (method: string) =>
  async (template: string, { params = {}, body }: Options = {}): Promise<Answer<unknown>> => {
    const query = new URLSearchParams(params.query as Record<string, string>).toString();
    const path = template.replace(/\{(\w+)\}/g, (_, name) => encodeURIComponent(String(params.path?.[name])));
    const headers = new Headers(params.header as Record<string, string>);
    const init: RequestInit = { method, headers };
    if (body !== undefined) {
      headers.set("content-type", "application/json");
      init.body = JSON.stringify(body);
    }
    const repeatable = isRepeatable(method, template);
    const target = query ? `${path}?${query}` : path;
    const answer = await whileAtSite((visit) => exchange(target, init, repeatable, visit));
    noteRefusal(answer.error, { method, path: target.replace("/api/v1", ""), body });
    return answer;
  };

/** Fails as soon as the page leaves its site: neither the request nor its answer means anything at another. */
function whileAtSite<T>(request: (visit: AbortSignal) => Promise<T>): Promise<T> {
  const visit = siteVisit();
  return new Promise((resolve, reject) => {
    const fail = () => reject(networkError(visit.reason));
    visit.addEventListener("abort", fail);
    request(visit)
      .then(resolve, reject)
      .finally(() => visit.removeEventListener("abort", fail));
  });
}

/** The paths and shapes are those of the server's document; only the types come from the package. */
export const http = {
  GET: call("GET"),
  PUT: call("PUT"),
  POST: call("POST"),
  DELETE: call("DELETE"),
  PATCH: call("PATCH"),
} as unknown as Pick<Client<paths>, "GET" | "PUT" | "POST" | "DELETE" | "PATCH">;

/** Names the site, and keeps a node of a cluster from answering with older data than the page has seen. Without a majority any data will do. */
export function sessionHeaders(): { "holdfast-after"?: string; "holdfast-site"?: string } {
  const pos = position();
  return pos === null || isReadOnly() ? siteHeaders() : { ...siteHeaders(), "holdfast-after": pos };
}

/** One answer, from whichever node gives it. Throws ApiError when none does. */
async function exchange(
  path: string,
  init: RequestInit,
  repeatable: boolean,
  visit: AbortSignal,
): Promise<Answer<unknown>> {
  const deadline = Date.now() + PATIENCE_MS;
  for (let tries = 0; ; tries += 1) {
    if (visit.aborted) throw networkError(visit.reason);
    const node = here();
    const answer = await once(node, path, init);
    if (visit.aborted) throw networkError(visit.reason);
    const failure = answer instanceof ApiError ? answer : null;
    const problem = (answer instanceof ApiError ? answer : (answer.error ?? {})) as Record<string, unknown>;
    if (problem.code === WRONG_SITE) window.dispatchEvent(new Event(WRONG_SITE));
    // A node that lags behind may not know a session yet: only the active one's word ends it.
    const stranger = SESSION_OVER.has(String(problem.code)) && getToken() !== null;
    const refused = GO_ELSEWHERE.has(String(problem.code));
    if (paired() && (failure || stranger || refused)) {
      learnSeveral(problem.addresses);
      const left = deadline - Date.now();
      const search = init.method === "GET" && !stranger ? findReadable : find;
      const finding = node === here() ? search({ forMs: left, told: problem.active, failed: node, refused }) : true;
      const found = (repeatable || stranger) && left > 0 && (await Promise.race([finding, pause(left)]));
      if (found && !(stranger && node === here())) {
        if (tries > 0) await pause(Math.min(backoffMs(tries - 1, Math.random), AGAIN_MAX_MS, left));
        continue;
      }
      if (stranger && !found) throw new ApiError({ code: NETWORK_ERROR });
    }
    if (failure) throw failure;
    return answer as Answer<unknown>;
  }
}

/** Takes over addresses from a node that may not know all: one address says nothing. */
function learnSeveral(addresses: unknown): void {
  if (Array.isArray(addresses) && addresses.length > 1) learn(addresses);
}

/** One try at one node; a network error is given back, not thrown. */
async function once(node: string, path: string, init: RequestInit): Promise<Answer<unknown> | ApiError> {
  const headers = new Headers(init.headers);
  const token = getToken();
  if (token) headers.set("authorization", `Bearer ${token}`);
  const after = sessionHeaders()["holdfast-after"];
  for (const [name, value] of Object.entries(sessionHeaders())) headers.set(name, value);
  const visit = siteVisit();
  // A read succeeds without a majority, so only a search notices that it is back.
  if (isReadOnly()) void find({ forMs: SLOW_MS });
  const slow = paired() ? setInterval(() => void find({ forMs: SLOW_MS }), SLOW_MS) : undefined;
  const unpin = pin();
  try {
    const response = await fetch(node + path, { ...init, headers, signal: departure() });
    // With sites, a refusal may come from another site behind the same address.
    if (!visit.aborted && (response.ok || currentSite() === null)) {
      noteAnswer(response, after);
      learnSeveral(response.headers.get("holdfast-nodes")?.split(","));
    }
    const text = await response.text();
    const body = parseBody(text);
    const isDoubtful = response.status === 401 && token && currentSite() !== null;
    const doubt = isDoubtful ? await doubtRefusal(node) : undefined;
    if (doubt) return doubt;
    return response.ok ? { data: body, response } : { error: body, response };
  } catch (cause) {
    return networkError(cause);
  } finally {
    clearInterval(slow);
    unpin();
  }
}

/** Why a node that does not know the session cannot end it. It may be another site, or an empty server where a site is being rebuilt. */
async function doubtRefusal(node: string): Promise<ApiError | undefined> {
  if (isAwaitingSession()) return new ApiError({ code: "site_catching_up", status: 503 });
  const info = await fetchInfo(node);
  return info && isOfThisSite(info) ? undefined : new ApiError({ code: info ? WRONG_SITE : NETWORK_ERROR });
}

/** The body of a good answer; throws ApiError for any other. */
export async function unwrap<T>(answering: Promise<Answer<T>>): Promise<T> {
  const { data, error, response } = await answering;
  if (response.ok) return data as T;
  const problem = problemToError(response.status, error, response.headers);
  if (SESSION_OVER.has(problem.code) && getToken()) setToken(null, "expired");
  if (problem.code === FACTOR_NEEDED) demandFactor();
  throw problem;
}
