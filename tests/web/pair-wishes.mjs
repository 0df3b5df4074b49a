// Asks whoever started the pair to do something to it. failover.mjs lists the words.
import { existsSync, renameSync, writeFileSync } from "node:fs";
import { patience } from "./browser.mjs";

const PAIR_FILE = process.env.HOLDFAST_PAIR_FILE ?? "";
const until = patience(30_000);

/** `done` waits until it was done. */
export function wish(word) {
  writeFileSync(`${PAIR_FILE}.new`, `${word}\n`);
  renameSync(`${PAIR_FILE}.new`, PAIR_FILE);
  return { done: () => until(word, () => !existsSync(PAIR_FILE)) };
}
