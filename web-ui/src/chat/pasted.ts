// Tables that were copied from a spreadsheet, whose cells are parted by tabs, or from a terminal, whose columns are made
// of spaces: both fall apart as ordinary text.
import { eastAsianWidth } from "get-east-asian-width";
import type { StateBlock, StateCore, Token } from "markdown-it";

/** Rows of a spreadsheet: the same number of tabs in each, and more than the indent of code. */
export function pastedCells(state: StateBlock, startLine: number, endLine: number, silent: boolean): boolean {
  const row = (line: number) => (line < endLine && !state.isEmpty(line) ? rawLine(state, line).split("\t") : []);
  const first = row(startLine);
  if (first.length < 2) return false;
  const rows = [first];
  for (let line = startLine + 1; row(line).length === first.length; line += 1) rows.push(row(line));
  if (rows.length < 2 || !rows.some((cells) => (cells[0] ?? "").trim() !== "")) return false;
  if (silent) return true;
  state.push("table_open", "table", 1);
  state.push("tbody_open", "tbody", 1);
  for (const cells of rows) {
    state.push("tr_open", "tr", 1);
    for (const cell of cells) {
      state.push("td_open", "td", 1);
      const inline = state.push("inline", "", 0);
      inline.content = cell.trim();
      inline.children = [];
      state.push("td_close", "td", -1);
    }
    state.push("tr_close", "tr", -1);
  }
  state.push("tbody_close", "tbody", -1);
  state.push("table_close", "table", -1);
  state.line = startLine + rows.length;
  return true;
}

/** Lines whose words stand below each other: shown in letters of one width. */
export function pastedColumns(state: StateBlock, startLine: number, endLine: number, silent: boolean): boolean {
  const stops = (line: number) => (line < endLine && !state.isEmpty(line) ? columnsOf(rawLine(state, line)) : []);
  const alike = (line: number) => {
    const here = new Set(stops(line));
    return here.size > 0 && stops(line + 1).some((stop) => here.has(stop));
  };
  if (!alike(startLine)) return false;
  if (silent) return true;
  // Up to the last line that is alike; what stands between belongs to it, as lines without a gap do.
  let last = startLine + 1;
  for (let line = last; line < endLine && !state.isEmpty(line); line += 1) if (alike(line)) last = line + 1;
  state.line = last + 1;
  const token = state.push("code_block", "code", 0);
  token.content = `${state.getLines(startLine, state.line, state.blkIndent, false)}\n`;
  token.map = [startLine, state.line];
  return true;
}

/** `<br>` is a line break in the cell of a table, as in GitHub's Markdown: a row cannot have several lines. */
export function breakCells(state: StateCore): void {
  const lines = (token: Token): Token[] =>
    token.content.split("<br>").flatMap((content, index) => {
      const text = Object.assign(new state.Token("text", "", 0), { content });
      return index === 0 ? [text] : [new state.Token("softbreak", "br", 0), text];
    });
  for (const [index, block] of state.tokens.entries()) {
    if (!block.children || !/^t[hd]_open$/.test(state.tokens[index - 1]?.type ?? "")) continue;
    block.children = block.children.flatMap((token) => (token.type === "text" ? lines(token) : [token]));
  }
}

function rawLine(state: StateBlock, line: number): string {
  return state.src.slice(state.bMarks[line], state.eMarks[line]);
}

const MARKER = /^\s*(?:[-*+>#]|\d+[.)])\s/;
const FRAME = /^\s*(?:\+[-=+]|[|│├└┌┬╔╠╚║])/;

/** Where words stand that follow a gap: the column they begin in, and as a negative number the one they end in. */
function columnsOf(line: string): number[] {
  if (MARKER.test(line)) return [];
  if (FRAME.test(line)) return [0];
  const found: number[] = [];
  let column = 0;
  let before = "";
  for (const [, gap = "", word = ""] of line.matchAll(/(\s*)(\S+)/g)) {
    const from = column + gap.length;
    column = from + width(word);
    // Two spaces behind a full stop are a habit.
    if (before !== "" && gap.length > (/[.!?:]$/.test(before) ? 2 : 1)) found.push(from, -column);
    before = word;
  }
  return found;
}

function width(text: string): number {
  let columns = 0;
  for (const character of text) columns += eastAsianWidth(character.codePointAt(0) ?? 0);
  return columns;
}
