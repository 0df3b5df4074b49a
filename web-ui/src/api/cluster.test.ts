// @vitest-environment happy-dom
// The HTTP client and the choice of a node, against a simulated cluster of nine.
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import type { ApiError } from "./errors";

const OWN = window.location.origin;
const ALL = [OWN, ...[2, 3, 4, 5, 6, 7, 8, 9].map((number) => `${window.location.protocol}//n${number}.test`)];
const LAST = ALL[8] as string;
/** An id that ranks at least three nodes above the page's own. */
const BROWSER = "a";

type Behaviour = "serves" | "slow" | "no_majority" | "dead" | "hangs";
let behaviour: Record<string, Behaviour>;
let listed: string[];
let branches: Record<string, string>;
let questions: string[];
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
  if (isQuestion) questions.push(node);
  else seen.push({ node, after });
  if (how === "dead") throw new TypeError("refused");
  if (how === "hangs") await new Promise((_, reject) => init.signal?.addEventListener("abort", reject));
  if (how === "slow") await new Promise((resolve) => setTimeout(resolve, isQuestion ? 1_500 : 8_000));
  const headers = { "cache-control": answer.caching, "holdfast-nodes": listed.join(", ") };
  const json = (body: unknown, status: number) =>
    new Response(JSON.stringify(body), { status, headers: pos ? { ...headers, "holdfast-pos": pos } : headers });
  const role = how === "no_majority" ? "standby" : "active";
  if (isQuestion) return json({ node: { role, branch: branches[node] ?? null }, addresses: listed }, 200);
  if (how === "no_majority" && (after || init.method !== "GET")) return json({ code: "not_active", active: LAST }, 503);
  return json(answer.body, answer.status);
}

/** A page that has had its first answer. */
async function open() {
  vi.resetModules();
  const [calls, nodes, session] = await Promise.all([import("./calls"), import("./nodes"), import("./session")]);
  await calls.channels();
  const [rank, { spread }] = await Promise.all([import("./node-rank"), import("./node-return")]);
  /** The other nodes, the best first. */
  const order = rank.ranked(ALL.slice(1)) as [string, string, string];
  return { calls, nodes, session, rank, spread, order };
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
  localStorage.setItem("holdfast.browser", BROWSER);
  [behaviour, listed, pos, seen, branches, questions] = [everyNode("serves"), ALL, "9", [], {}, []];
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

  test("goes to its best-ranked node, not to the leader that a refusal names", async () => {
    const { calls, nodes, order } = await open();
    behaviour[OWN] = "no_majority";
    await within(1_000, calls.markRead("7", 1));
    expect(nodes.here()).toBe(order[0]);
  });

  test("goes to another branch only if no node of its own serves", async () => {
    const { calls, nodes, order } = await open();
    branches = { [order[0]]: "Lyon" };
    behaviour[OWN] = "dead";
    await within(1_000, calls.channels());
    expect(nodes.here()).toBe(order[1]);
    behaviour = { ...everyNode("dead"), [order[0]]: "serves" };
    expect([await within(3_000, calls.channels()), nodes.here()]).toEqual(["ok", order[0]]);
  });

  test("follows another tab only away from the node that failed", async () => {
    const { nodes } = await open();
    const visited = [];
    for (const [key, list] of [
      ["holdfast.nodes", [...ALL].reverse()],
      ["holdfast.failover", [ALL[1], LAST, 1]],
      ["holdfast.failover", [OWN, LAST, 2]],
    ] as const) {
      localStorage.setItem(key, JSON.stringify(list));
      window.dispatchEvent(new StorageEvent("storage", { key }));
      visited.push(nodes.here());
    }
    expect(visited).toEqual([OWN, OWN, LAST]);
  });

  test("is reloaded for a node that its policy forbids only when it reaches no other", async () => {
    const { calls } = await open();
    const { probe, STUCK } = await import("./node-probe");
    const stuck = vi.fn();
    window.addEventListener(STUCK, stuck);
    vi.spyOn(performance, "now").mockReturnValue(90_000);
    behaviour[OWN] = "no_majority";
    await within(1_000, calls.markRead("7", 1));
    window.dispatchEvent(Object.assign(new Event("securitypolicyviolation"), { effectiveDirective: "connect-src" }));
    await probe(OWN);
    expect(stuck).not.toHaveBeenCalled();
    behaviour = everyNode("no_majority");
    const { find } = await import("./node-search");
    await within(30_000, find({ forMs: 25_000 }));
    expect(stuck).toHaveBeenCalled();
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

describe("spreading", () => {
  const pass = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1_000);

  test("300 browsers spread about evenly, and a new node takes browsers only for itself", async () => {
    const { rank } = await open();
    const best = (count: number) =>
      Array.from({ length: 300 }, (_, id) => {
        localStorage.setItem("holdfast.browser", String(id));
        return rank.ranked(ALL.slice(0, count))[0];
      });
    for (const count of [3, 5]) {
      const chosen = best(count);
      for (const node of ALL.slice(0, count)) {
        const share = chosen.filter((other) => other === node).length / (300 / count);
        expect(Math.abs(share - 1), node).toBeLessThan(0.3);
      }
    }
    const before = best(3);
    expect(new Set(best(4).filter((node, id) => node !== before[id]))).toEqual(new Set([ALL[3]]));
  });

  test("a page moves to its best node within 20 to 60 s, tells no other tab, and then asks nothing", async () => {
    const { nodes, spread, order } = await open();
    const [departed, stored] = [nodes.departure(), JSON.stringify({ ...localStorage })];
    spread(ALL);
    await pass(19.9);
    expect(questions).toEqual([]);
    await pass(3_600);
    expect([nodes.here(), questions, departed.aborted]).toEqual([order[0], [order[0]], false]);
    expect(JSON.stringify({ ...localStorage })).toBe(stored);
  });

  test("a page returns to a node that comes back", async () => {
    const { nodes, spread, order } = await open();
    behaviour[order[0]] = "no_majority";
    spread(ALL);
    await pass(60);
    expect(nodes.here()).toBe(order[1]);
    behaviour[order[0]] = "serves";
    await pass(60);
    expect(nodes.here()).toBe(order[0]);
  });

  test("a page stays in its branch, and asks the other nodes once", async () => {
    const { nodes, rank, spread, order } = await open();
    branches = { [OWN]: "Lyon", [order[2]]: "Lyon", [order[1]]: "Oslo" };
    rank.noteBranch(OWN, "Lyon");
    spread(ALL);
    await pass(3_600);
    expect([nodes.here(), questions]).toEqual([order[2], order.slice(0, 3)]);
  });

  test("a page asks no node that its policy forbids", async () => {
    const { spread, order } = await open();
    spread(ALL.filter((node) => node !== order[0]));
    await pass(600);
    expect(questions).toEqual([order[1]]);
  });

  test("a page waits for its requests and uploads", async () => {
    vi.spyOn(Math, "random").mockReturnValue(0);
    const { calls, nodes, spread, order } = await open();
    spread(ALL);
    await pass(18);
    behaviour[OWN] = "slow";
    expect([await within(8_000, calls.markRead("7", 1)), nodes.here(), seen.length]).toEqual(["ok", OWN, 2]);
    const unpin = nodes.pin();
    await pass(600);
    expect(nodes.here()).toBe(OWN);
    unpin();
    await pass(60);
    expect(nodes.here()).toBe(order[0]);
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
