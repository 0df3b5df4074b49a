// Where a text mentions somebody: `@` and a name, as a whole word. Code, quoted lines and addresses mention nobody. The server has the
// same rules (`src/base/input/calls.rs`); `tests/fixtures/mentions.json` tests both.

/** Names that call everybody. */
export const ALL = ["all", "channel", "所有人", "全体成员"];
/** Names that call whoever is online. */
export const ONLINE = ["online", "here", "在线"];
/** Names in these scripts are followed by text without a space. */
const UNSPACED = /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Thai}]/u;
const CODE = /```[\s\S]*?(?:```|$)|`[^`\n]*`/g;
/** A run of characters that a web address may have. */
const WORD = /[!#-(*-=?-~＠\p{L}\p{N}]+/gu;
/** A host such as `example.com` before the first slash. */
const HOST = /^[^/@＠]*\.[a-z]{2,}[\d:]*(?=\/)/i;

const inWord = (char: string) => /[\p{L}\p{N}_]/u.test(char) && !UNSPACED.test(char);

export const isQuoted = (line: string): boolean => /^[ \t]*>/.test(line);

/** Whether the text after an `@` may be the domain of an email address. `API@刘洋` is none, `li@公司.cn` is one. */
function mayBeDomain(rest: string): boolean {
  const chars = [...rest];
  const end = chars.findIndex((char) => !UNSPACED.test(char));
  return rest === "" || end === 0 || (end > 0 && /^\.[a-z]/i.test(chars.slice(end).join("")));
}

/** The offsets of the `@` signs that may begin a mention, in a text without code and quotes. */
export function signsIn(text: string): number[] {
  const found: number[] = [];
  for (const { 0: word, index: start } of text.matchAll(WORD)) {
    const path = HOST.exec(word)?.[0].length ?? word.indexOf("://");
    for (const { index } of word.matchAll(/[@＠]/g)) {
      const before = [...word.slice(Math.max(0, index - 2), index)].at(-1) ?? " ";
      // Chinese text follows a web address without a space.
      const isInAddress = path >= 0 && index > path && !UNSPACED.test(before);
      const isEmail = inWord(before) && mayBeDomain(word.slice(index + 1, index + 100));
      if (!isInAddress && !isEmail) found.push(start + index);
    }
  }
  return found;
}

/** What follows each `@` of a Markdown text that may begin a mention. */
export function behindSigns(body: string): string[] {
  if (!/[@＠]/.test(body)) return [];
  const lines = body.split("\n").filter((line) => !isQuoted(line));
  const text = lines.join("\n").replace(CODE, " ");
  return signsIn(text).map((at) => text.slice(at + 1));
}

/** Whether a text begins with this name as a whole word. */
export function beginsWithName(rest: string, name: string): boolean {
  if (!rest.startsWith(name)) return false;
  const [next = " ", after = " "] = rest.slice(name.length, name.length + 4);
  // 在线 begins many other words, such as 在线客服.
  if (UNSPACED.test([...name].at(-1) ?? "")) return !(ONLINE.includes(name) && /[\p{L}\p{N}]/u.test(next));
  return !inWord(next) && !(/[.-]/.test(next) && inWord(after));
}

/** Whether a text calls all members, or all who are online. */
export function callsEverybody(body: string): boolean {
  return behindSigns(body.toLowerCase()).some((rest) => [...ALL, ...ONLINE].some((name) => beginsWithName(rest, name)));
}
