// Which site this page talks to. Every `seq`, `version` and `pos` that the page holds belongs to it. `sites/` moves the chat to another.

/** The server's code, and the window's event, for a request that reached another site than it was meant for. */
export { WRONG_SITE } from "../../../sdk/typescript/src/errors";
/** Where `sites/list.ts` stores the user's sites. */
export const SITES_KEY = "holdfast.sites";

let site: number | null = null;
let visit = new AbortController();
let awaitsSession = false;
const caches: (() => void)[] = [];

/** null: the installation has no sites. */
export const currentSite = (): number | null => site;

/** Whether stored data with this site number may be used. Data without one is older than the sites. */
export const isThisSite = (number: number | null | undefined): boolean => number == null || number === site;

export const siteHeaders = (): { "holdfast-site"?: string } => (site === null ? {} : { "holdfast-site": String(site) });

/** Aborts when the page leaves its site. From then until `enterSite`, every request fails at once. */
export const siteVisit = (): AbortSignal => visit.signal;

export const leaveSite = (): void => visit.abort();

export function enterSite(number: number | null): void {
  if (number === site && !visit.signal.aborted) return;
  // The first answer names the site that the page has been talking to all along.
  if (site === null) {
    site = number;
    return;
  }
  site = number;
  awaitsSession = false;
  forgetNumbers();
}

/** Fails all requests and clears the caches: at another site, or in another history, their numbers name other messages. */
export function forgetNumbers(): void {
  visit.abort();
  visit = new AbortController();
  for (const clear of caches) clear();
}

/** Registers a module's cache that holds a site's numbers. */
export const clearOnSiteChange = (clear: () => void): void => void caches.push(clear);

/** Whether the session may not have reached this site yet, so that its refusal signs nobody out. */
export const isAwaitingSession = (): boolean => awaitsSession;

export function setAwaitingSession(awaits: boolean): void {
  awaitsSession = awaits;
}

export function hasStoredSites(): boolean {
  try {
    return localStorage.getItem(SITES_KEY) !== null;
  } catch {
    return false;
  }
}
