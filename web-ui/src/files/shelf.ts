// Files that have not been sent yet, kept by the browser so that they outlive the page. Where it keeps nothing, or has no room, each
// call says so and the page goes on without. On a shared computer it keeps nothing.
import { isSharedComputer } from "../api/session";
import { mayStore } from "../session/data";

const NAME = "holdfast.files";
const FILES = "files";
const MARKS = "marks";
/** A copy of more would take long and fill the disk of the person who sends it. */
export const KEPT_BYTES_MAX = 256 << 20;
/** Whoever has not come back by then does not send it any more. */
const KEPT_MS = 7 * 86_400_000;

/** What is known of a file, apart from its content. */
export interface Mark {
  key: string;
  user_id: string;
  channel_id: string;
  added_ms: number;
  /** The upload that was begun for it. */
  upload: string | null;
  /** The client id of the message it goes with; null: that is still being written. */
  message: string | null;
  /** It is not uploaded before its message is sent, because it may still be redacted. */
  local?: boolean;
}

export interface Kept {
  mark: Mark;
  file: File;
}

/** The files that were added in this page. Another tab may empty the storage first when the session ends. */
const added = new Map<string, Kept>();
/** Those of them that the browser has not stored. They still outlive a move to another site. */
const unstored = new Map<string, Kept>();

let opening: Promise<IDBDatabase> | undefined;

function open(): Promise<IDBDatabase> {
  opening ??= new Promise((resolve, reject) => {
    const request = indexedDB.open(NAME, 1);
    request.onupgradeneeded = () => {
      request.result.createObjectStore(FILES);
      request.result.createObjectStore(MARKS, { keyPath: "key" });
    };
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
  return opening;
}

/** Does something in one transaction; the value is there when that is complete. */
async function within<T>(mode: IDBTransactionMode, act: (deal: IDBTransaction) => IDBRequest<T>): Promise<T> {
  if (isSharedComputer()) throw new Error("nothing is stored on a shared computer");
  const deal = (await open()).transaction([FILES, MARKS], mode);
  return new Promise((resolve, reject) => {
    const request = act(deal);
    deal.oncomplete = () => resolve(request.result);
    deal.onabort = () => reject(deal.error);
  });
}

/** Keeps a file; false when the browser does not. */
export async function keep(mark: Mark, file: File): Promise<boolean> {
  if (!mayStore(mark.user_id)) return false;
  const kept = { mark, file };
  added.set(mark.key, kept);
  unstored.set(mark.key, kept);
  if (file.size > KEPT_BYTES_MAX) return false;
  return within("readwrite", (deal) => {
    deal.objectStore(FILES).put(file, mark.key);
    return deal.objectStore(MARKS).put(mark);
  }).then(
    () => {
      unstored.delete(mark.key);
      return true;
    },
    () => false,
  );
}

/** Writes down what has changed of a file that is kept. */
export async function note(key: string, change: Partial<Mark>): Promise<void> {
  const held = added.get(key);
  if (held) held.mark = { ...held.mark, ...change };
  await within("readwrite", (deal) => {
    const marks = deal.objectStore(MARKS);
    const found: IDBRequest<Mark | undefined> = marks.get(key);
    found.onsuccess = () => found.result && marks.put({ ...found.result, ...change });
    return found;
  }).catch(() => undefined);
}

export async function forget(key: string): Promise<void> {
  added.delete(key);
  unstored.delete(key);
  await within("readwrite", (deal) => {
    deal.objectStore(FILES).delete(key);
    return deal.objectStore(MARKS).delete(key);
  }).catch(() => undefined);
}

/** A kept file with what is known of it. */
export async function find(key: string): Promise<Kept | null> {
  const held = unstored.get(key);
  if (held) return held;
  try {
    const mark = await within<Mark | undefined>("readonly", (deal) => deal.objectStore(MARKS).get(key));
    const read = () => within<File | undefined>("readonly", (deal) => deal.objectStore(FILES).get(key));
    const file = added.get(key)?.file ?? (await read());
    return mark && file ? { mark, file } : null;
  } catch {
    return null;
  }
}

/** All that somebody has not sent yet, in the order in which it was added. What is too old is forgotten. */
export async function list(userId: string, nowMs: number): Promise<Mark[]> {
  const stored = await within<Mark[]>("readonly", (deal) => deal.objectStore(MARKS).getAll()).catch(() => []);
  const all = [...stored.filter(({ key }) => !unstored.has(key)), ...[...unstored.values()].map(({ mark }) => mark)];
  const isOld = (mark: Mark) => nowMs - mark.added_ms > KEPT_MS;
  await Promise.all(all.filter(isOld).map((mark) => forget(mark.key)));
  return all.filter((mark) => mark.user_id === userId && !isOld(mark)).sort((a, b) => a.added_ms - b.added_ms);
}

type OfUser = (userId: string) => boolean;

/**
 * Removes the stored files of some users in one transaction, and returns those that `isRead` selects. The browser keeps a file that was
 * read on the disk until the page lets go of it.
 */
export async function removeStored(isRemoved: OfUser, isRead?: (mark: Mark) => boolean): Promise<Kept[]> {
  const removed: Kept[] = [];
  await within("readwrite", (deal) => {
    const [marks, files] = [deal.objectStore(MARKS), deal.objectStore(FILES)];
    const all: IDBRequest<Mark[]> = marks.getAll();
    all.onsuccess = () => {
      for (const mark of all.result.filter(({ user_id }) => isRemoved(user_id))) {
        if (isRead?.(mark)) {
          const found: IDBRequest<File | undefined> = files.get(mark.key);
          found.onsuccess = () => found.result && removed.push({ mark, file: found.result });
        }
        files.delete(mark.key);
        marks.delete(mark.key);
      }
    };
    return all;
  }).catch(() => undefined);
  return removed;
}

/** Empties this page's memory and removes the stored files of some users. Returns those of the users that `isReturned` selects. */
export async function takeAll(isRemoved: OfUser, isReturned: OfUser): Promise<Kept[]> {
  const taken = new Map([...added].filter(([, { mark }]) => isReturned(mark.user_id)));
  added.clear();
  unstored.clear();
  const isRead = (mark: Mark) => isReturned(mark.user_id) && !taken.has(mark.key);
  for (const { mark, file } of await removeStored(isRemoved, isRead)) {
    const content = await file.arrayBuffer().catch(() => null);
    if (content) taken.set(mark.key, { mark, file: new File([content], file.name, { type: file.type }) });
  }
  return [...taken.values()];
}
