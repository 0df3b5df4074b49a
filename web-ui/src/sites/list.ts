// The user's sites, best first. They are stored, so that a page that is loaded from a site that is not ready finds the others.
import { clean } from "../api/nodes";
import type { components } from "../api/schema";
import { currentSite, SITES_KEY } from "../api/site";
import { isEmbedded } from "../embed/mode";
import { attempt } from "../session/attempt";
import { sessionData } from "../session/data";

export type Site = components["schemas"]["UserSite"];

const cleaned = (list: readonly Site[]): Site[] => list.map((site) => ({ ...site, addresses: clean(site.addresses) }));

/** The stored list belongs to the browser's ordinary sign-in. */
let sites = isEmbedded ? [] : attempt(() => cleaned(JSON.parse(sessionData.get(SITES_KEY) ?? "[]")), []);

export const knownSites = (): readonly Site[] => sites;

export const addressesOf = (list: readonly Site[]): string[] => list.flatMap((site) => site.addresses);

const ADMITTED_KEY = "holdfast.sites.admitted";
const admitted = () => sessionData.get(ADMITTED_KEY)?.split(" ") ?? [];

/** Whether the session has worked at other sites, but never at this one. */
export const isFirstVisit = (): boolean => sites.length > 0 && !admitted().includes(String(currentSite()));

/** Takes over the list that the current site gave; an empty one after signing out. */
export function setSites(list: readonly Site[]): void {
  sites = cleaned(list);
  if (isEmbedded) return;
  const numbers = list.length > 0 ? new Set([...admitted(), String(currentSite())]) : [];
  sessionData.set(ADMITTED_KEY, [...numbers].join(" "));
  if (list.length > 0) sessionData.set(SITES_KEY, JSON.stringify(sites));
  else sessionData.remove(SITES_KEY);
}
