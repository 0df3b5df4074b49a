// The geometry of the time axis. Pure. Positions are fractions of the width. The scale is not linear: a year of monthly backups and a
// branch of an hour ago must both be visible, so the time between two neighbouring marks counts by its logarithm.
import type { Backup, History, Span } from "../calls";

/** A span this short is one backup's end, rounded up to a second. */
const POINT_MS = 2_000;
/** A span is also a point when the gap after it is this many times longer. */
const POINT_GAP_RATIO = 10;
/** Time that can be restored is drawn this many times wider than a gap of the same length. */
const BAR_WEIGHT = 3;
/** What follows the first branch gets at least this share of the width. */
const BRANCH_SHARE = 0.35;

export interface Mark {
  span: Span;
  from: number;
  /** Equal to `from` for a point. */
  to: number;
}

export interface Lane {
  history: History;
  marks: Mark[];
  /** Where it leaves the lane with the index `parent`. */
  branch: { parent: number; ms: number; at: number } | null;
}

export interface Tick {
  ms: number;
  at: number;
}

export interface Axis {
  lanes: Lane[];
  /** Every time at which something begins or ends, the earliest first. */
  ticks: Tick[];
}

/** The times between which each span is drawn. */
function extents(spans: readonly Span[]): { span: Span; fromMs: number; toMs: number }[] {
  return spans.map((span, index) => {
    const length = span.to_ms - span.from_ms;
    const gap = (spans[index + 1]?.from_ms ?? span.to_ms) - span.to_ms;
    const isPoint = length < POINT_MS || length * POINT_GAP_RATIO < gap;
    return { span, fromMs: isPoint ? span.to_ms : span.from_ms, toMs: span.to_ms };
  });
}

/** The end of the last backup that a history shares with its parent. The server names only the parent, so the record numbers tell. */
export function branchMs(history: History, parent: History, backups: readonly Backup[]): number | null {
  const of = ({ id }: History) => backups.filter((backup) => backup.history === id);
  const first = of(history)[0];
  if (!first) return null;
  const lastShared = (one: History) => (of(one).at(-1)?.index ?? 0) - one.records_lacking;
  const limit = Math.min(first.index, lastShared(history), lastShared(parent));
  const earlier = of(parent).filter(({ name }) => name < first.name);
  const shared = earlier.filter(({ index }) => index <= limit).at(-1) ?? earlier[0];
  return shared ? shared.until_ms || shared.finished_ms : null;
}

/** The width of each interval between neighbouring times; together 1. */
function widths(times: readonly number[], isBar: (ms: number) => boolean, firstBranchMs: number): number[] {
  const intervals = times.slice(1).map((toMs, index) => {
    const fromMs = times[index] ?? toMs;
    const weight = Math.log2(1 + (toMs - fromMs) / 1_000) * (isBar((fromMs + toMs) / 2) ? BAR_WEIGHT : 1);
    return { weight, isLate: fromMs >= firstBranchMs };
  });
  const sum = (late: boolean) => intervals.reduce((all, one) => all + (one.isLate === late ? one.weight : 0), 0);
  const [early, late] = [sum(false), sum(true)];
  const share = late === 0 ? 0 : Math.max(BRANCH_SHARE, late / (early + late));
  return intervals.map(({ weight, isLate }) => (isLate ? (weight / late) * share : (weight / early) * (1 - share)));
}

export function layOut(histories: readonly History[], backups: readonly Backup[]): Axis {
  const drawn = histories.map(({ spans }) => extents(spans));
  const branches = histories.map((history) => {
    const parent = histories.findIndex(({ id }) => id === history.parent);
    const ms = histories[parent] ? branchMs(history, histories[parent], backups) : null;
    if (ms === null) return null;
    // A branch within a span that is drawn as a point leaves from that point.
    const within = drawn[parent]?.find(({ span }) => span.from_ms <= ms && ms <= span.to_ms);
    return { parent, ms, drawnMs: Math.max(ms, within?.fromMs ?? ms) };
  });
  const branchTimes = branches.flatMap((branch) => (branch ? [branch.drawnMs] : []));
  const all = drawn.flat();
  const times = [...new Set([...all.flatMap(({ fromMs, toMs }) => [fromMs, toMs]), ...branchTimes])];
  times.sort((a, b) => a - b);
  const isBar = (ms: number) => all.some(({ fromMs, toMs }) => fromMs < ms && ms < toMs);
  const steps = widths(times, isBar, Math.min(...branchTimes));
  let at = times.length === 1 ? 1 : 0;
  const ticks = times.map((ms, index) => {
    at = Math.min(1, at + (steps[index - 1] ?? 0));
    return { ms, at };
  });
  const positions = new Map(ticks.map((tick) => [tick.ms, tick.at]));
  const position = (ms: number) => positions.get(ms) ?? 0;
  const lanes = histories.map((history, index) => {
    const branch = branches[index];
    return {
      history,
      marks: (drawn[index] ?? []).map((one) => ({
        span: one.span,
        from: position(one.fromMs),
        to: position(one.toMs),
      })),
      branch: branch ? { parent: branch.parent, ms: branch.ms, at: position(branch.drawnMs) } : null,
    };
  });
  return { lanes, ticks };
}

/** Where a label of this width begins: centred on its tick, but within the axis. */
export const labelStart = (at: number, width: number): number => Math.max(0, Math.min(1 - width, at - width / 2));

/** The ticks that get a label of this width without overlap: the ends first, then the branches, then the latest. */
export function labelled({ lanes, ticks }: Axis, width: number): Tick[] {
  const branches = ticks.filter(({ at }) => lanes.some(({ branch }) => branch?.at === at));
  const chosen: Tick[] = [];
  for (const tick of [...ticks.slice(-1), ...ticks.slice(0, 1), ...branches, ...[...ticks].reverse()]) {
    const isApart = ({ at }: Tick) => Math.abs(labelStart(at, width) - labelStart(tick.at, width)) >= width;
    if (chosen.every(isApart)) chosen.push(tick);
  }
  return chosen.sort((a, b) => a.ms - b.ms);
}

/** The index of the mark nearest to a position. Points are too small to hit with a finger. */
export function nearestMark(marks: readonly Mark[], at: number): number {
  const distances = marks.map(({ from, to }) => Math.max(from - at, at - to, 0));
  return distances.indexOf(Math.min(...distances));
}
