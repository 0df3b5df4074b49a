import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ApiError, NETWORK_ERROR } from "../../../../api/errors";
import { runAll } from "./run";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Runs 2,500 items, and counts their outcomes and the requests. */
async function tally(answer: (item: number, tries: number, stop: AbortController) => void) {
  const tries = Array.from({ length: 2_500 }, () => 0);
  const stop = new AbortController();
  const request = async (item: number) => {
    tries[item] = (tries[item] ?? 0) + 1;
    answer(item, tries[item], stop);
  };
  const running = runAll([...tries.keys()], request, { stop, onProgress: () => undefined });
  await vi.runAllTimersAsync();
  const counts: Record<string, number> = { requests: tries.reduce((sum, count) => sum + count) };
  for (const { state } of (await running).values()) counts[state] = (counts[state] ?? 0) + 1;
  return counts;
}

test("a refusal affects one item, and a rate limit is waited out", async () => {
  const counts = await tally((item, tries) => {
    if (item % 100 === 0) throw new ApiError({ code: "forbidden", status: 403 });
    if (item === 7 && tries === 1) throw new ApiError({ code: "rate_limited", status: 429, retryAfterSeconds: 5 });
  });
  expect(counts).toEqual({ done: 2_475, refused: 25, requests: 2_501 });
});

test.each([
  [{ code: NETWORK_ERROR }, "unknown"],
  [{ code: "disk_full", status: 507 }, "refused"],
])("%o ends the run, with the items in progress %s", async (error, state) => {
  const counts = await tally((item) => {
    if (item >= 100) throw new ApiError(error);
  });
  expect(counts).toEqual({ done: 100, [state]: 4, not_tried: 2_396, requests: 112 });
});

test("a stopped run reports every request that it made", async () => {
  expect(await tally((item, _, stop) => item === 9 && stop.abort())).toEqual({
    done: 10,
    not_tried: 2_490,
    requests: 10,
  });
});
