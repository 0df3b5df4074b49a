import { expect, test } from "vitest";
import type { Backup, History, Span } from "../calls";
import { branchMs, labelled, labelStart, layOut, nearestMark } from "./axis";
import { covering, lastSecond, nearest, resolveMoment } from "./coverage";

const HOUR = 3_600_000;
const MONTH = 30 * 24 * HOUR;
const NOW = Date.UTC(2027, 0, 4, 12);
/** The width of the axis on a phone, in pixels. */
const PHONE = 260;

const span = (from_ms: number, to_ms = from_ms): Span => ({ from_ms, to_ms });
const history = (id: string, spans: Span[], more: Partial<History> = {}) =>
  ({ id, spans, parent: null, records_lacking: 0, ...more }) as History;
const backup = (id: string, until_ms: number, index: number) =>
  ({ name: new Date(until_ms).toISOString(), history: id, until_ms, index }) as Backup;

/** A year of monthly backups, and a machine that was rolled back by an hour, half an hour ago. */
const monthly = Array.from({ length: 12 }, (_, month) => span(NOW - (12 - month) * MONTH));
const old = history("old", [...monthly, span(NOW - 24 * HOUR, NOW - HOUR / 2)], { records_lacking: 40 });
const fork = history("fork", [span(NOW - HOUR / 4, NOW)], { parent: "old" });
const backups = [
  backup("old", NOW - 24 * HOUR, 100),
  backup("old", NOW - HOUR, 500),
  backup("old", NOW - HOUR / 2, 540),
  backup("fork", NOW - HOUR / 4, 600),
  backup("fork", NOW, 610),
];

test("one unbroken history fills the axis, and a single backup is a point at its end", () => {
  expect(layOut([history("a", [span(NOW - HOUR, NOW)])], []).lanes[0]?.marks).toMatchObject([{ from: 0, to: 1 }]);
  expect(layOut([history("a", [span(NOW - 400, NOW)])], []).lanes[0]?.marks).toMatchObject([{ from: 1, to: 1 }]);
  expect(layOut([history("a", [])], [])).toMatchObject({ ticks: [], lanes: [{ marks: [] }] });
});

test("a year of monthly points and a branch of an hour ago are both legible on a phone", () => {
  const [first, second] = layOut([old, fork], backups).lanes;
  const points = first?.marks.slice(0, 12) ?? [];
  expect(points.every(({ from, to }) => from === to)).toBe(true);
  for (const [index, point] of points.slice(1).entries())
    expect((point.from - (points[index]?.from ?? 0)) * PHONE).toBeGreaterThan(9);
  const [bar] = second?.marks ?? [];
  expect(((bar?.to ?? 0) - (bar?.from ?? 0)) * PHONE).toBeGreaterThan(24);
  expect(((first?.marks.at(-1)?.to ?? 0) - (second?.branch?.at ?? 1)) * PHONE).toBeGreaterThan(24);
  expect(bar?.to).toBeCloseTo(1);
});

test("a monthly backup after an idle night is still a point", () => {
  const spans = [span(NOW - MONTH - 8 * HOUR, NOW - MONTH), span(NOW - HOUR, NOW)];
  const marks = layOut([history("a", spans)], []).lanes[0]?.marks;
  expect(marks?.map(({ from, to }) => from === to)).toEqual([true, false]);
});

test("a history branches before the records that the server lacks, or where it was restored", () => {
  expect(branchMs(fork, old, backups)).toBe(NOW - HOUR);
  expect(branchMs(fork, { ...old, records_lacking: 0 }, backups)).toBe(NOW - HOUR / 2);
  expect(branchMs({ ...fork, records_lacking: 110 }, { ...old, records_lacking: 0 }, backups)).toBe(NOW - HOUR);
  expect(layOut([fork], backups).lanes[0]?.branch, "its parent was pruned").toBeNull();
});

test("labels never overlap or leave the axis, and name both ends", () => {
  const axis = layOut([old, fork], backups);
  for (const width of [0.08, 0.2, 0.35]) {
    const ticks = labelled(axis, width);
    expect([ticks[0]?.ms, ticks.at(-1)?.ms]).toEqual([NOW - 12 * MONTH, NOW]);
    let end = 0;
    for (const { at } of ticks) {
      expect(labelStart(at, width)).toBeGreaterThanOrEqual(end);
      end = labelStart(at, width) + width;
    }
    expect(end).toBeCloseTo(1);
  }
});

test("the pointer selects the nearest mark", () => {
  const marks = [0, 0.2].map((at) => ({ span: span(0), from: at, to: at }));
  marks.push({ span: span(0), from: 0.4, to: 1 });
  expect([0.09, 0.11, 0.35, 0.9].map((at) => nearestMark(marks, at))).toEqual([0, 1, 2, 2]);
});

test("every span can be reached in whole seconds", () => {
  for (const one of [span(NOW + 1, NOW + 1_000), span(NOW + 999, NOW + 1_700), span(NOW)])
    expect(covering([history("a", [one])], lastSecond(one))).toHaveLength(1);
});

test("a time in two histories needs a choice, and a gap has its nearest times", () => {
  const both = [history("a", [span(1_000, 5_000)]), history("b", [span(4_000, 6_000), span(8_200, 9_000)])];
  expect(resolveMoment(both, { ms: 4_000, history: null })).toBeNull();
  expect(resolveMoment(both, { ms: 4_000, history: "b" })).toEqual({ ms: 4_000, history: "b" });
  expect(resolveMoment(both, { ms: 2_000, history: "b" })).toEqual({ ms: 2_000, history: "a" });
  expect(resolveMoment(both, { ms: 7_000, history: "b" })).toEqual({ ms: 7_000 });
  expect(nearest(both, 7_000)).toEqual({ before: { ms: 6_000, history: "b" }, after: { ms: 9_000, history: "b" } });
});
