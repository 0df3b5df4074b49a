// This tab's part in a call: its devices, its links, and the state that the screens show. It outlives a restart of the chat.
import { toApiError } from "../api/errors";
import { here } from "../api/nodes";
import { currentSite } from "../api/site";
import { shared } from "../ui/shared";
import { Contact } from "./link/contact";
import { Failover, type Status } from "./link/failover";
import type { CallFrame, CallId, ClientFrame, Participant, Problem, SendState, View } from "./link/frames";
import { Link } from "./link/link";
import { PeerPool } from "./link/peer";
import { type Call, callList, fetchCalls, findCall, refreshCalls } from "./list";
import { Capture } from "./media/capture";
import { watchLevel } from "./media/level";
import { Playback } from "./media/playback";
import { playTone } from "./media/tones";
import { LARGE_CALL, rememberMute } from "./mute-memory";
import { type CallSite, declineCall, locateCall, pageSite, startCall } from "./requests";
import { ScreenWindow } from "./screen-window";
import { FIRST_STATE, NO_SLOTS, type SessionState } from "./session-state";
import { REJOIN_MS, Signals } from "./signals";

/** A call whose site has been unreachable for so long starts again at the page's site. */
const SITE_LOST_MS = 10_000;
const TICK_MS = 1_000;
/** A user who stays alone beside a newer call for so many checks moves there: its starter cannot come here. */
const ALONE_CHECKS_MAX = 5;
/** How long the server lets a new call ring. */
const RING_MS = 45_000;
/** A new group and its call may take a moment to reach another node or site. */
const TRANSFER_ATTEMPTS = 10;
const TRANSFER_PAUSE_MS = 500;

/** An order that was lost is too late after so long. */
const ORDER_AGE_MAX_MS = 20_000;

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** Without `call`, the conversation's call is started. Without `isMuted`, that depends on its size. */
export interface EnterOptions {
  call?: Call | undefined;
  replaces?: string | undefined;
  isMuted?: boolean | undefined;
}

export class CallSession {
  readonly state = shared(FIRST_STATE);
  private readonly chosenMs = Date.now();
  readonly ringsUntilMs = this.chosenMs + RING_MS;
  private readonly peers = new PeerPool();
  private readonly capture = new Capture(
    () => this.sendTracks(),
    (notice) => this.update({ notice }),
  );
  readonly playback = new Playback((isSoundBlocked) => this.update({ isSoundBlocked }));
  private readonly device = crypto.getRandomValues(new Uint32Array(2)).join("-");
  private readonly contact = new Contact();
  private readonly signals = new Signals({
    play: playTone,
    ask: (leavesMs) => this.update({ leavesMs }),
    end: () => this.hangUp({ code: "call_left_alone" }),
  });
  private readonly timer = setInterval(() => this.tick(), TICK_MS);
  private screenWindow: ScreenWindow | null = null;
  private stopLevel: (() => void) | undefined;
  /** The user has chosen whether to be muted, or has been in the call for a moment. */
  private isMuteSettled = false;
  private failover: Failover<Link> | null = null;
  private site = pageSite();
  private view: View = { cameras: 0, screen: false };
  private statusSinceMs = 0;
  /** The request that started the call, until the server has accepted a join. */
  private unjoinedStart: Promise<Call> | null = null;
  private rejoinsUntilMs = 0;
  /** Who was in the call before the last rejoin. Their video is not new when they return. */
  private rejoining: Participant[] = [];
  /** The host's orders that the server has not answered, the oldest first. */
  private orders: { frame: ClientFrame; givenMs: number }[] = [];
  private aloneChecks = 0;
  private hasJoined = false;
  /** The next join is to another conversation's call, which the user may have been in on another page. */
  private isTransferring = false;
  private isChangingSite = false;
  private isOver = false;

  /** `onEnd` gets no problem if the user has hung up. */
  constructor(
    public channelId: string,
    private readonly onEnd: (problem: Problem | undefined, wasMuted: boolean) => void,
  ) {}

