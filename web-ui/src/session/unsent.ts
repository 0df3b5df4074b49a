// What a user has written and the server lacks.
import type { Mark } from "../files/shelf";
import { attempt } from "./attempt";

export interface Unsent {
  messages: number;
  drafts: number;
  /** Attached files and recordings, apart from those of the messages. */
  files: number;
}

export const NOTHING: Unsent = { messages: 0, drafts: 0, files: 0 };

export const isAnything = ({ messages, drafts, files }: Unsent): boolean => messages + drafts + files > 0;

/** The text of a draft if the server has another. */
function unsavedText(value: string): string | undefined {
  const draft = attempt(() => JSON.parse(value), null);
  return draft && !draft.taken && draft.text !== (draft.seen?.body ?? "") ? String(draft.text) : undefined;
}

/** Whether an entry of `sessionData` exists only in this browser, and is the user's work. */
export function isUnsent([key, value]: readonly [string, string]): boolean {
  return key.startsWith("holdfast.draft.")
    ? unsavedText(value) !== undefined
    : /^holdfast\.(outbox|beside|form)\./.test(key);
}

export function countUnsent(entries: readonly (readonly [string, string])[], marks: readonly Mark[]): Unsent {
  const drafts = entries.filter(([key, value]) => key.startsWith("holdfast.draft.") && unsavedText(value)?.trim());
  const forms = entries.filter(([key]) => key.startsWith("holdfast.form."));
  return {
    messages: entries.filter(([key]) => key.startsWith("holdfast.outbox.")).length,
    // Several tabs may have one in the same place.
    drafts: new Set(drafts.map(([key]) => key.split("@")[0])).size + forms.length,
    files: marks.filter(({ message }) => message === null).length,
  };
}
