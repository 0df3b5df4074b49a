// For a page from the service worker's cache: finds a node of its own site, or else another site of the user.
import { ApiError, NETWORK_ERROR } from "../api/errors";
import { fetchInfo } from "../api/node-probe";
import { ranked } from "../api/node-rank";
import { candidates, replaceNodes, settle } from "../api/nodes";
import type { ServerInfo } from "../api/types";
import { knownSites } from "../sites/list";
import { probeSite } from "../sites/probe";

const TICK_MS = 100;
const ASK_EVERY_MS = 400;
/** The own site has this long to answer before the page goes to another. */
const OWN_SITE_MS = 3_000;
/** If one of its nodes answers, it gets the time of a failover or an election. */
const FAILOVER_MS = 9_000;
const GIVE_UP_MS = 12_000;

interface Answer {
  address: string;
  info: ServerInfo;
  /** The user can work there now. */
  serves: boolean;
}

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

async function ask(address: string, isOwnSite: boolean): Promise<Answer | undefined> {
  const info = await fetchInfo(address);
  if (!info?.set_up) return undefined;
  const serves = isOwnSite ? info.node.role === "active" : (await probeSite(address)) !== undefined;
  return { address, info, serves };
}

/** Both lists are ordered best first. A node that does not serve may still allow reading, or signing in again. */
function choose(near: Answer[], far: Answer[], ageMs: number): Answer | undefined {
  const serving = (answers: Answer[]) => answers.find(({ serves }) => serves);
  if (serving(near) || ageMs < OWN_SITE_MS) return serving(near);
  if (ageMs >= FAILOVER_MS) return serving(far) ?? near[0] ?? far[0];
  if (near.length === 0) return serving(far);
  return far.length === 0 ? near[0] : undefined;
}

/** Makes the node that it finds the one in use. Throws ApiError if there is none. */
export async function findServer(mayChangeSite: boolean): Promise<void> {
  const near = ranked(candidates());
  const sites = mayChangeSite ? knownSites() : [];
  const far = sites.flatMap(({ addresses }) => ranked(addresses)).filter((address) => !near.includes(address));
  const answers = new Map<string, Answer | undefined>();
  const heard = (addresses: string[]) => addresses.flatMap((address) => answers.get(address) ?? []);
  const startMs = performance.now();
  let found: Answer | undefined;
  const isSearching = () => !found && performance.now() - startMs < GIVE_UP_MS;
  const keepAsking = async (address: string) => {
    while (isSearching()) {
      answers.set(address, await ask(address, near.includes(address)));
      await pause(ASK_EVERY_MS);
    }
  };
  for (const address of [...near, ...far]) void keepAsking(address);
  while (isSearching()) {
    await pause(TICK_MS);
    found = choose(heard(near), heard(far), performance.now() - startMs);
  }
  if (!found) throw new ApiError({ code: NETWORK_ERROR });
  if (near.includes(found.address)) settle(found.address);
  else replaceNodes(found.address, found.info.addresses);
}
