// Formatted text as the chat's Markdown. The chat's escapes differ from CommonMark's (see `chat/markup.ts`), so each result is
// parsed again: the least escaped one that shows the same characters is used.
import { chatMarkup } from "../../chat/markup";

export interface Style {
  bold?: boolean;
  italic?: boolean;
  strike?: boolean;
  code?: boolean;
  href?: string;
}

/** Text in one style. A line break is "\n". */
export interface Run extends Style {
  text: string;
}

const parser = chatMarkup();
parser.normalizeLinkText = (text) => text;

const ADDRESS = "https?://[!#-;=?-_a-~]+";
/** An `@` and the name behind it, and any that follow without a gap. */
const MENTIONS = "(?:[@＠][\\p{L}\\p{N}_]+(?:[.-][\\p{L}\\p{N}_]+)*)+";
/** Code, as the server finds it. */
const CODE = "```[\\s\\S]*?(?:```|$)|`[^`\\n]*`";
const EMAIL = "\\w@\\w[\\w.-]*";
/** A web address, up to the parenthesis that may close its link. */
const LINK = "https?://[!#-(*-;=?-_a-~]+";
/** A backtick without a partner would pair with the one that is put before a mention. */
const STRAY = "`(?=.*[@＠])";
const MENTION_OR_OTHER = new RegExp(`${CODE}|${LINK}|${EMAIL}|(${MENTIONS})|(${STRAY})`, "gu");
/** It looks like a backtick, and is none. */
const GRAVE = "\u02cb";

/** Puts what could mention somebody into backticks, where it mentions nobody. Code and addresses stay as they are. */
export const withoutMentions = (markdown: string): string =>
  markdown.replace(MENTION_OR_OTHER, (found, mention?: string, stray?: string) =>
    mention ? `\`${mention}\`` : stray ? GRAVE : found,
  );

const PROTECTED = new RegExp(`\`(${MENTIONS})\``, "gu");

/** Undoes `withoutMentions`. It cannot tell the backticks that a text had before, so only the user may ask for it. */
export const withMentions = (markdown: string): string => markdown.replace(PROTECTED, "$1").replaceAll(GRAVE, "`");

function codeSpan(text: string): string {
  const longest = Math.max(0, ...(text.match(/`+/g) ?? []).map((ticks) => ticks.length));
  const [ticks, pad] = ["`".repeat(longest + 1), longest > 0 ? " " : ""];
  return `${ticks}${pad}${text}${pad}${ticks}`;
}

type Escape = (text: string) => string;

const ESCAPES: readonly Escape[] = [
  (text) => text,
  (text) => text.replace(/[*_~`]/g, "\\$&"),
  (text) => text.replace(/[!-~]+/g, (word) => (/[*_~`[\]\\<]/.test(word) ? codeSpan(word) : word)),
];

const SPACE: Run = { text: " " };

const MARKS = [
  ["href", ""],
  ["bold", "**"],
  ["italic", "*"],
  ["strike", "~~"],
  ["code", ""],
] as const;

/** Runs that follow each other and agree in one part of their style. */
function groups(runs: readonly Run[], key: keyof Style): Run[][] {
  const found: Run[][] = [];
  for (const run of runs) {
    const last = found.at(-1);
    if (last && (last[0]?.[key] || false) === (run[key] || false)) last.push(run);
    else found.push([run]);
  }
  return found;
}

const plain = (runs: readonly Run[]) => runs.map((run) => run.text).join("");

/** Marks go around each line, inside its spaces. */
const around = (text: string, wrap: (inner: string) => string) => text.replace(/\S(?:.*\S)?/g, wrap);

function written(runs: readonly Run[], escapeText: Escape, depth = 0): string {
  const [key, mark] = MARKS[depth] ?? [];
  if (!key) {
    const parts = plain(runs).split(new RegExp(`(${ADDRESS})`));
    return parts.map((part, index) => (index % 2 === 1 ? part : escapeText(part))).join("");
  }
  const one = (group: Run[]) => {
    const value = group[0]?.[key];
    if (value && key === "code") return around(plain(group), codeSpan);
    const inner = written(group, escapeText, depth + 1);
    if (!value) return inner;
    if (value === true) return around(inner, (text) => `${mark}${text}${mark}`);
    if (plain(group).trim() === value) return inner;
    const address = value.replace(/[\s()<>\\`]/g, (sign) => ({ "(": "%28", ")": "%29" })[sign] ?? encodeURI(sign));
    return around(inner, (text) => `[${text}](${address})`);
  };
  return groups(runs, key).map(one).join("");
}

/** Keeps lines from becoming headings, quotes, lists, rules or code. */
function escapeLineStarts(markdown: string, atLineStart: boolean): string {
  const marker = /^(?:#+ |>|[-+*] |---|```|\d+[.)] )/gm;
  return markdown.replace(marker, (found, at: number) =>
    at === 0 && !atLineStart ? found : found.replace(/\D/, "\\$&"),
  );
}

/** The characters that Markdown shows, without white space. */
function shown(markdown: string): string {
  const tokens = parser.parseInline(markdown, {})[0]?.children ?? [];
  return tokens.map((token) => token.content.replace(/\s/g, "")).join("");
}

/** `atLineStart`: the first character will begin a line. */
export function inlineMarkdown(runs: readonly Run[], atLineStart = true): string {
  const wanted = plain(runs).replace(/\s/g, "");
  // Struck text that turned into plain text would say something else. Between words the chat needs spaces around its marks.
  const spaced = groups(runs, "strike").flatMap((group) => (group[0]?.strike ? [SPACE, ...group, SPACE] : group));
  const struck = spaced.map((run) => ({ ...run, bold: false, italic: false }));
  const unmarked = spaced.map((run) => ({ ...run, bold: false, italic: false, strike: false }));
  // The server pairs backticks whatever stands before them: a stray one would uncover a mention.
  if (wanted.includes("`") && /[@＠]/.test(wanted)) {
    return inlineMarkdown(
      runs.map((run) => ({ ...run, text: run.text.replace(/`/g, GRAVE) })),
      atLineStart,
    );
  }
  let markdown = "";
  for (const candidate of [runs, spaced, struck, unmarked]) {
    for (const escapeText of ESCAPES) {
      markdown = escapeLineStarts(withoutMentions(written(candidate, escapeText)), atLineStart);
      if (shown(markdown) === wanted) return markdown;
    }
  }
  return markdown;
}
