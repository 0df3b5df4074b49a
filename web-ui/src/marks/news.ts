// Tells open lists of pinned and saved messages that they may have changed.
import { useEffect } from "react";

const listeners = new Set<(messageId?: string) => void>();

export function changed(messageId?: string): void {
  for (const listener of listeners) listener(messageId);
}

/** Fetches again when something has changed; with `ids`, only for an edit or deletion of these messages. */
export function useNews(refetch: () => unknown, ids?: readonly string[]): void {
  useEffect(() => {
    const listener = (messageId = "") => {
      if (!ids || ids.includes(messageId)) refetch();
    };
    listeners.add(listener);
    return () => void listeners.delete(listener);
  }, [refetch, ids]);
}
