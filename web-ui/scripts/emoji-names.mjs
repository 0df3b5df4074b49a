// Writes the server's table of the emoji names that Slack and Mattermost use.
import { readFileSync, writeFileSync } from "node:fs";

const PER_LINE = 6;
const source = new URL("../node_modules/emoji-picker-element-data/en/iamcal/data.json", import.meta.url);
/** @type {{ emoji: string, group?: number, shortcodes?: string[] }[]} */
const all = JSON.parse(readFileSync(source, "utf8"));
// Group 2 has skin tones and hair styles, which are no emoji by themselves.
const entries = all
  .filter(({ group }) => group !== undefined && group !== 2)
  .flatMap(({ emoji, shortcodes = [] }) => shortcodes.map((name) => `${name}=${emoji}`));
const text = entries.map((entry, at) => entry + ((at + 1) % PER_LINE ? " " : "\n")).join("");
writeFileSync(new URL("../../src/services/incoming_webhooks/emoji-names.txt", import.meta.url), `${text.trimEnd()}\n`);
