// How the authors of a transcript are named.
import { useEffect } from "react";
import { useTranslation } from "react-i18next";
import { useNames } from "../chat/names";
import { useLive, useStore } from "../store/live";
import type { Author } from "./calls";

/** More unknown users than this would make the store load everybody. */
const LOOKED_UP_MAX = 20;

/** Gives an author's current name, or the name in the transcript if this user may not look the author up. */
export function useAuthorNames(authors: readonly Author[]): (author: Author) => string {
  const store = useStore();
  const names = useNames();
  const users = useLive((state) => state.users);
  const ids = [...new Set(authors.map((author) => author.id))].slice(0, LOOKED_UP_MAX).join(" ");
  useEffect(() => store.needUsers(ids.split(" ").filter(Boolean)), [store, ids]);
  return ({ id, name }) => (users[id] || !name ? names(id) : name);
}

/** "Chat history of Ada and Ben". It never names the conversation, which may be private. */
export function useTranscriptTitle(authors: readonly Author[]): string {
  const { t } = useTranslation();
  const [first = "", second, third] = authors.map(useAuthorNames(authors));
  if (second === undefined) return t("forward.history_single", { first });
  return t(third === undefined ? "forward.history_pair" : "forward.history_several", { first, second });
}
