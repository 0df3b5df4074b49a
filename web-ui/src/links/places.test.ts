// @vitest-environment happy-dom
import { expect, test } from "vitest";
import { placeOf, placesIn } from "./places";

const here = window.location.origin;

test.each([
  [`${here}/c/17?m=3`, "17-3"],
  [`${here}/c/17?m=3&panel=details`, "17-3"],
  [`${here}/c/17?m=3&panel=thread-3`, "17-3"],
  [`${here}/c/17?m=3&panel=thread-3-8`, "17-3-8"],
  [`${here}/c/17`, null],
  [`${here}/c/17?m=0`, null],
  [`${here}/c/all?m=3`, null],
  [`${here}/admin/c/17?m=3`, null],
  ["https://elsewhere.example/c/17?m=3", null],
  ["no address", null],
])("%s", (address, place) => {
  expect(placeOf(address, [here])).toBe(place);
});

test("a text has each place once, at most three, and none in code", () => {
  const link = (seq: number) => `${here}/c/17?m=${seq}`;
  expect(placesIn(`见 ${link(1)}，${link(1)} 和[这条](${link(2)}&panel=thread-2-5)`)).toEqual(["17-1", "17-2-5"]);
  expect(placesIn(`\`${link(1)}\``)).toEqual([]);
  expect(placesIn([1, 2, 3, 4].map(link).join(" "))).toHaveLength(3);
});
