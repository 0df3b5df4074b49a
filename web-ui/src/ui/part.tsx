// Parts of the client that load when they are first opened. One that fails to load says so in its own place, and is tried again.
import type { ComponentType, ReactNode } from "react";
import { ErrorNote, Loading } from "./feedback";
import { later } from "./later";

/** Gives a hook: the part, or what is shown until it is there. */
export function partOf<Part extends { ready: () => Promise<unknown> }>(bring: () => Promise<Part>) {
  const [get, useLoaded, , useError] = later(bring);
  return function usePart(): [Part | null, ReactNode] {
    const error = useError();
    const until = error ? <ErrorNote error={error} onRetry={() => void get().catch(() => undefined)} /> : <Loading />;
    return [useLoaded(), until];
  };
}

/** Replaces React's `lazy`, whose failure is permanent and takes the whole screen with it. */
export function lazyPart<Props extends object>(bring: () => Promise<{ default: ComponentType<Props> }>) {
  const usePart = partOf(async () => ({ Content: (await bring()).default, ready: async () => undefined }));
  return function LazyPart(props: Props): ReactNode {
    const [part, until] = usePart();
    return part ? <part.Content {...props} /> : until;
  };
}
