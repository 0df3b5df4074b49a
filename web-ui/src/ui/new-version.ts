// Reloads the page after an update or a rollback, when the server no longer has its scripts, and when the browser will not
// repeat a failed import.
import { useEffect } from "react";
import { fetchInfo, isOfThisSite, PROBE_TIMEOUT_MS } from "../api/node-probe";
import { own } from "../api/nodes";

const TICK_MS = 500;
const CHECK_MS_MAX = 300_000;
/** How long after the last input a reload waits: normally, and when a part of the page has failed to load. */
const IDLE_MS = 10_000;
const URGENT_IDLE_MS = 1_000;
/** Behind a balancer, two versions may answer in turn. */
const RELOAD_PAUSE_MS = 30_000;
const RELOADED_KEY = "holdfast.reloaded";

/** A script that a proxy always blocks must not reload the page again and again. */
const STUCK_RELOAD_PAUSE_MS = 600_000;

/** The HTTP status of the entry script, whose name changes with any part of the client. HEAD bypasses the service worker. */
async function probeEntry(): Promise<number | undefined> {
  const script = document.querySelector<HTMLScriptElement>('script[type="module"][src^="/assets/"]');
  if (!script) return undefined;
  const options = { method: "HEAD", cache: "no-store", signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) } as const;
  return (await fetch(script.src, options)).status;
}

const sinceReloadMs = (): number => Math.abs(Date.now() - Number(sessionStorage.getItem(RELOADED_KEY)));
const failedStyles = new Set<HTMLLinkElement>();
let isImportStuck = false;

/** Repeats a failed import. Some browsers remember the failure until the page is reloaded. */
export async function importAgain<Part>(load: () => Promise<Part>): Promise<Part> {
  const isServed = (await probeEntry().catch(() => undefined)) === 200;
  // Vite requests each style sheet only once.
  for (const link of failedStyles) link.replaceWith(link.cloneNode());
  failedStyles.clear();
  return load().catch((cause) => {
    isImportStuck ||= isServed;
    throw cause;
  });
}

/** Whether a reload would give the page scripts that it cannot get otherwise, and its own server could serve it. */
async function isOutdated(): Promise<boolean> {
  const isStuck = isImportStuck && sinceReloadMs() > STUCK_RELOAD_PAUSE_MS;
  const info = (await probeEntry()) === 404 || isStuck ? await fetchInfo(own) : null;
  return Boolean(info?.set_up && isOfThisSite(info));
}

/** Throws where storage is blocked: drafts would not survive there. */
function reload(): void {
  if (sinceReloadMs() < RELOAD_PAUSE_MS) return;
  sessionStorage.setItem(RELOADED_KEY, String(Date.now()));
  window.location.reload();
}

const watch = { pauseMs: CHECK_MS_MAX, checkedMs: Date.now(), inputMs: 0, isComposing: false, isUrgent: false };
let isBusy = (_isUrgent: boolean): boolean =>
  document.querySelector("[data-unkept]") !== null ||
  [...document.querySelectorAll("input")].some(({ value }) => value);

/** Checks soon, and then at growing intervals: a node hands its pages over before it restarts. */
export function expectNewVersion(): void {
  watch.pauseMs = TICK_MS;
}

function mayReload(): boolean {
  const isIdle = document.hidden || Date.now() - watch.inputMs >= (watch.isUrgent ? URGENT_IDLE_MS : IDLE_MS);
  return isIdle && !watch.isComposing && !isBusy(watch.isUrgent);
}

async function tick(): Promise<void> {
  if (Date.now() - watch.checkedMs < watch.pauseMs || !mayReload()) return;
  watch.checkedMs = Date.now();
  watch.pauseMs = Math.min(watch.pauseMs * 2, CHECK_MS_MAX);
  if (!(await isOutdated())) return;
  watch.pauseMs = IDLE_MS;
  if (mayReload()) reload();
}

export function followNewVersion(): void {
  const listen = (name: string, act: (event: Event) => void) =>
    window.addEventListener(name, act, { capture: true, passive: true });
  for (const name of ["keydown", "input", "pointerdown", "wheel"]) listen(name, () => (watch.inputMs = Date.now()));
  for (const name of ["compositionstart", "compositionend", "focusout"])
    listen(name, () => (watch.isComposing = name === "compositionstart"));
  listen("error", ({ target }) => {
    if (target instanceof HTMLLinkElement && target.rel === "stylesheet") failedStyles.add(target);
  });
  listen("vite:preloadError", () => {
    watch.isUrgent = true;
    expectNewVersion();
  });
  setInterval(() => tick().catch(() => undefined), TICK_MS);
}

/** Says when a reload would lose something. Without it, that is while any input has a value, or an element has `data-unkept`. */
export function useReloadGuard(guard: typeof isBusy): void {
  useEffect(() => {
    const before = isBusy;
    isBusy = guard;
    return () => {
      isBusy = before;
    };
  }, [guard]);
}
