// This tab's part in a call: its devices, its links, and the state that the screens show. It outlives a restart of the chat.
import { toApiError } from "../api/errors";
import { here } from "../api/nodes";
import { currentSite } from "../api/site";
import { shared } from "../ui/shared";
import { Failover, type Status } from "./link/failover";
import type { CallFrame, ClientFrame, Participant, Problem, SendState, Slots, View } from "./link/frames";
import { Link } from "./link/link";
import { type LocalTracks, PeerPool, type RemoteTracks } from "./link/peer";
import { type Call, callList } from "./list";
import { Capture } from "./media/capture";
import { Playback } from "./media/playback";
import { declineCall, locateCall, pageSite, removeParticipant, startCall } from "./requests";

/** A call whose site has been unreachable for so long starts again at the page's site. */
const SITE_LOST_MS = 10_000;
const SITE_CHECK_MS = 1_000;
/** A user who stays alone beside a newer call for so many checks moves there: its starter cannot come here. */
const ALONE_CHECKS_MAX = 5;
/** How long the server lets a new call ring. */
const RING_MS = 45_000;
/** Participants arrive at a new host one by one, and their video is not new. */
const REJOIN_MS = 5_000;
const NO_SLOTS: Slots = { screen: null, cameras: [], limited: false };

export interface SessionState extends SendState {
  call: Call | null;
  status: Status;
  participants: Participant[];
  /** Nobody else is connected. */
  isAlone: boolean;
  slots: Slots;
  local: LocalTracks;
  remote: RemoteTracks | null;
  /** When this tab first had company. */
  answeredMs: number | null;
  maySend: boolean;
  isSoundBlocked: boolean;
  isExpanded: boolean;
  /** The error code of something that does not end the call. */
  notice: string | null;
}

/** Without `call`, the conversation's call is started. */
export interface EnterOptions {
  call?: Call | undefined;
  replaces?: string | undefined;
  isMuted?: boolean | undefined;
}

export class CallSession {
  readonly state = shared<SessionState>({
    call: null,
    status: "connecting",
    participants: [],
    isAlone: true,
    slots: NO_SLOTS,
    local: {},
    remote: null,
    answeredMs: null,
    muted: true,
    camera: false,
    screen: false,
    maySend: true,
    isSoundBlocked: false,
    isExpanded: false,
    notice: null,
  });
  readonly ringsUntilMs = Date.now() + RING_MS;
  private readonly peers = new PeerPool();
  private readonly capture = new Capture(
    () => this.sendTracks(),
    (notice) => this.update({ notice }),
  );
  readonly playback = new Playback((isSoundBlocked) => this.update({ isSoundBlocked }));
  private readonly device = crypto.getRandomValues(new Uint32Array(2)).join("-");
  private readonly siteTimer = setInterval(() => void this.checkSite(), SITE_CHECK_MS);
  private failover: Failover<Link> | null = null;
  private site = pageSite();
  private view: View = { cameras: 0, screen: false };
  private statusSinceMs = 0;
  /** The request that started the call, until the server has accepted a join. */
  private unjoinedStart: Promise<Call> | null = null;
  private rejoinsUntilMs = 0;
  private aloneChecks = 0;
  private hasJoined = false;
  private isChangingSite = false;
  private isOver = false;

  /** `onEnd` gets no problem if the user has hung up. */
  constructor(
    readonly channelId: string,
    private readonly onEnd: (problem: Problem | undefined, wasMuted: boolean) => void,
  ) {}

  /** The microphone, the offer, the socket and the request to start all proceed in parallel. */
  async enter({ call, replaces, isMuted }: EnterOptions, maySend: boolean): Promise<void> {
    this.update({ maySend });
    if (isMuted) this.capture.setMuted(true);
    if (maySend) void this.capture.start("microphone");
    try {
      const starting = call ? Promise.resolve(call) : startCall(this.channelId, replaces);
      if (!call) this.unjoinedStart = starting;
      if (call?.site == null) this.connect(starting);
      const started = await starting;
      this.update({ call: started });
      if (started.site == null) return;
      this.failover?.stop();
      await this.moveTo(started);
    } catch (cause) {
      this.finish(toApiError(cause));
    }
  }

  hangUp(): void {
    this.send({ type: "leave" });
    this.finish();
  }

