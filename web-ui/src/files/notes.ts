// What was not added to a message, and why: said above the text until it is closed or something else is added.
import { shared } from "../ui/shared";

export interface Note {
  code: "too_large" | "unreadable" | "not_captured" | "too_many";
  /** The file's name. */
  name: string;
  /** How large it is, or how many files were left out. */
  count: number;
  max: number;
}

const NONE: readonly Note[] = [];
const notes = shared<ReadonlyMap<string, readonly Note[]>>(new Map());

export const setNotes = (channelId: string, next: readonly Note[]): void =>
  notes.put(new Map(notes.get()).set(channelId, next));

export const useNotes = (channelId: string): readonly Note[] => notes.usePart((all) => all.get(channelId) ?? NONE);
