import { describe, expect, test } from "vitest";
import { ApiError, CLIENT_ERROR, NETWORK_ERROR, problemToError, toApiError } from "./errors";

describe("a problem document", () => {
  test("keeps code, field and the time to wait", () => {
    const error = problemToError(429, {
      code: "rate_limited",
      detail: "slow down",
      request_id: "r1",
      retry_after_seconds: 7,
    });
    expect([error.code, error.status, error.requestId, error.retryAfterSeconds]).toEqual([
      "rate_limited",
      429,
      "r1",
      7,
    ]);
    expect(error.retryable).toBe(true);
  });
  test("takes the time to wait from the header when the body has none", () => {
    expect(problemToError(503, { code: "busy" }, new Headers({ "retry-after": "3" })).retryAfterSeconds).toBe(3);
  });
  test("that is none still has a code", () => {
    expect(problemToError(502, "<html>").code).toBe("internal");
    expect(problemToError(404, null).code).toBe("http_404");
  });
  test("of a refusal is not worth repeating", () => {
    expect(problemToError(422, { code: "message_too_long" }).retryable).toBe(false);
  });
});

test("a programming error is not a network error, and is not retried", () => {
  const error = toApiError(new TypeError("URL.canParse is not a function"));
  expect(error).toMatchObject({ code: CLIENT_ERROR, retryable: false, message: "URL.canParse is not a function" });
});

test.each([
  "Failed to fetch dynamically imported module: /assets/a.js",
  "error loading dynamically imported module: /assets/a.js",
  "Importing a module script failed.",
  "Unable to preload CSS for /assets/a.css",
])("a chunk that could not be downloaded is a network error: %s", (message) => {
  expect(toApiError(new TypeError(message))).toMatchObject({ code: NETWORK_ERROR, retryable: true });
});

test("an aborted request may be repeated", () => {
  expect(toApiError(new DOMException("The operation was aborted.", "AbortError")).retryable).toBe(true);
});

test("an ApiError stays as it is", () => {
  const known = new ApiError({ code: "forbidden", status: 403 });
  expect(toApiError(known)).toBe(known);
});