  toggle(what: keyof SendState): void {
    if (!this.state.get().maySend) return;
    const isOn = this.capture.state[what];
    this.update({ notice: null });
    if (what === "muted") this.capture.setMuted(!isOn);
    else if (isOn) this.capture.stop(what);
    else void this.capture.start(what);
  }

  setMaySend(maySend: boolean): void {
    this.update({ maySend });
    if (!maySend) this.capture.stopAll();
  }

  setView(view: View): void {
    this.view = view;
    this.send({ type: "view", ...view });
  }

  muteParticipant(userId: string): void {
    this.send({ type: "mute", user_id: userId });
  }

  async removeParticipant(userId: string): Promise<void> {
    const { call } = this.state.get();
    if (call) await removeParticipant(call, this.site, userId);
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
      open: (target, events) => new Link({ target, peers: this.peers, hello, ...events }),
      join: (link) => this.join(link),
      onFrame: (frame) => this.receive(frame),
      onStatus: (status) => this.setStatus(status),
      onEnd: (problem) => this.finish(problem),
    });
  }

  private join(link: Link): void {
    link.hangsUpIfBlocked = this.unjoinedStart !== null;
    link.send({ type: "join", device: this.device, rejoin: this.hasJoined, ...this.capture.state });
    if (this.hasJoined) this.rejoinsUntilMs = performance.now() + REJOIN_MS;
    this.hasJoined = true;
    if (!link.peer) return;
    link.send({ type: "view", ...this.view });
    link.peer.sendTracks(this.capture.tracks);
    this.playback.play(link.peer.tracks.voices);
    this.update({ remote: link.peer.tracks, slots: NO_SLOTS });
  }

  private send(frame: ClientFrame): void {
    this.failover?.joined?.send(frame);
  }

  private sendTracks(): void {
    const { tracks, state } = this.capture;
    this.failover?.joined?.peer?.sendTracks(tracks);
    this.send({ type: "state", ...state });
    this.update({ ...state, local: tracks });
  }

  private receive(frame: CallFrame): void {
    if (frame.type === "participants") this.setParticipants(frame.items);
    else if (frame.type === "slots") this.update({ slots: frame });
    else if (frame.type === "muted") {
      this.capture.setMuted(true);
      this.update({ notice: "muted_by_moderator" });
    } else if (frame.type === "screen_replaced") {
      this.capture.stop("screen");
      this.update({ notice: "screen_replaced" });
    }
  }

  /** The first camera, and a screen other than the user's own, open the stage. */
  private setParticipants(participants: Participant[]): void {
    this.unjoinedStart = null;
    const before = this.state.get();
    const begins = (video: "camera" | "screen") =>
      performance.now() > this.rejoinsUntilMs &&
      participants.some((one) => one[video]) &&
      !before.participants.some((one) => one[video]);
    this.update({
      participants,
      isAlone: participants.filter(({ connected }) => connected).length < 2,
      answeredMs: before.answeredMs ?? (participants.length > 1 ? Date.now() : null),
      isExpanded: before.isExpanded || begins("camera") || (begins("screen") && !before.screen),
    });
  }

  private setStatus(status: Status): void {
    this.statusSinceMs = performance.now();
    this.update({ status });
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
        // A listener cannot start a call, but follows those who can.
        await this.moveTo(other && other.site == null ? other : await startCall(this.channelId, call.id));
      } else if (other && (BigInt(other.id) < BigInt(call.id) || this.aloneChecks > ALONE_CHECKS_MAX))
        await this.moveTo(other);
    } catch {
      // The next check tries again, until the links give up.
    }
    this.isChangingSite = false;
  }

  private async moveTo(call: Call): Promise<void> {
    const site = await locateCall(call);
    if (this.isOver) return;
    this.send({ type: "leave" });
    this.failover?.stop();
    this.site = site;
    this.aloneChecks = 0;
    this.update({ call });
    if (this.hasJoined) this.setStatus("reconnecting");
    this.connect(Promise.resolve(call));
  }

  private finish(problem?: Problem): void {
    if (this.isOver) return;
    this.isOver = true;
    clearInterval(this.siteTimer);
    this.failover?.stop();
    this.peers.close();
    // Otherwise the call would ring on without its starter.
    this.unjoinedStart
      ?.then((call) => (call.site == null ? declineCall(call, this.site) : undefined))
      .catch(() => undefined);
    this.capture.close();
    this.playback.close();
    this.onEnd(problem, this.capture.isMuted);
  }
}
