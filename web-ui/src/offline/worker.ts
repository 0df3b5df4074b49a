// The service worker: opens the client when the server of its address is down. It caches one complete version of the page and its
// assets, and never an API response or a user's file. It is a classic script, so it imports nothing.
export {};

interface WorkerEvent {
  request: Request;
  waitUntil(work: Promise<unknown>): void;
  respondWith(response: Promise<Response>): void;
}

/** TypeScript's libraries for workers and for the DOM exclude each other. */
declare const self: {
  location: Location;
  registration: ServiceWorkerRegistration;
  clients: { claim(): Promise<void> };
  skipWaiting(): Promise<void>;
  addEventListener(type: string, listener: (event: WorkerEvent) => void): void;
};

const PAGE = "/";
/** Not setup, invitations, sign-in callbacks, embedded pages or the manual. */
const ROUTES = /^\/(c\/\w+|phones|directory|admin(\/[\w/-]*)?)?$/;
const NETWORK_MS = 2_000;
const DOWNLOAD_MS = 60_000;
const GATEWAY_ERRORS = [502, 503, 504];

const cached = (path: string) => caches.match(path, { ignoreVary: true }).catch(() => undefined);

function download(path: string): Promise<Response> {
  const controller = new AbortController();
  setTimeout(() => controller.abort(), DOWNLOAD_MS);
  return fetch(path, { signal: controller.signal, redirect: "error" });
}

async function deleteCaches(except?: string): Promise<void> {
  for (const name of await caches.keys()) if (name !== except) await caches.delete(name);
}

/** Whether a page is from an empty server, such as a site that is being rebuilt. Its policy allows no other node. */
async function isFromEmptyServer(page: Response): Promise<boolean> {
  if (/ wss?:/.test(page.headers.get("content-security-policy") ?? "") || !page.ok) return false;
  return (await (await download("/api/v1/server")).json()).set_up === false;
}

/** Caches the server's version. The page is stored last, so only a complete version has one. */
async function update(): Promise<void> {
  const list = await download("/app-files.json");
  if (list.status === 404) {
    // The server was rolled back to a version without a worker.
    await Promise.all([self.registration.unregister(), deleteCaches()]);
    return;
  }
  const { version, files }: { version: string; files: string[] } = await list.json();
  const page = await download(PAGE);
  const html = await page.text();
  // During an update, a balancer may answer from two versions.
  const isListed = html.match(/\/assets\/[^"]+/g)?.every((file) => files.includes(file));
  if (!page.ok || !isListed || (await isFromEmptyServer(page))) return;
  const cache = await caches.open(version);
  const held = new Set((await cache.keys()).map(({ url }) => new URL(url).pathname));
  for (const file of files.filter((one) => !held.has(one))) {
    const response = (await cached(file)) ?? (await download(file));
    if (!response.ok) return;
    await cache.put(file, response);
  }
  // This browser has passed the check, and the client would wait for its script.
  const body = html.replace("<html", "<html data-cached").replace(/<script[^>]+browser-check[^>]+><\/script>/, "");
  const headers = new Headers(page.headers);
  headers.delete("content-length");
  await cache.put(PAGE, new Response(body, { headers }));
  await deleteCaches(version);
}

let updating = Promise.resolve();

/** One update at a time. After a failure the cached version stays. */
function queueUpdate(): Promise<void> {
  updating = updating.then(update).catch(() => undefined);
  return updating;
}

async function openPage(event: WorkerEvent): Promise<Response> {
  const network = fetch(event.request);
  const usable = network
    .then(async (page) => (GATEWAY_ERRORS.includes(page.status) || (await isFromEmptyServer(page)) ? undefined : page))
    .catch(() => undefined);
  event.waitUntil(usable.then((page) => page && queueUpdate()));
  const late = new Promise<undefined>((resolve) => setTimeout(resolve, NETWORK_MS));
  return (await Promise.race([usable, late])) ?? (await cached(PAGE)) ?? network;
}

self.addEventListener("install", (event) => event.waitUntil(self.skipWaiting()));
self.addEventListener("activate", (event) => event.waitUntil(self.clients.claim()));
self.addEventListener("message", (event) => event.waitUntil(queueUpdate()));
self.addEventListener("fetch", (event) => {
  const { request } = event;
  const { origin, pathname, searchParams } = new URL(request.url);
  if (request.method !== "GET" || origin !== self.location.origin) return;
  if (pathname.startsWith("/assets/")) event.respondWith(cached(pathname).then((found) => found ?? fetch(request)));
  else if (request.mode === "navigate" && ROUTES.test(pathname) && !searchParams.has("no-cache")) {
    event.respondWith(openPage(event));
  }
});
