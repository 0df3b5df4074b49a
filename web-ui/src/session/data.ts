// What the browser stores for a session: in localStorage, or in memory on a shared computer and where the storage refuses it.
// Nothing is written once the session has ended, so a timer or a late answer cannot put back what was removed.
import { getToken, isSharedComputer } from "../api/session";
import { isEmbedded } from "../embed/mode";
import { attempt } from "./attempt";

/** What this page has written. It outlasts the removal by the tab that first notices the end of the session. */
const written = new Map<string, string>();
/** The keys of `written` that are not in localStorage. */
const unstored = new Set<string>();
/** The users whose sessions have ended in this page. */
const ended = new Set<string>();
let isClosed = false;
let afterWrite = (): void => undefined;

const disk = () => (isSharedComputer() ? undefined : localStorage);

/** The user in a key of the form `holdfast.KIND.USER.REST`. */
export const userOf = (key: string): string | undefined => /^holdfast\.[a-z.]+\.(\d+)\./.exec(key)?.[1];

export const mayStore = (userId: string | undefined): boolean =>
  !(isClosed && getToken() === null) && !(userId !== undefined && ended.has(userId));

export const sessionData = {
  get: (key: string): string | null =>
    unstored.has(key) ? (written.get(key) ?? null) : attempt(() => disk()?.getItem(key) ?? null, null),

  storedKeys: (): string[] => [...new Set([...attempt(() => Object.keys(disk() ?? {}), []), ...unstored])],

  set(key: string, value: string): void {
    if (!mayStore(userOf(key))) return;
    written.set(key, value);
    unstored.add(key);
    attempt(() => {
      const storage = disk();
      storage?.setItem(key, value);
      if (storage) unstored.delete(key);
      afterWrite();
    }, undefined);
  },

  remove(key: string): void {
    written.delete(key);
    unstored.delete(key);
    attempt(() => disk()?.removeItem(key), undefined);
  },
};

export const entries = (): [string, string][] =>
  sessionData.storedKeys().map((key) => [key, sessionData.get(key) ?? ""]);

/** Refuses further writes. Removes and returns what this page has written, and the other entries that `belongs` selects. */
export function closeData(userId: string | undefined, belongs: (key: string) => boolean): Map<string, string> {
  isClosed = true;
  if (userId !== undefined) ended.add(userId);
  const own = [...written];
  written.clear();
  unstored.clear();
  const stored = entries().filter(([key]) => belongs(key));
  for (const [key] of stored) sessionData.remove(key);
  return new Map([...own, ...stored]);
}

export const openData = (userId: string): void => void ended.delete(userId);

export function onWrite(listener: () => void): void {
  afterWrite = listener;
}

// Another tab has sent a message of this one, or taken over its draft. The removals that end a session come after that of the token.
// An embedded page does not follow, because its session outlasts those of the others.
window.addEventListener("storage", ({ key, newValue }) => {
  if (isEmbedded || key === null || !written.has(key) || unstored.has(key)) return;
  if (newValue === null) written.delete(key);
  else written.set(key, newValue);
});
