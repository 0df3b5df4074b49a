// Whether somebody who types wants an emoji, by a colon and the beginning of its name such as ":smi" or ":笑", to call a person by "@", or a
// program by "/".
import { isInCode } from "../chat/text-field";
import { behindSigns } from "../store/mention";

export interface Asked {
  kind: "emoji" | "person" | "command";
  /** Where the sign stands. */
  from: number;
  word: string;
  /**
   * The colon begins a word, so that Enter takes the first emoji. Behind Chinese, which has no spaces, it may be any colon: there
   * Enter still sends unless somebody went into the list.
   */
  sure: boolean;
}

const BEGUN = /(?:^|([^\w:：/\\]))[:：]([a-z+-][\w+-]+|\p{Script=Han}+)$/iu;
const CALLED = /[@＠]([^\s@＠]{0,24})$/u;
/** At the beginning of a text. Chinese input methods make "、" of the key. */
const SLASHED = /^[/／、]([\p{L}\p{N}_-]{0,32})$/u;
const WHOLE = /(?:^|[^\w:/\\]):([\w+-]+):$/;

const isCode = (text: string, caret: number) => {
  const line = text.slice(text.lastIndexOf("\n", caret - 1) + 1, caret);
  return line.split("`").length % 2 === 0 || isInCode(text, caret);
};

/** What is asked for at the cursor, if anything. */
export function askedAt(text: string, caret: number): Asked | null {
  const slashed = SLASHED.exec(text.slice(0, Math.min(caret, 40)))?.[1];
  if (slashed !== undefined && caret < 40) return { kind: "command", from: 0, word: slashed, sure: slashed !== "" };
  const typed = text.slice(Math.max(0, caret - 60), caret);
  const called = CALLED.exec(typed)?.[1];
  const line = text.slice(text.lastIndexOf("\n", caret - 1) + 1, caret);
  if (called !== undefined && behindSigns(line).at(-1) === called && !isCode(text, caret)) {
    return { kind: "person", from: caret - called.length - 1, word: called, sure: called !== "" };
  }
  const [, before = "", word] = BEGUN.exec(typed) ?? [];
  if (word === undefined || isCode(text, caret)) return null;
  const sure = before.trim() === "";
  // "时间:明天" is no question.
  if (!sure && /\p{Script=Han}/u.test(word)) return null;
  return { kind: "emoji", from: caret - word.length - 1, word, sure };
}

/** The code between the colons that were just typed, as in ":smile:". */
export function codeAt(text: string, caret: number): string | null {
  const code = WHOLE.exec(text.slice(Math.max(0, caret - 60), caret))?.[1];
  return code === undefined || isCode(text, caret) ? null : code;
}
