import { expect, test } from "vitest";
import { zoomOf } from "./zoom";

const LAPTOP = { width: 1366, height: 600 };
const PHONE = { width: 390, height: 780 };

test("a photo opens whole", () => {
  expect(zoomOf({ width: 4000, height: 3000 }, LAPTOP)).toEqual({ widths: [800, 1200, 1600, 2400, 4000], start: 0 });
});

test("a long screenshot opens fitted to the width, and can be seen whole", () => {
  const opened = [LAPTOP, PHONE].map((stage) => zoomOf({ width: 1080, height: 14_000 }, stage));
  expect(opened.map(({ widths, start }) => [widths[0], widths[start]])).toEqual([
    [46, 1080],
    [60, 390],
  ]);
});

test("a panorama can be enlarged to its own size", () => {
  expect(zoomOf({ width: 14_000, height: 900 }, PHONE).widths.at(-1)).toBe(14_000);
});
