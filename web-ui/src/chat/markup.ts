// Where messages differ from CommonMark, which is made for documents: people type "3*4*5", ">_<", "好的~~" or
// "\\nas01\计划" and want to see just that. A mark that would format nothing stays text, and no rule ever hides a word.
import MarkdownIt, {
  type MarkdownIt as Markdown,
  type Renderer,
  type StateBlock,
  type StateInline,
  type Token,
} from "markdown-it";
import cjkFriendly from "markdown-it-cjk-friendly";
import { autolink } from "./autolink";
import { type Call, markCalls } from "./calls";
import { breakCells, pastedCells, pastedColumns } from "./pasted";

type BlockRule = (state: StateBlock, startLine: number, endLine: number, silent: boolean) => boolean;
type InlineRule = (state: StateInline, silent: boolean) => boolean;

/** Blocks that may begin without an empty line before them, as in CommonMark. */
const INTERRUPTS = { alt: ["paragraph", "reference", "blockquote"] };

/** How a line must begin for the rule of that name to take it. */
const BEGINNINGS: Readonly<Record<string, RegExp>> = {
  // Not a lone "#".
  heading: /^#+[ \t]+#*[^\s#]/,
  // Not a lone "-" or "2.", which answers a question.
  list: /^\S+[ \t]+\S/,
  // Not "***", which hides a word.
  hr: /^-/,
  // Not ">5", ">_<" or the ">>>" of a Python prompt.
  blockquote: /^>{1,2}(?:[ \t]+\S|[\p{L}\p{Ps}\p{Pi}"'*`])/u,
};

/** The path of a Windows share or drive from its first backslash on; `*` only as in `*.txt`. */
const PATH = /(?:[\\.]\*(?=\.)|[^\s<>"|*`，。；：！？、（）《》“”])+/uy;
const WORD = /[\p{L}\p{N}]/u;
const LATIN = /[0-9A-Za-z]/;

export function chatMarkup(): Markdown {
  const md = new MarkdownIt({ html: false, linkify: true, breaks: true, typographer: false });
  md.use(cjkFriendly);
  md.disable(["image", "html_block", "html_inline", "lheading", "reference", "entity"]);
  for (const [name, beginning] of Object.entries(BEGINNINGS)) {
    const rule = blockRule(name);
    const guarded: BlockRule = (state, startLine, endLine, silent) =>
      beginning.test(lineText(state, startLine)) && rule(state, startLine, endLine, silent);
    md.block.ruler.at(name, guarded, INTERRUPTS);
  }
  md.block.ruler.at("fence", fence, { alt: [...INTERRUPTS.alt, "list"] });
  md.block.ruler.at("table", table, { alt: ["paragraph", "reference"] });
  // What interrupts quotes also ends tables, whose rows look like columns.
  md.block.ruler.before("code", "pasted_cells", pastedCells, { alt: ["paragraph"] });
  md.block.ruler.before("code", "pasted_columns", pastedColumns, { alt: ["paragraph"] });
  md.core.ruler.push("chat_cells", breakCells);
  md.core.ruler.push("chat_calls", markCalls);
  md.core.ruler.after("block", "chat_blocks", ({ tokens, src }) => finishBlocks(tokens, src));
  md.inline.ruler.at("newline", newline);
  md.inline.ruler.at("escape", backslash);
  md.inline.ruler.before("emphasis", "dunder", dunder);
  md.inline.ruler.at("link", link);
  md.inline.State = delimiters(md.inline.State);
  autolink(md);
  drawTokens(md.renderer, md.utils.escapeHtml);
  return md;
}

/** The line without its indent. */
export function lineText(state: StateBlock, line: number): string {
  return state.src.slice((state.bMarks[line] ?? 0) + (state.tShift[line] ?? 0), state.eMarks[line]);
}

/** The library's own rule of that name. */
function blockRule(name: string): BlockRule {
  const { ruler } = new MarkdownIt().block;
  ruler.enableOnly([name]);
  return ruler.getRules("")[0] as BlockRule;
}

const originalLink = (() => {
  const { ruler } = new MarkdownIt().inline;
  ruler.enableOnly(["link"]);
  return ruler.getRules("")[0] as InlineRule;
})();

/** "f[0]()" calls something; it leads nowhere. */
function link(state: StateInline, silent: boolean): boolean {
  const from = state.pos;
  if (!originalLink(state, true)) return false;
  const empty = /\]\(\s*\)$/.test(state.src.slice(from, state.pos));
  if (silent && !empty) return true;
  state.pos = from;
  return !empty && originalLink(state, false);
}

const originalTable = blockRule("table");
const CELL = /(?:\\.|`[^`]*`|[^|])*\|/g;

/** The library drops cells beyond the heading's. In such a row a pipe in code is text, and the last cell takes the rest. */
function table(state: StateBlock, startLine: number, endLine: number, silent: boolean): boolean {
  const from = state.tokens.length;
  if (!originalTable(state, startLine, endLine, silent)) return false;
  const tokens = state.tokens.slice(from);
  const cells = tokens.filter(({ type }) => type === "inline");
  const columns = tokens.filter(({ type }) => type === "th_open").length;
  for (let row = 1; row * columns < cells.length; row += 1) {
    const line = lineText(state, startLine + 1 + row)
      .trim()
      .replace(/^\||\|$/g, "");
    if (line.replace(/\\\|/g, "").split("|").length <= columns) continue;
    const texts = [...(`${line} |`.match(CELL) ?? [])];
    texts.push(texts.splice(columns - 1).join(""));
    cells.slice(row * columns, (row + 1) * columns).forEach((cell, column) => {
      cell.content = (texts[column] ?? "").slice(0, -1).replace(/\\\|/g, "|").trim();
    });
  }
  return true;
}

const originalFence = blockRule("fence");
const FENCE = /^(`{3,})[ \t]*(.*)$/;

/**
 * Code between lines of backticks. What stands behind the first ones is the name of a language or else the first line of
 * the code, and the last ones may stand at the end of a line: CommonMark would hide the one and miss the other.
 */
function fence(state: StateBlock, startLine: number, endLine: number, silent: boolean): boolean {
  // Models write CommonMark.
  if (state.env.isAnswer) return originalFence(state, startLine, endLine, silent);
  if ((state.sCount[startLine] ?? 0) - state.blkIndent >= 4) return false;
  const [, marks = "", behind = ""] = FENCE.exec(lineText(state, startLine)) ?? [];
  if (marks === "" || behind.includes("`") || startLine + 1 >= endLine) return false;
  if (silent) return true;
  const indent = state.sCount[startLine] ?? 0;
  const language = /^[\w+#.-]*\s*$/.test(behind);
  const lines = language ? [] : [behind];
  let next = startLine + 1;
  for (let closed = false; next < endLine && !closed; next += 1) {
    if (!state.isEmpty(next) && (state.sCount[next] ?? 0) < state.blkIndent) break;
    const line = state.getLines(next, next + 1, indent, false);
    closed = line.trimEnd().endsWith(marks);
    const left = closed ? line.trimEnd().replace(/`+$/, "") : line;
    if (!closed || left.trim() !== "") lines.push(left);
  }
  state.line = next;
  const token = state.push("fence", "code", 0);
  token.info = language ? behind.trim() : "";
  token.content = `${lines.join("\n")}\n`;
  token.markup = marks;
  token.map = [startLine, next];
  return true;
}

/** Directions of paragraphs, the numbers that were typed, and the indent that a paragraph's first line had. */
function finishBlocks(tokens: Token[], src: string): void {
  const lines = src.split("\n");
  tokens.forEach((token, index) => {
    if (token.nesting === 1 && token.level === 0) token.attrSet("dir", "auto");
    if (token.type === "paragraph_open" && token.level === 0) {
      const inline = tokens[index + 1];
      if (inline) inline.content = /^[ \t]*/.exec(lines[token.map?.[0] ?? 0] ?? "")?.[0] + inline.content;
    }
    if (token.type === "ordered_list_open") numberItems(tokens, index);
    // A wide one scrolls, which the keyboard has to reach.
    if (token.type === "table_open") token.attrSet("tabindex", "0");
  });
}

/** "24." and then "31." are two dates. Only items that all begin with "1." are left to the browser to count. */
function numberItems(tokens: Token[], open: number): void {
  const level = tokens[open]?.level ?? 0;
  const items: Token[] = [];
  for (let at = open + 1; (tokens[at]?.level ?? level) > level; at += 1) {
    const token = tokens[at];
    if (token?.type === "list_item_open" && token.level === level + 1) items.push(token);
  }
  if (items.every((item) => item.info === "1")) return;
  for (const item of items) item.attrSet("value", String(Number(item.info)));
  tokens[open]?.attrSet("data-digits", String(Math.max(...items.map((item) => item.info.length))));
}

/** A line break keeps the indent of the next line: code is often pasted without backticks. */
function newline(state: StateInline, silent: boolean): boolean {
  if (state.src[state.pos] !== "\n") return false;
  if (!silent) {
    state.pending = state.pending.replace(/[ \t]+$/, "");
    state.push("softbreak", "br", 0);
  }
  state.pos += 1;
  return true;
}

/**
 * A backslash is shown. It goes only where it was typed to keep a mark from formatting, as in "\*not bold\*"; paths keep
 * theirs, and no character of a path formats anything.
 */
function backslash(state: StateInline, silent: boolean): boolean {
  const { src, pos } = state;
  if (src[pos] !== "\\") return false;
  const before = src[pos - 1] ?? " ";
  const next = src[pos + 1] ?? " ";
  const behind = src[pos + 2] ?? " ";
  const drive = before === ":" && LATIN.test(src[pos - 2] ?? " ") && !LATIN.test(src[pos - 3] ?? " ");
  const share = next === "\\" && WORD.test(behind);
  const inPath = WORD.test(before) && (next === "*" ? behind === "." : WORD.test(next) || WORD.test(behind));
  // The arm of ¯\_(ツ)_/¯ stays, and what it points at is no mark.
  let text = "*`~_[".includes(next) ? `\\${next}` : "\\";
  let end = pos + text.length;
  if (drive || share || inPath) {
    PATH.lastIndex = pos;
    text = PATH.exec(src.slice(0, state.posMax))?.[0] ?? text;
    end = pos + text.length;
  } else if ("*`~".includes(next) || (next === "_" && (WORD.test(behind) || WORD.test(before)))) {
    text = next;
    end = pos + 2;
  } else if (/[#>+.)-]/.test(next) && /^[ \t]*\d*$/.test(src.slice(src.lastIndexOf("\n", pos) + 1, pos))) {
    // It keeps the line from becoming a heading, a quote or a list.
    text = next;
    end = pos + 2;
  }
  if (!silent) state.pending += text;
  state.pos = end;
  return true;
}

/** The names of Python's own functions and files: `__init__`. */
const DUNDER = /__[a-z][a-z0-9_]{0,40}__(?![\p{L}\p{N}_])/uy;

function dunder(state: StateInline, silent: boolean): boolean {
  if (state.src[state.pos] !== "_") return false;
  DUNDER.lastIndex = state.pos;
  const found = DUNDER.exec(state.src)?.[0];
  if (found === undefined || state.pos + found.length > state.posMax) return false;
  if (!silent) state.pending += found;
  state.pos += found.length;
  return true;
}

/** Stars between figures multiply, and tildes behind a word are a tone of voice. */
function delimiters(State: typeof StateInline): typeof StateInline {
  return class extends State {
    override scanDelims(start: number, canSplitWord: boolean) {
      const found = super.scanDelims(start, canSplitWord);
      const before = this.src[start - 1] ?? " ";
      const next = this.src[start + found.length] ?? " ";
      const between = found.length === 1 ? LATIN : /\d/;
      if (this.src[start] === "*" && between.test(before) && between.test(next)) {
        return { ...found, can_open: false, can_close: false };
      }
      if (this.src[start] === "~" && WORD.test(before)) return { ...found, can_open: false };
      return found;
    }
  };
}

/** Code that is longer or wider scrolls in its box, which the keyboard has to reach. */
const CODE_LINES = 18;
const CODE_COLUMNS = 60;

function drawTokens(renderer: Renderer, escapeHtml: (text: string) => string): void {
  const code = (tokens: Token[], index: number) => {
    const { content = "", info = "" } = tokens[index] ?? {};
    const language = info.trim();
    const lines = content.split("\n");
    const scrolls = lines.length > CODE_LINES || lines.some((line) => line.length > CODE_COLUMNS);
    const label = language === "" ? "" : ` data-language="${escapeHtml(language)}"`;
    return `<pre dir="ltr"${scrolls ? ' tabindex="0"' : ""}${label}><code>${escapeHtml(content)}</code></pre>`;
  };
  const { rules } = renderer;
  rules.fence = code;
  rules.code_block = code;
  rules.call = (tokens, index) => {
    const { content = "", info = "", meta } = tokens[index] ?? {};
    const { id, label } = meta as Pick<Call, "id" | "label">;
    // A click opens the card. The label is drawn by the style sheet, so it is not copied with the text.
    const person = id ? ` data-person="${escapeHtml(id)}"` : "";
    const namesake = label ? ` data-label="${escapeHtml(label)}"` : "";
    return `<mark data-call="${info}"${person}${namesake}>${escapeHtml(content)}</mark>`;
  };
  // The text around a break keeps its spaces: a line feed beside it would be one more.
  rules.softbreak = () => "<br>";
  // Every link opens apart and tells the other side nothing about this one.
  rules.link_open = (tokens, index, options) => {
    tokens[index]?.attrSet("target", "_blank");
    tokens[index]?.attrSet("rel", "noopener noreferrer nofollow");
    return renderer.renderToken(tokens, index, options);
  };
}
