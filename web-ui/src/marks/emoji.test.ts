// @vitest-environment happy-dom
import { beforeEach, expect, test } from "vitest";
import { COMMON, favourites, isSame, used } from "./emoji";

beforeEach(() => localStorage.clear());

test("the most used ones come first, and common ones fill up", () => {
  expect(favourites(3)).toEqual(COMMON.slice(0, 3));
  for (const emoji of ["🍜", "🎉", "🍜"]) used(emoji);
  expect(favourites(3)).toEqual(["🍜", "🎉", COMMON[0]]);
});

test("a new habit shows soon", () => {
  for (let times = 0; times < 500; times += 1) used("🎉");
  for (let times = 0; times < 51; times += 1) used("🍜");
  expect(favourites(1)).toEqual(["🍜"]);
});

test("with and without the sign for colour it is the same emoji", () => {
  expect(isSame("❤️", "❤")).toBe(true);
  expect(isSame("❤️", "👍")).toBe(false);
});
