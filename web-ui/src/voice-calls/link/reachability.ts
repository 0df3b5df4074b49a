// Tests each media address of a node by itself, over UDP and over TCP.
import { here } from "../../api/nodes";
import { currentSite } from "../../api/site";
import type { CallNode, Problem } from "./frames";
import { Link } from "./link";
import { PeerPool } from "./peer";

/** Each takes two links, and a node allows a user 16. */
const ADDRESSES_AT_ONCE = 4;

export const PROTOCOLS = ["udp", "tcp"] as const;
type Protocol = (typeof PROTOCOLS)[number];

export interface NodeReport extends CallNode {
  /** A protocol is absent until it has been tested. */
  addresses: Record<string, Partial<Record<Protocol, "reachable" | "blocked">>>;
  /** Why the test could not be completed. */
  problem?: Problem;
}

/** The answer without any other candidate. */
export function keepCandidate(sdp: string, address: string, protocol: Protocol): string {
  return sdp.replace(/^a=candidate:\S+ \S+ (\S+) \S+ (\S+) (\S+) .*\r?\n/gm, (line, transport, ip, port) =>
    transport.toLowerCase() === protocol && `${ip}:${port}` === address.replace(/[[\]]/g, "") ? line : "",
  );
}

interface TestOptions {
  signal: AbortSignal;
  /** Called at each change. The link is closed when it returns true. */
  isDone: (link: Link) => boolean;
  editAnswer?: (sdp: string) => string;
}

/** Runs a test call. Gives the problem that ended it, or null if it was done or aborted. */
export async function runTestLink({ node, url }: CallNode, options: TestOptions): Promise<Problem | null> {
  if (options.signal.aborted) return null;
  const peers = new PeerPool();
  return new Promise((resolve) => {
    const finish = (problem: Problem | null) => {
      link.close();
      peers.close();
      resolve(problem);
    };
    const link: Link = new Link({
      target: { origins: [url, here()], node, isRetry: false },
      peers,
      hello: Promise.resolve({ site: currentSite() ?? undefined }),
      editAnswer: options.editAnswer,
      onChange: () => options.isDone(link) && finish(null),
      onLost: finish,
    });
    options.signal.addEventListener("abort", () => finish(null));
  });
}

/** Fills in `report`, and calls `onProgress` after each result. */
export async function testNode(report: NodeReport, signal: AbortSignal, onProgress: () => void): Promise<void> {
  const noteAddresses = ({ addresses }: Link) => {
    for (const address of addresses ?? []) report.addresses[address] = {};
    return addresses !== null;
  };
  report.problem = (await runTestLink(report, { signal, isDone: noteAddresses })) ?? undefined;
  onProgress();
  const testPath = async (address: string, protocol: Protocol) => {
    const editAnswer = (sdp: string) => keepCandidate(sdp, address, protocol);
    const problem = await runTestLink(report, { signal, editAnswer, isDone: ({ media }) => media === "connected" });
    if (signal.aborted) return;
    if (problem && problem.code !== "media_blocked") report.problem = problem;
    else report.addresses[address] = { ...report.addresses[address], [protocol]: problem ? "blocked" : "reachable" };
    onProgress();
  };
  const untested = Object.keys(report.addresses);
  while (untested.length > 0) {
    const batch = untested.splice(0, ADDRESSES_AT_ONCE);
    await Promise.all(batch.flatMap((address) => PROTOCOLS.map((protocol) => testPath(address, protocol))));
  }
}
