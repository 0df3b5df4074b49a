// @vitest-environment happy-dom
import { afterEach, expect, test, vi } from "vitest";
import * as calls from "../api/calls";
import { labelOf, labels } from "./namesakes";

vi.mock("../api/calls");
afterEach(() => void vi.useRealTimers());

test("a label follows a change of department without a reload", async () => {
  vi.useFakeTimers();
  const shown = async (label: string, afterMs: number) => {
    vi.mocked(calls.namesakes).mockResolvedValue({ items: [{ user_id: "7", label }] });
    await vi.advanceTimersByTimeAsync(afterMs);
    labelOf(labels.get(), "7");
    await vi.advanceTimersByTimeAsync(100);
    return labelOf(labels.get(), "7");
  };
  expect(await shown("Sales", 0)).toBe("Sales");
  expect(await shown("Finance", 60_000)).toBe("Sales");
  expect(await shown("Finance", 300_000)).toBe("Finance");
});
