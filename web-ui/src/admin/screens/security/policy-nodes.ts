// Asks every node of every trusted site for its CA and the names in its certificate: a browser accepts a certificate only if the policy
// permits all of them. Branches are left out. They must get no admin's token, and their CAs must not vouch for other sites.
import * as chat from "../../../api/calls";
import { http, unwrap } from "../../../api/client";
import { PROBE_TIMEOUT_MS } from "../../../api/node-probe";
import { clean, own } from "../../../api/nodes";
import { getToken } from "../../../api/session";
import type { ServerInfo } from "../../../api/types";
import type { Certificate } from "./calls";

async function get(origin: string, path: string, headers: Record<string, string> = {}): Promise<Response> {
  const response = await fetch(`${origin}/api/v1${path}`, { headers, signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) });
  if (!response.ok) throw new Error(`${origin}${path}: ${response.status}`);
  return response;
}

async function askNode(origin: string): Promise<{ cas: string[]; names: string[] }> {
  const { ca_fingerprint, site }: ServerInfo = await (await get(origin, "/server")).json();
  if (!ca_fingerprint) return { cas: [], names: [] };
  const headers = { authorization: `Bearer ${getToken()}`, ...(site == null ? {} : { "holdfast-site": String(site) }) };
  const { sans }: Certificate = await (await get(origin, "/admin/certificate", headers)).json();
  const pem = await (await get(origin, "/tls/ca.pem")).text();
  return { cas: [pem.split("-----")[2]?.replace(/\s/g, "") ?? ""], names: sans };
}

export async function askNodes() {
  const [server, { site, peers }] = await Promise.all([chat.server(), unwrap(http.GET("/api/v1/admin/sites"))]);
  const trusted = peers.filter(({ branch, removed }) => !branch && !removed && !site?.branch);
  const origins = [...new Set([own, ...clean([server, ...trusted].flatMap(({ addresses }) => addresses))])];
  const answers = await Promise.all(origins.map((origin) => askNode(origin).catch(() => undefined)));
  const all = (field: "cas" | "names") => [...new Set(answers.flatMap((answer) => answer?.[field] ?? []))].sort();
  return { origins, cas: all("cas"), names: all("names"), silent: origins.filter((_, index) => !answers[index]) };
}
