// Parts of the client that come after the first page. Each is there before somebody needs it.
import { useEffect, useRef, useState } from "react";

/** Gives what loads a part, a hook for it, and the part as far as it is there: null for the moment until it is. */
export function later<Part extends { ready: () => Promise<unknown> }>(load: () => Promise<Part>) {
  let held: Part | null = null;
  const get = async (): Promise<Part> => {
    if (held) return held;
    const part = await load();
    await part.ready();
    held = part;
    return part;
  };
  const usePart = (): Part | null => {
    const [part, setPart] = useState(held);
    useEffect(() => {
      if (!part) get().then(setPart, () => undefined);
    }, [part]);
    return part;
  };
  return [get, usePart, () => held] as const;
}

/** Repeats a click on `selector` that came before the part that handles it had loaded. For the component that renders the part. */
export function useEarlyClick(selector: string, loaded: boolean): void {
  const clicked = useRef<HTMLElement | null>(null);
  useEffect(() => {
    if (loaded) {
      clicked.current?.click();
      clicked.current = null;
      return;
    }
    const keep = ({ target }: MouseEvent) => {
      clicked.current = (target as Element).closest(selector);
    };
    document.addEventListener("click", keep);
    return () => document.removeEventListener("click", keep);
  }, [selector, loaded]);
}
