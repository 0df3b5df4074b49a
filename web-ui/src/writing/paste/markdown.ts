// What a paste puts into the message box.
import { callsEverybody } from "../../store/mention";
import { type Block, type Item, readHtml } from "./html";
import { inlineMarkdown, type Run, withoutMentions } from "./inline";

/** Longer HTML is not converted: the page would hang, and its text would not fit into a message. */
const HTML_CHARS_MAX = 1_000_000;

export interface Clipboard {
  html: string;
  text: string;
}

/** The text on both sides of the cursor. */
export interface Surroundings {
  before: string;
  after: string;
}

/** Plain text is taken as if it was typed, but mentions nobody. One person's name alone is meant as a mention. */
export function plainPaste(text: string): string {
  const isName = /^\s*[@＠](?:[\w.-]{1,32}|\p{L}{1,4})\s*$/u.test(text) && !callsEverybody(text);
  return isName ? text : withoutMentions(text);
}

/** The clipboard as Markdown; null if its plain text is all there is to it. */
export function formattedPaste({ html, text }: Clipboard, { before, after }: Surroundings): string | null {
  if (html.length > HTML_CHARS_MAX || /^\s*https?:\/\/\S+\s*$/.test(text) || isFromCodeEditor(html)) return null;
  const blocks = html === "" ? readCells(text) : readHtml(html);
  const atLineStart = before === "" || before.endsWith("\n");
  const markdown = write(blocks, atLineStart);
  if (markdown === "") return null;
  // Lists, tables, quotes and code need an empty line on each side. Words keep the spaces that were copied with them.
  const lead = blocks[0]?.kind === "text" ? (atLineStart ? "" : (/^ /.exec(text)?.[0] ?? "")) : gap(before, /\n*$/);
  const trail = blocks.at(-1)?.kind === "text" ? (/ $/.exec(text)?.[0] ?? "") : gap(after || " ", /^\n*/);
  return lead + markdown + trail;
}

/** The line breaks that are missing for an empty line. */
const gap = (text: string, breaks: RegExp) =>
  text === "" ? "" : "\n".repeat(Math.max(0, 2 - (breaks.exec(text)?.[0].length ?? 0)));

/** Editors and terminals colour their text in one element that keeps its white space. The text is the source. */
const isFromCodeEditor = (html: string) =>
  /<div[^<>]*white-space:\s*pre\s*[;"']/i.test(html) && !/<(?:table|li|p|a)\b/i.test(html);

/**
 * Cells parted by tabs, where the chat would not show them as a table by itself: a spreadsheet quotes a cell that has several lines,
 * and an empty last cell is lost when the message is trimmed.
 */
function readCells(text: string): Block[] {
  const source = text.replace(/\r\n?/g, "\n").replace(/\n$/, "");
  if (!source.includes("\t")) return [];
  const rows: string[][] = [[]];
  for (const [, quoted, bare = "", end] of source.matchAll(
    /(?:"((?:[^"]|"")*\n(?:[^"]|"")*)"|([^\t\n]*))(\t|\n|$)/gy,
  )) {
    rows.at(-1)?.push(quoted?.replace(/""/g, '"') ?? bare);
    if (end === "") break;
    if (end === "\n") rows.push([]);
  }
  const isGrid = rows.length > 1 && rows.every((row) => row.length > 1 && row.length === rows[0]?.length);
  const wouldBreak = rows.flat().some((cell) => cell.includes("\n")) || source.endsWith("\t");
  if (!isGrid || !wouldBreak) return [];
  return [{ kind: "table", rows: rows.map((row) => row.map((cell) => [{ text: cell.trim() }])) }];
}

function write(blocks: readonly Block[], atLineStart = true): string {
  const one = (block: Block, index: number): string => {
    switch (block.kind) {
      case "text":
        return inlineMarkdown(block.runs, atLineStart || index > 0);
      case "list":
        return writeList(block.items);
      case "table":
        return writeTable(block.rows);
      case "code":
        return writeCode(block.text);
      case "quote":
        return write(block.blocks).replace(/^(?=.)/gm, "> ");
    }
  };
  return blocks.map(one).filter(Boolean).join("\n\n");
}

function writeCode(text: string): string {
  // Backticks inside would end the code for the server, which looks for mentions behind it.
  return text.trim() === "" ? "" : `\`\`\`\n${text.replace(/```/g, "``\u200b`")}\n\`\`\``;
}

function writeList(items: readonly Item[]): string {
  /** The items that are open, each with the indent of its text. */
  const parents: { level: number; indent: number }[] = [];
  const one = ({ level, number, runs }: Item) => {
    const isFirstChild = level > (parents.at(-1)?.level ?? level);
    while ((parents.at(-1)?.level ?? -1) >= level) parents.pop();
    const marker = `${" ".repeat(parents.at(-1)?.indent ?? 0)}${number === undefined ? "-" : `${number}.`} `;
    parents.push({ level, indent: marker.length });
    // Only a list that begins with 1 may follow text without an empty line.
    const lead = isFirstChild && (number ?? 1) !== 1 ? "\n" : "";
    return lead + marker + inlineMarkdown(runs).replace(/\n/g, `\n${" ".repeat(marker.length)}`);
  };
  return items.map(one).join("\n");
}

function writeTable(rows: readonly Run[][][]): string {
  const width = rows.reduce((most, row) => Math.max(most, row.length), 0);
  const line = (cells: readonly string[]) => `| ${cells.join(" | ")} |`;
  const cell = (runs: readonly Run[], isHead: boolean) => {
    const lines: Run[][] = [[]];
    for (const run of runs) {
      for (const part of run.text.split(/(\n|<br>)/)) {
        // The first row is bold anyway. A "<br>" that is text must not break the line.
        if (part === "\n") lines.push([]);
        else lines.at(-1)?.push({ ...run, text: part, bold: run.bold && !isHead, code: run.code || part === "<br>" });
      }
    }
    return lines
      .map((one) => inlineMarkdown(one, false))
      .join("<br>")
      .replace(/\|/g, "\\|");
  };
  const [head = "", ...body] = rows.map((row, y) =>
    line(Array.from({ length: width }, (_, x) => cell(row[x] ?? [], y === 0))),
  );
  return [head, line(Array(width).fill("---")), ...body].join("\n");
}
