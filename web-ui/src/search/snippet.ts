// The piece of a message that a list of hits shows: from shortly before the first marked place, on one line, without the marks of its
// formatting.

export interface Place {
  /** In code units, as JavaScript counts. */
  start: number;
  end: number;
}

export interface Piece {
  text: string;
  found: boolean;
}

/** So much stands before the first marked place when a message is long. */
const BEFORE_CHARS = 60;
const CHARS_MAX = 360;

/** Marks of the formatting: fences, headings, quotes, lists, links, emphasis. With a group, only that end of the match is the mark. */
const MARKS = [
  /^[ \t]*(?:```|~~~).*$/gm,
  /^[ \t]*(?:#{1,6}|>|[-*+])[ \t]+/gm,
  /!?\[(?=[^\]\n]*\]\([^)\n]*\))/g,
  /\[[^\]\n]*(\]\([^)\n]*\))/g,
  /\*\*|__|~~|`/g,
];

export function snippet(body: string, places: readonly Place[]): Piece[] {
  const first = places[0]?.start ?? 0;
  const begin = first > BEFORE_CHARS * 2 ? wordAt(body, first - BEFORE_CHARS) : 0;
  const end = wholeAt(body, Math.min(body.length, begin + CHARS_MAX));
  const hidden = MARKS.flatMap((mark) =>
    [...body.matchAll(mark)].map((found) => {
      const after = found.index + found[0].length;
      return { start: after - (found[1] ?? found[0]).length, end: after };
    }),
  ).filter((mark) => !places.some((place) => place.start < mark.end && mark.start < place.end));
  const edges = new Set([begin, end]);
  for (const { start, end: after } of [...places, ...hidden]) edges.add(start).add(after);
  const cuts = [...edges].filter((at) => at >= begin && at <= end).sort((a, b) => a - b);
  const has = (all: readonly Place[], at: number) => all.some((place) => place.start <= at && at < place.end);
  const pieces: Piece[] = [];
  cuts.slice(0, -1).forEach((at, index) => {
    if (has(hidden, at)) return;
    const piece = { text: body.slice(at, cuts[index + 1]).replace(/\s+/g, " "), found: has(places, at) };
    const last = pieces.at(-1);
    if (last?.found === piece.found) last.text += piece.text;
    else pieces.push(piece);
  });
  if (begin > 0) pieces.unshift({ text: "…", found: false });
  if (end < body.length) pieces.push({ text: "…", found: false });
  return pieces;
}

/** A plain text, such as the passage of a file, cut at its marked places. They are in order and do not overlap. */
export function highlighted(text: string, places: readonly Place[]): Piece[] {
  const cuts = [0, ...places.flatMap(({ start, end }) => [start, end])];
  return cuts
    .map((at, index) => ({ text: text.slice(at, cuts[index + 1]), found: index % 2 === 1 }))
    .filter((piece) => piece.text !== "");
}

/** The beginning of the word at a place, if it is near. */
function wordAt(text: string, at: number): number {
  const blank = text.slice(at, at + BEFORE_CHARS / 2).search(/\s/);
  return blank < 0 ? wholeAt(text, at) : at + blank + 1;
}

/** Never between the halves of one character. */
function wholeAt(text: string, at: number): number {
  return /[\uDC00-\uDFFF]/.test(text[at] ?? "") ? at - 1 : at;
}
