// Events by WebSocket. Any failure just ends the stream: the poll that follows handles failover, renewal and catch-up.
import type { Nodes } from "./nodes.js";
import { parseBody } from "./protocol.js";
import type { ChatEvent } from "./types.js";

const PING_MS = 5_000;
/** A browser cannot slow a WebSocket down. Beyond this backlog it is closed, and resumed later. */
const BACKLOG_MAX = 2_000;

/** Yields events, and the positions up to which all events have been yielded. */
export async function* socketEvents(
  nodes: Nodes,
  token: string,
  pos: string,
  history: string | null,
): AsyncGenerator<ChatEvent | string> {
  const site = nodes.site === null ? "" : `&site=${nodes.site}`;
  let socket: WebSocket;
  try {
    socket = new WebSocket(`${nodes.current.replace(/^http/, "ws")}/api/v1/ws?history=${history ?? ""}${site}`);
  } catch {
    // The page's content security policy may forbid it.
    return;
  }
  const backlog: (ChatEvent | string)[] = [];
  let open = true;
  let heard = false;
  let wake: (() => void) | undefined;
  const end = () => {
    open = false;
    clearInterval(timer);
    nodes.aborts.delete(end);
    socket.onopen = socket.onmessage = socket.onclose = null;
    socket.close();
    wake?.();
  };
  const timer = setInterval(() => {
    if (heard) socket.send('{"id":"ping","op":"ping"}');
    else end();
    heard = false;
  }, PING_MS);
  nodes.aborts.add(end);
  socket.onclose = end;
  socket.onopen = () => socket.send(JSON.stringify({ id: "hello", op: "hello", token, pos }));
  socket.onmessage = ({ data }) => {
    heard = true;
    const frame = (parseBody(data) ?? {}) as ChatEvent & { ok?: { pos: string; history?: string; resumed?: boolean } };
    if (frame.event === "presence") return;
    if (frame.event) backlog.push(frame);
    else if (frame.ok?.resumed && frame.ok.history) backlog.push({ event: "history", history: frame.ok.history });
    else if (frame.ok?.resumed) backlog.push(pos);
    else if (frame.ok && frame.id === "ping") backlog.push(frame.ok.pos);
    else end();
    if (backlog.length >= BACKLOG_MAX) end();
    wake?.();
  };
  try {
    while (open || backlog.length > 0) {
      if (backlog.length > 0) yield* backlog.splice(0);
      else
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
    }
  } finally {
    end();
  }
}
