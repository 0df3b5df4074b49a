// Notes which embedding page a user's stored data belongs to. A frame's session ends unseen when its page is left, so the data is
// removed when that page resets the chat or signs in someone else.
import { attempt } from "./attempt";
import { onWrite, sessionData, userOf } from "./data";

const keyOf = (userId: string | undefined, origin: string) => `holdfast.embed.user.${userId}.${origin}`;

/** `origin` is that of the parent page, and empty for a web view. */
export function noteEmbeddedUser(userId: string, origin: string): void {
  const note = () => attempt(() => localStorage.setItem(keyOf(userId, origin), ""), undefined);
  note();
  // A second frame of the page may have another user, and remove the note.
  onWrite(note);
}

export const embeddedUsers = (origin: string): string[] =>
  sessionData.storedKeys().flatMap((key) => (key === keyOf(userOf(key), origin) ? (userOf(key) ?? []) : []));
