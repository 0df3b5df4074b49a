// Parts of the client that come after the first page. Each is there before somebody needs it.
import { useEffect, useRef } from "react";
import { importAgain } from "./new-version";
import { shared } from "./shared";

/** Between two attempts to load a part that is shown. */
const RETRY_MS = 3_000;

/** Gives what loads a part, a hook for it, the part as far as it is there (else null), and a hook for why it is not. */
export function later<Part extends { ready: () => Promise<unknown> }>(load: () => Promise<Part>) {
  const held = shared<Part | null>(null);
  const failure = shared<unknown>(null);
  let loading: Promise<Part> | undefined;
  let retry: ReturnType<typeof setTimeout> | undefined;
  let users = 0;
  const loadWhole = async (): Promise<Part> => {
    const part = await load();
    await part.ready();
    held.put(part);
    return part;
  };
  const get = (): Promise<Part> => {
    loading ??= (failure.get() ? importAgain(loadWhole) : loadWhole()).catch((cause) => {
      loading = undefined;
      failure.put(cause);
      clearTimeout(retry);
      retry = setTimeout(() => users > 0 && get().catch(() => undefined), RETRY_MS);
      throw cause;
    });
    return loading;
  };
  const usePart = (isNeeded = true): Part | null => {
    useEffect(() => {
      if (held.get() || !isNeeded) return;
      users += 1;
      get().catch(() => undefined);
      return () => {
        users -= 1;
      };
    }, [isNeeded]);
    return held.use();
  };
  return [get, usePart, held.get, failure.use] as const;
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