  /** The microphone, the offer, the socket and the request to start all proceed in parallel. */
  async enter({ call, replaces, isMuted }: EnterOptions, maySend: boolean): Promise<void> {
    this.update({ maySend });
    this.isMuteSettled = isMuted !== undefined;
    if (isMuted) this.capture.setMuted(true);
    if (maySend) void this.capture.start("microphone");
    try {
      const starting = call ? Promise.resolve(call) : startCall(this.channelId, replaces);
      if (!call) this.unjoinedStart = starting;
      if (call?.site == null) this.connect(starting);
      const started = await starting;
      this.update({ call: started });
      if (this.capture.isMuted) rememberMute(started.id, true);
      if (started.site == null) return;
      this.failover?.stop();
      await this.moveTo(started);
    } catch (cause) {
      this.finish(toApiError(cause));
    }
  }

  hangUp(reason?: Problem): void {
    this.send({ type: "leave" });
    this.finish(reason);
  }

  toggle(what: keyof SendState): void {
    if (!this.state.get().maySend) return;
    const isOn = this.capture.state[what];
    this.update({ notice: null });
    if (what === "muted") this.setMuted(!isOn);
    else if (isOn) this.capture.stop(what);
    else void this.capture.start(what);
  }

  setMuted(isMuted: boolean): void {
    this.isMuteSettled = true;
    this.capture.setMuted(isMuted);
  }

  toggleHand(): void {
    this.update({ hand: !this.state.get().hand });
    this.sendTracks();
  }

  stay(): void {
    this.signals.stay();
  }

  setMaySend(maySend: boolean): void {
    this.update({ maySend });
    if (!maySend) this.capture.stopAll();
  }

  setView(view: View): void {
    this.view = view;
    this.send({ type: "view", ...view, screen: view.screen || this.screenWindow !== null });
  }

  openScreenWindow(title: string): void {
    this.screenWindow ??= ScreenWindow.open(title, () => this.closeScreenWindow());
    this.update({ hasScreenWindow: this.screenWindow !== null, notice: this.screenWindow ? null : "window_blocked" });
    this.showScreen();
  }

  closeScreenWindow(): void {
    const open = this.screenWindow;
    if (!open) return;
    this.screenWindow = null;
    open.close();
    this.update({ hasScreenWindow: false });
    this.setView(this.view);
  }

  /** Makes a request about the call at its site. */
  async request(make: (call: Call, site: CallSite) => Promise<void>): Promise<void> {
    const { call } = this.state.get();
    if (call) await make(call, this.site);
  }

  /** Takes everyone to the call of a new group. One who misses that is rung by the new call. */
  async transfer({ channel_id, id }: Call): Promise<void> {
    const isPending = () => this.channelId !== channel_id && !this.isOver;
    for (let attempt = 0; attempt < TRANSFER_ATTEMPTS && isPending() && this.state.get().hostId; attempt += 1) {
      this.send({ type: "transfer", call: { channel_id, id } });
      await pause(TRANSFER_PAUSE_MS);
    }
    if (isPending()) await this.follow({ channel_id, id });
  }

  send(frame: ClientFrame): void {
    this.failover?.joined?.send(frame);
  }

  /** Mutes others, or stops their screen. */
  order(frame: ClientFrame, givenMs = Date.now()): void {
    this.orders.push({ frame, givenMs });
    this.send(frame);
  }

  update(change: Partial<SessionState>): void {
    this.state.put({ ...this.state.get(), ...change });
  }

  private connect(call: Promise<Call>): void {
    const { number, addresses, nodes } = this.site;
    const hello = call.then(({ channel_id, id }) => ({ site: number ?? undefined, call: { channel_id, id } }));
    // `enter` reports this failure.
    hello.catch(() => undefined);
    this.failover = new Failover({
      entries: () => (number === currentSite() ? [here()] : addresses),
      nodes,
      contact: this.contact,
      open: (target, events) => new Link({ target, peers: this.peers, hello, ...events }),
      join: (link) => this.join(link),
      onFrame: (frame) => this.receive(frame),
      onStatus: (status) => this.setStatus(status),
      onEnd: (problem) => this.finish(problem),
    });
  }

