// The HTTP client and the choice of a node, against a simulated cluster of nine.
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import type { ApiError } from "./errors";

const OWN = window.location.origin;
const ALL = [OWN, ...[2, 3, 4, 5, 6, 7, 8, 9].map((number) => `${window.location.protocol}//n${number}.test`)];
const LAST = ALL[8] as string;

type Behaviour = "serves" | "slow" | "no_majority" | "dead" | "hangs";
let behaviour: Record<string, Behaviour>;
let listed: string[];
/** What every node says of its position; null: it is no cluster. */
let pos: string | null;
let answer: { status: number; body: unknown; caching: string };
/** The requests, apart from questions for the role. */
let seen: { node: string; after: string | null }[];

const everyNode = (how: Behaviour) => Object.fromEntries(ALL.map((node) => [node, how]));

async function serve(url: string, init: RequestInit): Promise<Response> {
  const { origin: node, pathname } = new URL(url);
  const how = behaviour[node];
  const after = new Headers(init.headers).get("holdfast-after");
  const isQuestion = pathname === "/api/v1/server";
  if (!isQuestion) seen.push({ node, after });
  if (how === "dead") throw new TypeError("refused");
  if (how === "hangs") await new Promise((_, reject) => init.signal?.addEventListener("abort", reject));
  if (how === "slow") await new Promise((resolve) => setTimeout(resolve, isQuestion ? 1_500 : 8_000));
  const headers = { "cache-control": answer.caching, "holdfast-nodes": listed.join(", ") };
  const json = (body: unknown, status: number) =>
    new Response(JSON.stringify(body), { status, headers: pos ? { ...headers, "holdfast-pos": pos } : headers });
  if (isQuestion) return json({ node: { role: how === "no_majority" ? "standby" : "active" }, addresses: listed }, 200);
  if (how === "no_majority" && (after || init.method !== "GET")) return json({ code: "not_active", active: LAST }, 503);
  return json(answer.body, answer.status);
}

/** A page that has had its first answer. */
async function open() {
  vi.resetModules();
  const [calls, nodes, session] = await Promise.all([import("./calls"), import("./nodes"), import("./session")]);
  await calls.channels();
  return { calls, nodes, session };
}

/** Lets `ms` pass, and gives how the call has ended: "ok", the code of its error, or "waiting". */
async function within(ms: number, call: Promise<unknown>): Promise<string> {
  let outcome = "waiting";
  call.then(
    () => (outcome = "ok"),
    (error: ApiError) => (outcome = error.code),
  );
  await vi.advanceTimersByTimeAsync(ms);
  return outcome;
}

const afters = () => seen.map(({ after }) => after);

beforeEach(() => {
  vi.useFakeTimers();
  localStorage.clear();
  [behaviour, listed, pos, seen] = [everyNode("serves"), ALL, "9", []];
  answer = { status: 200, body: { items: [] }, caching: "no-store" };
  vi.stubGlobal("fetch", serve);
});

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});

describe("the position", () => {
  test("is never sent to a server that has sent none", async () => {
    pos = null;
    const { calls } = await open();
    (await import("./position")).advance("12");
    await calls.channels();
    expect(afters()).toEqual([null, null]);
  });

  test("is the highest of all answers and events", async () => {
    const { calls } = await open();
    const { advance } = await import("./position");
    pos = "10";
    await calls.markRead("7", 1);
    advance("8");
    await calls.channels();
    advance("12");
    await calls.channels();
    expect(afters()).toEqual([null, "9", "10", "12"]);
  });

  test("follows a log that went back, and a cluster that became a single server", async () => {
    const { calls } = await open();
    for (pos of ["4", null, null]) await calls.channels();
    expect(afters()).toEqual([null, "9", "4", null]);
  });

  test("is not lowered by an error or by an answer from the browser's cache", async () => {
    const { calls } = await open();
    pos = "4";
    answer = { status: 200, body: { items: [] }, caching: "private, max-age=600" };
    await calls.channels();
    answer = { status: 429, body: { code: "rate_limited" }, caching: "no-store" };
    expect(await within(0, calls.channels())).toBe("rate_limited");
    expect((await import("./position")).position()).toBe("9");
  });
});

describe("a page", () => {
  test.each(["dead", "hangs", "no_majority"] as const)(
    "finds the one of nine that serves: own node %s",
    async (how) => {
      const { calls, nodes } = await open();
      behaviour = { ...everyNode("dead"), [OWN]: how, [LAST]: "serves" };
      expect(await within(8_000, calls.markRead("7", 1))).toBe("ok");
      expect([nodes.here(), seen.at(-1)]).toEqual([LAST, { node: LAST, after: "9" }]);
    },
  );

  test("stays on a node that is slow, although others answer sooner", async () => {
    const { calls, nodes } = await open();
    behaviour[OWN] = "slow";
    expect(await within(9_000, calls.channels())).toBe("ok");
    expect([nodes.here(), seen.length]).toEqual([OWN, 2]);
  });

  test("stays on its node after a broken connection", async () => {
    const { calls, nodes } = await open();
    behaviour[OWN] = "dead";
    const reading = calls.channels();
    behaviour[OWN] = "serves";
    expect([await within(1_000, reading), nodes.here()]).toEqual(["ok", OWN]);
  });

  test("goes to a random node, not to the leader that a refusal names", async () => {
    const chosen = [];
    for (const random of [0, 0.5]) {
      localStorage.clear();
      behaviour = everyNode("serves");
      const { calls, nodes } = await open();
      vi.spyOn(Math, "random").mockReturnValue(random);
      behaviour[OWN] = "no_majority";
      await within(1_000, calls.markRead("7", 1));
      chosen.push(nodes.here());
    }
    expect(chosen).toEqual([ALL[1], ALL[5]]);
  });

  test("ends its session at the word of one node", async () => {
    const { calls, session } = await open();
    session.setToken("hf_t");
    answer = { status: 401, body: { code: "unauthenticated" }, caching: "no-store" };
    expect([await within(100, calls.me()), session.getToken(), seen.length]).toEqual(["unauthenticated", null, 2]);
  });

  test("remembers nine nodes beside its own address, and forgets one that is no longer listed", async () => {
    listed = [...ALL.slice(1), `${window.location.protocol}//n1.test`];
    await open();
    vi.resetModules();
    expect((await import("./nodes")).addresses().sort()).toEqual([OWN, ...listed].sort());
    listed = ALL.slice(0, 3);
    expect((await open()).nodes.addresses().sort()).toEqual([...listed].sort());
  });
});

describe("without a majority", () => {
  test.each([OWN, LAST])("a page reads from %s, the node that is left, and cannot write", async (left) => {
    const { calls, nodes } = await open();
    behaviour = { ...everyNode("dead"), [left]: "no_majority" };
    expect(await within(9_000, calls.channels())).toBe("ok");
    expect([nodes.here(), seen.at(-1)]).toEqual([left, { node: left, after: null }]);
    expect(await within(0, calls.channels())).toBe("ok");
    expect(await within(16_000, calls.markRead("7", 1))).toBe("not_active");
  });

  test("a page returns to session consistency with the majority", async () => {
    const { calls } = await open();
    [behaviour, pos] = [everyNode("no_majority"), "5"];
    await within(20_000, calls.channels());
    [behaviour, pos] = [everyNode("serves"), "6"];
    await within(1_000, calls.channels());
    await calls.channels();
    expect(afters().slice(-2)).toEqual([null, "9"]);
  });
});
