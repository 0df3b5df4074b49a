import { expect, test, vi } from "vitest";
import { onWatched, watch } from "./watched";

test("all who are shown are named whenever somebody new appears", () => {
  vi.useFakeTimers();
  const named: string[][] = [];
  const settle = () => vi.advanceTimersByTime(100);
  onWatched((ids) => named.push(ids));
  const [first, again, second] = [watch("1"), watch("1"), watch("2")];
  settle();
  first();
  second();
  watch("2")();
  settle();
  expect(named).toEqual([["1", "2"]]);
  watch("3");
  settle();
  again();
  watch("2");
  settle();
  expect(named.slice(1)).toEqual([
    ["1", "3"],
    ["3", "2"],
  ]);
  for (let id = 100; id < 700; id += 1) watch(String(id));
  settle();
  expect([named[3]?.length, named[3]?.[499]]).toEqual([500, "699"]);
  vi.useRealTimers();
});