  private join(link: Link): void {
    link.hangsUpIfBlocked = this.unjoinedStart !== null;
    link.send({
      type: "join",
      device: this.device,
      rejoin: this.hasJoined && !this.isTransferring,
      keep_mute: !this.isMuteSettled,
      waited_ms: this.hasJoined ? 0 : Math.max(0, Date.now() - this.chosenMs),
      ...this.sending(),
    });
    this.repeatOrders();
    if (performance.now() > this.rejoinsUntilMs) this.rejoining = this.state.get().participants;
    if (this.hasJoined) this.rejoinsUntilMs = performance.now() + REJOIN_MS;
    this.hasJoined = true;
    this.isTransferring = false;
    if (!link.peer) return;
    this.setView(this.view);
    link.peer.sendTracks(this.capture.tracks);
    this.playback.play(link.peer.tracks.voices);
    this.update({ remote: link.peer.tracks, slots: NO_SLOTS, hostId: link.route?.host_user_id ?? null });
  }

  private repeatOrders(): void {
    for (const { frame, givenMs } of this.orders.splice(0)) {
      if (Date.now() - givenMs < ORDER_AGE_MAX_MS) this.order(frame, givenMs);
      else this.tell("order_lost");
    }
  }

  private sending(): SendState & { hand: boolean } {
    return { ...this.capture.sending, hand: this.state.get().hand };
  }

  private sendTracks(): void {
    const { tracks, state, opening, isMuted } = this.capture;
    const { local, call } = this.state.get();
    this.failover?.joined?.peer?.sendTracks(tracks);
    this.send({ type: "state", ...this.sending() });
    this.update({ ...state, opening, local: tracks });
    if (call) rememberMute(call.id, isMuted);
    if (tracks.microphone === local.microphone) return;
    this.stopLevel?.();
    this.stopLevel =
      tracks.microphone &&
      watchLevel(tracks.microphone, (warning) => warning === this.state.get().warning || this.update({ warning }));
  }

  private receive(frame: CallFrame): void {
    if (frame.type === "participants") this.setParticipants(frame.items);
    else if (frame.type === "slots") {
      this.update({ slots: frame });
      this.showScreen();
    } else if (frame.type === "muted") {
      this.setMuted(true);
      this.tell(frame.kept ? "joined_muted" : "muted_by_moderator");
    } else if (frame.type === "screen_replaced") {
      this.capture.stop("screen");
      this.tell(frame.stopped ? "screen_stopped" : "screen_replaced");
    } else if (frame.type === "ordered") {
      this.orders.shift();
      if (!frame.accepted) this.tell("order_lost");
    } else if (frame.type === "transfer") void this.follow(frame.call);
  }

  private stopPictures(): void {
    for (const source of ["camera", "screen"] as const) this.capture.stop(source);
  }

  private tell(notice: string): void {
    this.update({ notice });
    playTone("attention");
  }

  private showScreen(): void {
    const { slots, remote } = this.state.get();
    if (slots.screen && remote) this.screenWindow?.show(remote.screen);
  }

  private tick(): void {
    const { hostId, participants, status, screen } = this.state.get();
    const host = this.failover?.joined?.route?.host_user_id ?? hostId;
    if (host !== hostId) this.update({ hostId: host });
    const isSettled = status === "connected" && performance.now() > this.rejoinsUntilMs;
    if (isSettled && (screen || !participants.some((one) => one.screen))) this.closeScreenWindow();
    this.signal();
    void this.checkSite();
  }

  private signal(): void {
    if (!this.isOver) this.signals.follow({ ...this.state.get(), rejoinsUntilMs: this.rejoinsUntilMs });
  }

  /** The first camera, and a screen other than the user's own, open the stage. */
  private setParticipants(participants: Participant[]): void {
    this.unjoinedStart = null;
    // Many may have joined at the same moment, or the call is at another site.
    if (!this.isMuteSettled && participants.length > LARGE_CALL) {
      this.setMuted(true);
      this.update({ notice: "joined_muted" });
    }
    this.isMuteSettled = true;
    const before = this.state.get();
    const known = before.participants.concat(performance.now() > this.rejoinsUntilMs ? [] : this.rejoining);
    const begins = (video: "camera" | "screen") =>
      participants.some((one) => one[video]) && !known.some((one) => one[video]);
    this.update({
      participants,
      isAlone: participants.filter(({ connected }) => connected).length < 2,
      answeredMs: before.answeredMs ?? (participants.length > 1 ? Date.now() : null),
      isExpanded: before.isExpanded || begins("camera") || (begins("screen") && !before.screen),
    });
    this.signal();
  }

