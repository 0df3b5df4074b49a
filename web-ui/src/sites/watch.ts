// Watches the connection of a signed-in chat, and moves it when its site is lost or its home site is ready. Each tab decides by itself.

import * as calls from "../api/calls";
import { here } from "../api/nodes";
import { serverInfo } from "../api/server-info";
import { getToken, subscribeToken } from "../api/session";
import { currentSite, isAwaitingSession, setAwaitingSession, WRONG_SITE } from "../api/site";
import type { LiveStore } from "../store/live";
import { markOutdated } from "../ui/fresh-page";
import { announceReconnection } from "../ui/reconnection";
import { shownStore } from "./arrival";
import { findHome } from "./home";
import { addressesOf, isFirstVisit, knownSites, setSites } from "./list";
import { moveTo } from "./move";
import { Outage } from "./outage";
import type { Target } from "./probe";
import { isComposing, isQuiet } from "./quiet";
import { expireRecent, listRecent } from "./recent";
import { chooseTakeover, hasStayed } from "./rules";
import { noteSafety, safety } from "./safety";

const TICK_MS = 250;
const EXPIRE_EVERY_MS = 5_000;
const LIST_EVERY_MS = 300_000;
const LIST_RETRY_MS = 10_000;
/** How often a visible page asks for the safe position and unreachable sites. */
const SAFETY_EVERY_MS = 60_000;
/** The same while its user is writing. */
const SAFETY_WRITING_MS = 15_000;
/** The pause between two looks at the home site grows by this much each time. */
const HOME_STEP_MS = 2_000;
const HOME_PAUSE_MAX_MS = 60_000;
/** How long a takeover waits for an input method. */
const COMPOSE_MS = 1_500;
/** If no other site has accepted the session by then, this site's refusal counts. */
const SESSION_WAIT_MS = 8_000;

const isListed = () => knownSites().length === 0 || knownSites().some(({ number }) => number === currentSite());

class SiteWatch {
  private outage: Outage | undefined;
  private readonly movesMs: number[] = [];
  private readonly dueMs = { list: 0, home: 0, expiry: 0 };
  private homePauseMs = 0;
  private askedMs = 0;
  private composedMs = 0;
  private isMisrouted = false;
  /** The addresses at the time when the page was loaded: its CSP allows no others. */
  private allowed: string[] | undefined;

  private isStarted = false;

  start(): void {
    if (this.isStarted) return;
    this.isStarted = true;
    setAwaitingSession(isFirstVisit());
    window.addEventListener(WRONG_SITE, () => (this.isMisrouted = true));
    serverInfo.listen(() => (this.dueMs.list = 0));
    subscribeToken(() => this.forgetUser());
    setInterval(() => this.tick(), TICK_MS);
  }

  private forgetUser(): void {
    this.endOutage();
    this.dueMs.list = 0;
    setSites([]);
    safety.put(null);
    setAwaitingSession(false);
  }

  private tick(): void {
    if (!getToken() || !serverInfo.get()) return;
    const store = shownStore();
    const isOnline = store?.get().link.status === "online";
    if (Date.now() >= this.dueMs.list) void this.refreshList();
    if (!isOnline || this.isMisrouted || !isListed()) {
      this.lookForSite(store);
      return;
    }
    this.endOutage();
    if (Date.now() >= this.dueMs.expiry) {
      this.dueMs.expiry = Date.now() + EXPIRE_EVERY_MS;
      expireRecent();
      const pauseMs = listRecent().length > 0 ? SAFETY_WRITING_MS : SAFETY_EVERY_MS;
      if (!document.hidden && knownSites().length > 1 && Date.now() - this.askedMs >= pauseMs) void this.fetchList();
    }
    if (Date.now() >= this.dueMs.home) void this.lookForHome(store);
  }

  private async fetchList() {
    const [site, askedMs] = [currentSite(), Date.now()];
    this.askedMs = askedMs;
    const list = await calls.mySites().catch(() => undefined);
    if (list && site === currentSite()) noteSafety(site, askedMs, list);
    return list;
  }

  private async refreshList(): Promise<void> {
    this.dueMs.list = Date.now() + LIST_EVERY_MS;
    const list = await this.fetchList();
    if (list) {
      setAwaitingSession(false);
      setSites(list.items);
      this.homePauseMs = this.dueMs.home = 0;
      const addresses = addressesOf(knownSites());
      this.allowed ??= [...addresses, here()];
      if (addresses.some((address) => !this.allowed?.includes(address))) markOutdated();
    }
    if (!list || !isListed()) this.dueMs.list = Math.min(this.dueMs.list, Date.now() + LIST_RETRY_MS);
  }

  private lookForSite(store: LiveStore | undefined): void {
    const nowMs = Date.now();
    this.outage ??= new Outage(store?.silentSinceMs ?? nowMs, () => this.reached());
    const { outage, movesMs } = this;
    const refuses = !isListed() || isAwaitingSession();
    outage.poll(refuses || this.isMisrouted);
    const situation = { nowMs, downSinceMs: outage.sinceMs, refuses, address: here(), sites: knownSites(), movesMs };
    const target = chooseTakeover([...outage.offers.values()], situation);
    if (!target) {
      if (isAwaitingSession() && nowMs - outage.sinceMs > SESSION_WAIT_MS) setAwaitingSession(false);
    } else if (isComposing() && this.composedMs < COMPOSE_MS) this.composedMs += TICK_MS;
    else this.move(target);
  }

  /** Our site serves at the address in use, so whatever failed to load tries again. */
  private reached(): void {
    this.isMisrouted = false;
    announceReconnection();
  }

  private async lookForHome(store: LiveStore): Promise<void> {
    const [home] = knownSites();
    if (!home || home.number === currentSite() || !hasStayed(this.movesMs, Date.now()) || !isQuiet(store)) return;
    this.dueMs.home = Number.POSITIVE_INFINITY;
    const target = await findHome(home, store);
    this.homePauseMs = Math.min(this.homePauseMs + HOME_STEP_MS, HOME_PAUSE_MAX_MS);
    this.dueMs.home = Date.now() + this.homePauseMs * (0.5 + Math.random() / 2);
    if (target && !store.stopped && isQuiet(store)) this.move(target);
  }

  private move(target: Target): void {
    this.endOutage();
    this.movesMs.push(Date.now());
    void moveTo(target);
  }

  private endOutage(): void {
    this.outage?.end();
    this.outage = undefined;
    this.isMisrouted = false;
    this.composedMs = 0;
  }
}

const watch = new SiteWatch();

/** Starts watching, for as long as the page lives. */
export function watchSites(): void {
  watch.start();
}
