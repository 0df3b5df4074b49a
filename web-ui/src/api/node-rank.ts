// The order in which this browser prefers the nodes of a cluster. Rendezvous hashing of a random id spreads browsers evenly, gives all
// tabs the same order, and moves only the browsers of a node that joins or leaves.
import { own } from "./nodes";

const KEY = "holdfast.browser";
const newId = Math.random().toString(36).slice(2);

function browserId(): string {
  try {
    if (localStorage.getItem(KEY) === null) localStorage.setItem(KEY, newId);
    return localStorage.getItem(KEY) ?? newId;
  } catch {
    // Storage may be forbidden; the id then lasts as long as the page.
    return newId;
  }
}

/** FNV-1a with MurmurHash3's finaliser: addresses often differ only in their last character. */
function hash(text: string): number {
  let value = 0x811c9dc5;
  for (let index = 0; index < text.length; index += 1) value = Math.imul(value ^ text.charCodeAt(index), 0x01000193);
  value = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  value = Math.imul(value ^ (value >>> 13), 0xc2b2ae35);
  return (value ^ (value >>> 16)) >>> 0;
}

/** The branch of each node that has answered; null for the main site. */
const branches = new Map<string, string | null>();

export function noteBranch(node: string, branch: string | null | undefined): void {
  branches.set(node, branch ?? null);
}

/** Whether a node has named another branch than the address that the page was loaded from. */
export const isInOtherBranch = (node: string): boolean =>
  branches.has(node) && branches.get(node) !== (branches.get(own) ?? null);

/** The best node first, and those of other branches last. */
export function ranked(nodes: readonly string[]): string[] {
  const id = browserId();
  const score = (node: string) => hash(`${id} ${node}`) - (isInOtherBranch(node) ? 2 ** 32 : 0);
  return [...nodes].sort((one, other) => score(other) - score(one));
}
