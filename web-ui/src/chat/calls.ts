// Whom a text calls, shown where it stands: the server says who was meant, also when they have other names by now.
import type { StateCore, Token } from "markdown-it";
import type { Message } from "../api/types";
import { ALL, beginsWithName, isQuoted, ONLINE, signsIn } from "../store/mention";

export interface Call {
  /** As it stands behind the sign, in lower case. */
  name: string;
  /** It is whoever reads. */
  mine: boolean;
  /** The person; none when a department or all are called. */
  id?: string;
  /** What follows the name of a person who has namesakes. */
  label?: string | undefined;
}

const NONE: readonly Call[] = [];

export type Mentioning = Pick<Message, "mentions" | "departments" | "everybody">;

export function callsOf(
  { mentions, departments, everybody }: Mentioning,
  me: string,
  labels: readonly (string | undefined)[] = [],
): readonly Call[] {
  if (!mentions && !departments && !everybody) return NONE;
  const people = (mentions ?? []).map((one, at) => ({
    name: one.name.toLowerCase(),
    mine: one.user_id === me,
    id: one.user_id,
    label: labels[at],
  }));
  const groups = (departments ?? []).map(({ name, mine = false }) => ({ name: name.toLowerCase(), mine }));
  const all = everybody ? [...ALL, ...ONLINE].map((name) => ({ name, mine: true })) : [];
  // Of two names that begin alike the longer one is meant.
  return [...people, ...groups, ...all].sort((a, b) => b.name.length - a.name.length);
}

/** Marks the names in plain text; in code, links and quoted lines there are none. */
export function markCalls(state: StateCore): void {
  const calls = (state.env as { calls?: readonly Call[] }).calls ?? NONE;
  if (calls.length === 0) return;
  const lines = state.src.split("\n");
  for (const block of state.tokens) {
    if (!block.children?.some((token) => token.type === "text" && /[@＠]/.test(token.content))) continue;
    let line = block.map?.[0] ?? -1;
    let inLink = false;
    block.children = block.children.flatMap((token) => {
      if (token.type.endsWith("break")) line += 1;
      if (token.type.startsWith("link_")) inLink = token.nesting > 0;
      return token.type === "text" && !inLink && !isQuoted(lines[line] ?? "") ? split(state, token, calls) : [token];
    });
  }
}

function split(state: StateCore, { content }: Token, calls: readonly Call[]): Token[] {
  const made: Token[] = [];
  let done = 0;
  const textUntil = (end: number) => {
    if (end > done) made.push(Object.assign(new state.Token("text", "", 0), { content: content.slice(done, end) }));
  };
  for (const at of signsIn(content)) {
    const behind = content.slice(at + 1).toLowerCase();
    const call = calls.find(({ name }) => beginsWithName(behind, name));
    if (!call || at < done) continue;
    textUntil(at);
    done = at + 1 + call.name.length;
    const mark = { content: content.slice(at, done), info: call.mine ? "me" : "", meta: call };
    made.push(Object.assign(new state.Token("call", "mark", 0), mark));
  }
  textUntil(content.length);
  return made;
}
