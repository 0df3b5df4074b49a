// Errors with the server's code. Shared with the web client.
import type { HeaderMap } from "./types.js";

/** No response arrived. */
export const NETWORK_ERROR = "network";
/** The request reached another site than it was meant for. */
export const WRONG_SITE = "wrong_site";
export const SESSION_OVER = new Set(["unauthenticated", "session_expired"]);
/** This node does not take the request now, but another may. */
export const GO_ELSEWHERE = new Set(["not_active", "shutting_down", WRONG_SITE]);

/** A refused or failed call. Branch on `code`, which never changes. */
export class ApiError extends Error {
  readonly code: string;
  readonly status: number;
  readonly requestId: string;
  readonly field: string | undefined;
  /** Seconds until another try makes sense (429 and 503). */
  readonly retryAfterSeconds: number | undefined;
  /** The record as it is now (412 stale_version). */
  readonly current: unknown;
  /** The limit that was exceeded. */
  readonly limit?: number | undefined;

  constructor(parts: {
    code: string;
    status?: number;
    detail?: string;
    requestId?: string;
    field?: string | undefined;
    retryAfterSeconds?: number | undefined;
    current?: unknown;
    limit?: number | undefined;
  }) {
    super(parts.detail || parts.code);
    this.name = "ApiError";
    this.code = parts.code;
    this.status = parts.status ?? 0;
    this.requestId = parts.requestId ?? "";
    this.field = parts.field;
    this.retryAfterSeconds = parts.retryAfterSeconds;
    this.current = parts.current;
    this.limit = parts.limit;
  }

  /** True when the same call may succeed later without any change to it. */
  get retryable(): boolean {
    return this.code === NETWORK_ERROR || this.code === WRONG_SITE || this.status === 429 || this.status >= 500;
  }
}

/** Reads a problem document (RFC 9457) of unknown quality into an ApiError. */
export function problemToError(status: number, body: unknown, headers?: HeaderMap): ApiError {
  const problem = (typeof body === "object" && body !== null ? body : {}) as Record<string, unknown>;
  const text = (key: string): string | undefined => {
    const value = problem[key];
    return typeof value === "string" ? value : undefined;
  };
  const fromHeader = Number(headers?.get("retry-after") ?? Number.NaN);
  const fromBody = problem.retry_after_seconds;
  return new ApiError({
    code: text("code") ?? (status >= 500 ? "internal" : `http_${status}`),
    status,
    detail: text("detail") ?? "",
    requestId: text("request_id") ?? headers?.get("x-request-id") ?? "",
    field: text("field"),
    retryAfterSeconds: typeof fromBody === "number" ? fromBody : Number.isFinite(fromHeader) ? fromHeader : undefined,
    current: problem.current,
    limit: typeof problem.limit === "number" ? problem.limit : undefined,
  });
}

export const messageOf = (cause: unknown): string => (cause instanceof Error ? cause.message : String(cause));

/** The error for a failed `fetch`, or a response body that broke off. Only their caller can tell these from other TypeErrors. */
export function networkError(cause: unknown): ApiError {
  return new ApiError({ code: NETWORK_ERROR, detail: messageOf(cause) });
}

export const hasCode = (error: unknown, code: string): boolean => error instanceof ApiError && error.code === code;
