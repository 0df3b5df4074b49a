// Which times the histories can restore, in the whole seconds that the time field takes. Pure.
import type { History, RestoreFound, Span } from "../calls";

/** The server rounds the end of a span up to a second, so both of these are within it. */
export const firstSecond = ({ from_ms }: Span): number => Math.ceil(from_ms / 1_000) * 1_000;
export const lastSecond = ({ to_ms }: Span): number => Math.floor(to_ms / 1_000) * 1_000;

export const covering = (histories: readonly History[], ms: number): History[] =>
  histories.filter(({ spans }) => spans.some(({ from_ms, to_ms }) => from_ms <= ms && ms <= to_ms));

/** The end of a span is later than its last record, so the server warns of it; but nothing was written in between. */
export function relevantWarnings({ histories, preview }: RestoreFound, ms: number | null | undefined): string[] {
  const isListed = !!ms && covering(histories, ms).some(({ id }) => id === preview.history);
  return preview.warnings.filter((text) => !(isListed && text.startsWith("the newest backup ends before")));
}

/** A time, and the ID of the history that it is meant in. */
export interface Moment {
  ms: number | null;
  history: string | null;
}

/** The nearest times before and after one that no history covers. */
export function nearest(histories: readonly History[], ms: number) {
  const ends = histories.flatMap(({ id, spans }) =>
    spans.flatMap((span) => [firstSecond(span), lastSecond(span)].map((end) => ({ ms: end, history: id }))),
  );
  ends.sort((a, b) => a.ms - b.ms);
  return { before: ends.filter((end) => end.ms < ms).at(-1), after: ends.find((end) => end.ms > ms) };
}

/** What a request says of a moment; null until there is a time and, if several histories cover it, a choice. */
export function resolveMoment(
  histories: readonly History[],
  { ms, history }: Moment,
): { ms: number; history?: string } | null {
  if (ms === null) return null;
  const found = covering(histories, ms);
  // The server decides about a time that is not listed: it may be after the latest backup.
  if (found.length === 0) return { ms };
  const chosen = found.length === 1 ? found[0] : found.find(({ id }) => id === history);
  return chosen ? { ms, history: chosen.id } : null;
}
