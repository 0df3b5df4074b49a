// @vitest-environment happy-dom
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { noteAnswer, position } from "../api/position";
import type { LiveEvent } from "./events";
import { Hub, type HubOptions } from "./hub";

/** Web Locks as a browser has them: one owner, a queue, and those who take the lock away. */
class Locks {
  private owner: { lose: (cause: unknown) => void } | null = null;
  private readonly queue: (() => void)[] = [];

  request(_name: string, options: { steal?: boolean; signal?: AbortSignal }, hold: () => Promise<void>): Promise<void> {
    return new Promise((resolve, lose) => {
      const own = () => {
        const owner = { lose };
        this.owner = owner;
        hold().then(() => {
          resolve();
          if (this.owner !== owner) return;
          this.owner = null;
          this.queue.shift()?.();
        });
      };
      options.signal?.addEventListener("abort", () => {
        if (this.queue.includes(own)) this.queue.splice(this.queue.indexOf(own), 1);
        lose(options.signal?.reason);
      });
      if (options.steal) this.owner?.lose(new DOMException("stolen", "AbortError"));
      if (options.steal || !this.owner) own();
      else this.queue.push(own);
    });
  }
}

/** The channels between tabs. One that hears nothing belongs to a tab that was put to sleep without a word. */
class Channel {
  static all: Channel[] = [];
  onmessage: ((message: { data: unknown }) => void) | null = null;
  asleep = false;
  constructor() {
    Channel.all.push(this);
  }
  postMessage(data: unknown) {
    for (const other of Channel.all) if (other !== this && !other.asleep) other.onmessage?.({ data });
  }
  close() {
    Channel.all = Channel.all.filter((held) => held !== this);
  }
}

let sockets = 0;
let watched: string[][] = [];
let newest: Answering;
let hello: { pos: string; resumed: boolean; selective?: boolean; history?: string; replaced?: boolean };

/** A connection to a server that welcomes everybody and answers every ping. */
class Answering {
  static readonly CONNECTING = 0;
  readyState = 1;
  onopen: (() => void) | null = null;
  onmessage: ((message: { data: string }) => void) | null = null;
  constructor(readonly url: string) {
    sockets += 1;
    newest = this;
    queueMicrotask(() => this.onopen?.());
  }
  send(text: string) {
    const { id, op, user_ids } = JSON.parse(text);
    if (op === "watch") watched.push(user_ids);
    const ok = op === "watch" ? {} : { session_id: "2", ...hello };
    queueMicrotask(() => this.onmessage?.({ data: JSON.stringify({ id, ok }) }));
  }
  close() {}
}

const hubs: Hub[] = [];
const tab = (more: Partial<HubOptions> = {}): Channel => {
  const hub = new Hub({
    group: "1",
    token: () => "hf_t",
    startPos: "1",
    onEvent: () => undefined,
    onStatus: () => undefined,
    onResync: async () => "1",
    onSessionOver: () => undefined,
    ...more,
  });
  hub.start();
  hubs.push(hub);
  return Channel.all.at(-1) as Channel;
};

beforeEach(() => {
  vi.useFakeTimers();
  [sockets, Channel.all, watched] = [0, [], []];
  hello = { pos: "1", resumed: true };
  vi.stubGlobal("BroadcastChannel", Channel);
  vi.stubGlobal("WebSocket", Answering);
  Object.defineProperty(navigator, "locks", { value: new Locks(), configurable: true });
});

afterEach(() => {
  for (const hub of hubs.splice(0)) hub.stop();
  Reflect.deleteProperty(navigator, "locks");
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test("tabs share the connection of one as long as it answers", async () => {
  tab();
  tab();
  tab();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(sockets).toBe(1);
});

test("a tab takes the connection over from one that gives no sign of life, and gives it back to nobody", async () => {
  const first = tab();
  tab();
  await vi.advanceTimersByTimeAsync(3_000);
  first.asleep = true;
  await vi.advanceTimersByTimeAsync(15_000);
  expect(sockets).toBe(2);
  first.asleep = false;
  await vi.advanceTimersByTimeAsync(60_000);
  expect(sockets).toBe(2);
});

test("over plain http, where there are no locks, every tab has a connection of its own", async () => {
  Reflect.deleteProperty(navigator, "locks");
  tab();
  tab();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(sockets).toBe(2);
});

const emit = (pos: string) => newest.onmessage?.({ data: JSON.stringify({ event: "message.created", pos }) });

test("in a cluster, an event moves the position that requests carry", async () => {
  noteAnswer(new Response(null, { headers: { "holdfast-pos": "1" } }), undefined);
  tab();
  await vi.advanceTimersByTimeAsync(0);
  emit("7");
  expect(position()).toBe("7");
});

test("every tab takes events again after the log went back", async () => {
  hello = { pos: "40", resumed: false };
  const heard: LiveEvent[] = [];
  const options = { startPos: "90", onResync: async () => "40", onEvent: (event: LiveEvent) => heard.push(event) };
  tab(options);
  tab(options);
  await vi.advanceTimersByTimeAsync(0);
  emit("41");
  expect(heard).toMatchObject([{ pos: "41" }, { pos: "41" }]);
});

test("the people of every tab are watched on each new connection, unless the server is too old for that", async () => {
  hello.selective = true;
  for (const id of ["7", "8", "9"]) {
    tab();
    hubs.at(-1)?.watch([id]);
  }
  await vi.advanceTimersByTimeAsync(0);
  expect(watched.splice(0).sort()).toEqual([["7"], ["8"], ["9"]]);
  hubs[1]?.watch(["8", "5"]);
  expect(watched.splice(0)).toEqual([["8", "5"]]);
  hubs[0]?.stop();
  await vi.advanceTimersByTimeAsync(0);
  expect(watched.splice(0).sort()).toEqual([["8", "5"], ["9"]]);
  hello.selective = false;
  hubs[1]?.stop();
  await vi.advanceTimersByTimeAsync(0);
  expect([sockets, watched]).toEqual([3, []]);
});

test("the next owner resumes with the newest history, and all tabs start again if it was replaced", async () => {
  const onReplaced = vi.fn();
  hello = { pos: "1", resumed: true, history: "6" };
  for (let count = 0; count < 3; count += 1) tab({ startHistory: "5", onReplaced });
  await vi.advanceTimersByTimeAsync(0);
  expect(newest.url).toContain("history=5");
  newest.onmessage?.({ data: JSON.stringify({ event: "history", history: "7" }) });
  hello = { pos: "9", resumed: false, history: "8", replaced: true };
  hubs[0]?.stop();
  await vi.advanceTimersByTimeAsync(0);
  expect(newest.url).toContain("history=7");
  expect(onReplaced).toHaveBeenCalledTimes(2);
});
