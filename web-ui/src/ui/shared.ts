// A value beside the state of the chat. Whoever shows it is drawn again when it changes.
import { useSyncExternalStore } from "react";

export function shared<Value>(first: Value) {
  let held = first;
  const listeners = new Set<() => void>();
  const get = () => held;
  const listen = (listener: () => void) => {
    listeners.add(listener);
    return () => void listeners.delete(listener);
  };
  return {
    get,
    listen,
    put: (next: Value) => {
      held = next;
      for (const listener of listeners) listener();
    },
    use: () => useSyncExternalStore(listen, get),
    /** A part of it: what else changes is not noticed. It must not be made anew each time. */
    usePart: <Part>(part: (value: Value) => Part) => useSyncExternalStore(listen, () => part(held)),
  };
}
