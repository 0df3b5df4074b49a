// Registers the service worker once the page knows a second address, and has it cache the page again when the addresses change.
import { candidates, paired } from "../api/nodes";
import { hasStoredSites, SITES_KEY } from "../api/site";
import { isEmbedded } from "../embed/mode";

const CHECK_MS = 2_000;
/** Repeats a download that failed, and notices an update of the server. */
const UPDATE_MS = 600_000;

const isRemoving = new URLSearchParams(window.location.search).has("no-cache");

/** Whether another server could stand in for the page's own. */
export const hasOtherServers = (): boolean => paired() || hasStoredSites();

export const isAppCached = async (): Promise<boolean> =>
  Boolean(navigator.serviceWorker?.controller && (await caches.match("/", { ignoreVary: true })));

async function remove(): Promise<void> {
  await (await navigator.serviceWorker.getRegistration())?.unregister();
  for (const name of await caches.keys()) await caches.delete(name);
}

let last = { addresses: "", atMs: 0 };

async function check(): Promise<void> {
  if (!hasOtherServers()) return;
  const addresses = `${candidates().sort()} ${localStorage.getItem(SITES_KEY)}`;
  if (addresses === last.addresses && Date.now() - last.atMs < UPDATE_MS) return;
  last = { addresses, atMs: Date.now() };
  await navigator.serviceWorker.register("/service-worker.js");
  (await navigator.serviceWorker.ready).active?.postMessage("update");
}

/** Browsers refuse a worker over plain HTTP and after a certificate warning. The client works without one. */
export function keepAppCached(): void {
  if (isEmbedded || !("serviceWorker" in navigator)) return;
  if (isRemoving) remove().catch(() => undefined);
  else setInterval(() => check().catch(() => undefined), CHECK_MS);
}
