// The files of messages as a list: by month, and within it pictures that follow each other as one grid. The list keeps its order, so that
// what comes later never moves what is there.
import type { Message, MessageFile } from "../../api/types";
import { nameInList } from "../viewed";

export const KINDS = ["picture", "document", "video", "sound", "other"] as const;
export type FileKind = (typeof KINDS)[number];

export interface Item {
  /** The channel, the message's number and the place in it: what the address calls it. */
  name: string;
  message: Message;
  file: MessageFile;
}

export interface Run {
  pictures: boolean;
  items: Item[];
}

export interface Month {
  /** A moment in it. */
  ms: number;
  runs: Run[];
}

/** Messages that came between two pages move the next one: each is there once. */
export function itemsOf(messages: readonly Message[]): Item[] {
  const once = new Map(messages.map((message) => [message.id, message]));
  return [...once.values()].flatMap((message) =>
    (message.files ?? []).map((file, index) => ({
      name: nameInList(message, index),
      message,
      file,
    })),
  );
}

const monthOf = (ms: number) => new Date(ms).getFullYear() * 12 + new Date(ms).getMonth();

/** `isShown`: the picture can be shown as one. */
export function byMonth(items: readonly Item[], isShown: (item: Item) => boolean): Month[] {
  const months: Month[] = [];
  for (const item of items) {
    const ms = item.message.created_ms;
    let month = months.at(-1);
    if (!month || monthOf(month.ms) !== monthOf(ms)) {
      month = { ms, runs: [] };
      months.push(month);
    }
    const pictures = isShown(item);
    const run = month.runs.at(-1);
    if (run?.pictures === pictures) run.items.push(item);
    else month.runs.push({ pictures, items: [item] });
  }
  return months;
}

/** The kind that an address asks for; what it does not know means all. */
export const kindIn = (text: string | undefined): FileKind | null => KINDS.find((kind) => kind === text) ?? null;
