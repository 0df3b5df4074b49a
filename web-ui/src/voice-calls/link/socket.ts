// Opens the signalling WebSocket at the first of several addresses that accepts it.
import { fetchInfo } from "../../api/node-probe";

/** How long an address has before the next one is tried too. */
const HEAD_START_MS = 1_000;

export interface Target {
  origins: string[];
  /** Without it, whichever node answers. */
  node: number | undefined;
  /** Browsers delay all WebSockets of a page after many failures, so a retry first checks the address over HTTP. */
  isRetry: boolean;
}

async function openAt(origin: string, { node, isRetry }: Target, signal: AbortSignal): Promise<WebSocket | null> {
  if ((isRetry && !(await fetchInfo(origin))) || signal.aborted) return null;
  const query = node === undefined ? "" : `?node=${node}`;
  const socket = new WebSocket(`${origin.replace(/^http/, "ws")}/api/v1/calls/ws${query}`);
  const close = () => socket.close();
  signal.addEventListener("abort", close);
  return new Promise((resolve) => {
    socket.onerror = () => resolve(null);
    socket.onopen = () => {
      signal.removeEventListener("abort", close);
      resolve(socket);
    };
  });
}

/** Null if no address accepts it. */
export function openSocket(target: Target, signal: AbortSignal): Promise<WebSocket | null> {
  const untried = [...new Set(target.origins)];
  const race = new AbortController();
  signal.addEventListener("abort", () => race.abort());
  let opening = 0;
  return new Promise((resolve) => {
    const tryNext = async (): Promise<void> => {
      const origin = untried.shift();
      if (origin === undefined || race.signal.aborted) return opening === 0 ? resolve(null) : undefined;
      const timer = setTimeout(tryNext, HEAD_START_MS);
      opening += 1;
      const socket = await openAt(origin, target, race.signal).catch(() => null);
      opening -= 1;
      clearTimeout(timer);
      if (!socket) return tryNext();
      race.abort();
      resolve(socket);
    };
    void tryNext();
  });
}