  private setStatus(status: Status): void {
    this.statusSinceMs = performance.now();
    this.update({ status });
    this.signal();
  }

  /** Restarts a call whose site is lost, and merges calls that were started at two sites. */
  private async checkSite(): Promise<void> {
    const { call, status, participants } = this.state.get();
    const list = callList.get();
    if (!call || !list || status === "connecting" || this.isChangingSite) return;
    const isLost = status === "reconnecting" && performance.now() - this.statusSinceMs > SITE_LOST_MS;
    const other = list.items.find(({ channel_id, id }) => channel_id === this.channelId && id !== call.id);
    this.aloneChecks = other && participants.length === 1 ? this.aloneChecks + 1 : 0;
    this.isChangingSite = true;
    try {
      if (isLost && this.site.number !== currentSite()) {
        // While the sites are linked, the call goes on there, and only this browser's route is lost.
        const { linked_sites = [] } = await fetchCalls();
        // A listener cannot start a call, but follows those who can.
        if (!linked_sites.includes(this.site.number ?? -1) && !this.isOver)
          await this.moveTo(other && other.site == null ? other : await startCall(this.channelId, call.id));
      } else if (other && BigInt(other.id) < BigInt(call.id)) await this.moveTo(other);
      else if (other && this.aloneChecks > ALONE_CHECKS_MAX) {
        await locateCall(other);
        // Someone who was removed from this call may be in that one.
        if (this.state.get().answeredMs !== null && !this.isOver) {
          this.setMuted(true);
          this.stopPictures();
          this.tell("call_merged");
        }
        await this.moveTo(other);
      }
    } catch {
      // The next check tries again, until the links give up.
    }
    this.isChangingSite = false;
  }

  /** Leaves at once, because the old call ends as soon as the first has left it. */
  private async follow({ channel_id, id }: CallId): Promise<void> {
    if (this.channelId === channel_id) return;
    this.send({ type: "leave" });
    this.failover?.stop();
    // They were meant for fewer people, and a screen may show the old conversation.
    this.stopPictures();
    this.channelId = channel_id;
    this.isTransferring = true;
    this.isChangingSite = true;
    this.setStatus("reconnecting");
    this.tell("call_transferred");
    for (let attempt = 0; attempt < TRANSFER_ATTEMPTS && !findCall(id); attempt += 1) {
      if (attempt > 0) await pause(TRANSFER_PAUSE_MS);
      await refreshCalls();
    }
    const call = findCall(id);
    if (call) await this.moveTo(call).catch((cause) => this.finish(toApiError(cause)));
    else this.finish({ code: "call_ended" });
    this.isChangingSite = false;
  }

  private async moveTo(call: Call): Promise<void> {
    const site = await locateCall(call);
    if (this.isOver) return;
    this.send({ type: "leave" });
    this.failover?.stop();
    this.site = site;
    this.orders = [];
    this.aloneChecks = 0;
    this.update({ call });
    rememberMute(call.id, this.capture.isMuted);
    if (this.hasJoined) this.setStatus("reconnecting");
    this.connect(Promise.resolve(call));
  }

  private finish(problem?: Problem): void {
    if (this.isOver) return;
    this.isOver = true;
    clearInterval(this.timer);
    this.closeScreenWindow();
    if (this.hasJoined) playTone("end");
    this.failover?.stop();
    this.peers.close();
    // Otherwise the call would ring on without its starter.
    this.unjoinedStart
      ?.then((call) => (call.site == null ? declineCall(call, this.site) : undefined))
      .catch(() => undefined);
    this.capture.close();
    this.playback.close();
    const { call } = this.state.get();
    // What the user chooses on the other device is not known here.
    if (call && problem?.code === "joined_elsewhere") rememberMute(call.id, true);
    this.onEnd(problem, this.capture.isMuted);
  }
}
