// The live store of a signed-in tab: holds the state, feeds it from the stream and from fetches, and does what the
// screens ask for. Screens read it with `useLive(selector)` and never change it themselves.

import { createContext, useContext, useRef, useSyncExternalStore } from "react";
import * as calls from "../api/calls";
import { toApiError } from "../api/errors";
import { refreshServerInfo } from "../api/server-info";
import { getToken, setToken } from "../api/session";
import { currentSite, isThisSite } from "../api/site";
import type { Me, Message, MessagePage, PollState } from "../api/types";
import { loadAssistants, notifyAssistants, resetAssistants } from "../assistants/load";
import { useIsAssistant } from "../assistants/overview";
import { heldButtons, loadButtons, rawActions } from "../buttons/load";
import { loadDrafts } from "../drafts/load";
import { loadFiles } from "../files/load";
import type { Uploads } from "../files/uploads";
import { loadForward } from "../forward/load";
import { loadLinks } from "../links/load";
import { loadMarks } from "../marks/load";
import { loadModeration } from "../moderation/load";
import { loadPeople } from "../people/load";
import { loadPlanned } from "../planned/load";
import { loadPolls } from "../polls/load";
import { eventPos } from "../realtime/events";
import { Hub } from "../realtime/hub";
import { loadSidebar } from "../sidebar/load";
import { heldSites, loadSites } from "../sites/load";
import { loadSlash } from "../slash/load";
import { loadThreads } from "../threads/load";
import { resetCalls } from "../voice-calls/list";
import { loadVoiceCalls, notifyVoiceCalls } from "../voice-calls/load";
import { callRecordOf } from "../voice-calls/message";
import { loadBeside, saveBeside } from "./beside";
import { CatchUp } from "./catch-up";
import { dropExpired, expireCopies, expireImported } from "./copies";
import { dropExpiredQuotes } from "./expired-quotes";
import { Fetcher } from "./fetcher";
import { type FirstPage, PAGE_ROWS, pageAround, takeHeadStart } from "./head-start";
import { loadOutbox } from "./keep";
import { hasMarks } from "./marks";
import { expireLabels, forgetLabels } from "./namesakes";
import { NotificationFeed } from "./notification-feed";
import { endsByReading, hasNoSender } from "./notifications";
import { People } from "./people";
import { pollOf, putPoll } from "./polls";
import * as reduce from "./reduce";
import { Sender } from "./sender";
import { fetchSnapshot, type Snapshot } from "./snapshot";
import {
  type Attached,
  type Beside,
  entryOf,
  initialState,
  isThreadUnread,
  type LiveState,
  messageIdAt,
  type OutboxItem,
  readUpTo,
  type SentBeside,
} from "./state";
import { firstSeq, lastSeq } from "./timeline";
import { UnlistedThreads } from "./unlisted-threads";
import { nameWatched, onWatched, useWatched } from "./watched";

/** Between two counts of the same channel, however many people come. */
const COUNT_PAUSE_MS = 400;
const READ_PAUSE_MS = 400;
const TYPING_PAUSE_MS = 3_000;
/** Channels expire one after another, and share a refresh within this time. */
const EXPIRY_PAUSE_MS = 1_000;
const WAITING_RETRY_MS = 15_000;

export class LiveStore {
  private state: LiveState;
  private readonly listeners = new Set<() => void>();
  private hub: Hub | null = null;
  private readonly sender: Sender;
  private readonly fetching = new Map<string, Promise<void>>();
  private readonly fetcher = new Fetcher((change) => this.apply(change));
  private readonly lists = new CatchUp(this);
  readonly people = new People(() => this.state, this.fetcher);
  /** By channel: the `memberEpoch` that its member count is of. */
  private readonly counted: Record<string, number> = {};
  /** Conversations and threads whose read mark has not reached the server. */
  private readonly unsentReads = new Set<string>();
  private readonly readTimers = new Map<string, ReturnType<typeof setTimeout>>();
  private readonly typingSentMs = new Map<string, number>();
  private ticker: ReturnType<typeof setInterval> | undefined;
  private catchUpTimer: ReturnType<typeof setTimeout> | undefined;
  private expiryTimer: ReturnType<typeof setTimeout> | undefined;
  private lastWaitingRetryMs = 0;
  private uploader: Promise<Uploads> | undefined;
  private unlistedThreads = new UnlistedThreads();
  /** Usable until the first event or resync, which it may lack. */
  private firstPage: FirstPage | undefined;
  private readonly leftUnread = new Set<string>();
  /** Has an event, named by the conversation's ID, for each `sendAndShow`. */
  readonly sent = new EventTarget();
  /** By conversation: the row at the top of the screen when the user left it, unless its end was shown. */
  readonly places = new Map<string, { seq: number; top: number }>();
  stopped = false;

  /**
   * `onReplaced`: the server's history is not the one that this store has, so a new store is needed.
   * `onExpired`: events were lost or messages have expired, so what is cached outside the store is outdated.
   */
  constructor(
    private readonly me: Me,
    private readonly onReplaced: () => void,
    private readonly onExpired: () => void,
  ) {
    this.state = { ...initialState(me.user, me.settings), beside: loadBeside(me.user.id) };
    this.sender = new Sender({
      userId: me.user.id,
      put: (item) => this.set(reduce.putOutbox(this.state, item)),
      drop: (clientId) => this.set(reduce.dropOutbox(this.state, clientId)),
      confirm: (sending) => this.confirm(sending),
      outbox: () => this.state.outbox,
      uploaded: async (item) => (await this.uploads()).uploaded(item),
      ask: (request) => this.ask(request),
      resend: async (item, origin) => (await loadSites()).resend(this, item, origin),
    });
  }

  /** Fetches the first state and joins the stream. */
  async start(): Promise<void> {
    const early = takeHeadStart(this.me);
    const { pos, history } = await this.fetchAll(early?.snapshot);
    this.firstPage = early?.firstPage;
    const carried = (await heldSites()?.restoreState(this, history)) ?? [];
    if (this.stopped) return;
    const unsent = new Map([...carried, ...loadOutbox(this.me.user.id)].map((item) => [item.client_id, item]));
    for (const item of [...unsent.values()].sort((a, b) => a.created_ms - b.created_ms)) {
      if (item.draft) this.sender.keep(item);
      else this.sender.retry(item);
    }
    this.join(pos, history);
    await heldSites()?.restoreView(this);
  }

  private join(pos: string, history: string | undefined): void {
    this.hub = new Hub({
      group: currentSite() === null ? this.me.session.id : `${this.me.session.id}@${currentSite()}`,
      token: getToken,
      startPos: pos,
      startHistory: history,
      onReplaced: this.onReplaced,
      onEvent: (event) => {
        this.firstPage = undefined;
        if (event.event === "message.created" || event.event === "message.updated")
          heldSites()?.noteMessage(this, event.message);
        if (event.event === "settings.updated") void refreshServerInfo();
        const touched = reduce.rightsTouched(this.state, event);
        if (event.event === "following.updated" && event.read_seq != null) this.needThread(event.thread_id);
        const unlisted = this.unlistedThreads.toCheck(event);
        if (unlisted && !this.state.channels[unlisted]) this.needThread(unlisted);
        this.fetcher.hear(event);
        const held = event.event === "channel.updated" ? expireImported(this.state, event.channel) : this.state;
        this.set(reduce.reduceEvent(held, event, Date.now()));
        if (event.event === "messages.expired") this.expire(event.channel_id, event.before_ms);
        if (/^(?:message\.|reply\.|replies\.|read_by$|channel\.updated$)/.test(event.event))
          this.lists.withPart(loadMarks, ({ hear }) => hear(event));
        if (/^(?:message\.updated|channel\.created|member\.removed)$/.test(event.event))
          this.lists.withPart(loadLinks, ({ heardOf }) => heardOf(this, event));
        if (event.event === "press.updated") heldButtons()?.changedPress.put(event);
        if (event.event === "draft.updated") this.lists.withPart(loadDrafts, ({ hear }) => hear(this, event.draft));
        if (event.event === "planned.updated") this.lists.withPart(loadPlanned, ({ heardOf }) => heardOf(event));
        if (event.event === "moderation.changed") this.lists.withPart(loadModeration, ({ refresh }) => refresh());
        if (event.event === "command.answered") this.lists.withPart(loadSlash, ({ heardOf }) => heardOf(event));
        if (event.event === "sidebar.updated")
          this.lists.withPart(loadSidebar, ({ hear }) => hear(this, event.sidebar));
        if (event.event === "keywords.updated") this.lists.fetchKeywords();
        if (/^(?:message\.|membership\.)/.test(event.event) && this.lists.hasMuted())
          this.lists.withPart(loadSidebar, ({ hearMentions }) => hearMentions(this, event));
        if (event.event === "status.updated" || event.event === "watched")
          this.lists.withPart(loadPeople, ({ hear }) => hear(event));
        if (event.event === "channel.created") this.needUsers(event.entry.channel.group?.user_ids ?? []);
        if (event.event === "channel.updated") this.needUsers(event.channel.group?.user_ids ?? []);
        if (event.event === "user.created" || event.event === "user.updated")
          forgetLabels(event.user, this.state.users);
        for (const id of touched)
          void this.fetcher.inBackground(`rights ${id} ${eventPos(event)}`, () => this.fetchEntry(id));
        if (event.event === "message.created") this.needUsers([event.message.sender_id]);
        notifyAssistants(event);
        this.notifications.hear(event);
        notifyVoiceCalls(event, this.state);
      },
      onStatus: (status, retryAtMs) => {
        const wasOnline = this.state.link.everOnline;
        const everOnline = wasOnline || status === "online";
        this.set({ ...this.state, link: { status, retryAtMs, everOnline } });
        if (status === "online") {
          this.retryWaiting();
          this.lists.connected(this.hub?.terms.notifiedPos);
          clearTimeout(this.catchUpTimer);
          const pauseMs = wasOnline ? this.hub?.terms.pauseMs : 0;
          if (pauseMs) this.catchUpTimer = setTimeout(() => this.catchUp(false), pauseMs);
          else this.catchUp(false);
        }
      },
      onResync: () => this.resync(),
      onSessionOver: () => setToken(null, "expired"),
    });
    this.hub.start();
    onWatched((ids) => this.hub?.watch(ids));
    document.addEventListener("visibilitychange", nameWatched);
    this.ticker = setInterval(() => this.tick(), 1_000);
  }

  stop(): void {
    if (this.stopped) return;
    this.stopped = true;
    this.sender.stop();
    clearInterval(this.ticker);
    clearTimeout(this.expiryTimer);
    clearTimeout(this.catchUpTimer);
    for (const timer of this.readTimers.values()) clearTimeout(timer);
    onWatched(undefined);
    document.removeEventListener("visibilitychange", nameWatched);
    this.hub?.stop();
    resetAssistants();
    resetCalls();
    this.notifications.stop();
    this.uploader?.then((uploads) => uploads.stop());
  }

  readonly get = (): LiveState => this.state;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  };

  readonly notifications = new NotificationFeed({
    get: this.get,
    apply: (change) => this.apply(change),
    ask: async (request) => (await this.hub?.ask(request)) ?? null,
    prepare: (items) => {
      this.needUsers(items.filter((item) => !hasNoSender(item)).map((item) => item.sender_id));
      for (const id of new Set(items.filter((item) => item.root && endsByReading(item)).map((item) => item.channel_id)))
        this.needThread(id);
    },
  });

  /** Since when the node has not answered, if the connection was given up for that. */
  get silentSinceMs(): number | undefined {
    return this.hub?.silentSinceMs;
  }

  reconnectNow(): void {
    this.hub?.retryNow();
  }

  apply(change: (state: LiveState) => LiveState): void {
    this.set(change(this.state));
  }

  // ---- messages

  /** Loads the part of a channel around `seq`, or its newest part. Throws ApiError. */
  async openAt(channelId: string, seq: number | null): Promise<void> {
    await this.fetcher.fetch(
      () => this.page(channelId, pageAround(seq)),
      (state, page) => reduce.pageFetched(state, channelId, page, "replace"),
    );
  }

  /** Extends the window; calls for the same side and channel share one fetch. Errors end silently: scrolling retries. */
  extend(channelId: string, side: "before" | "after"): Promise<void> {
    const key = `${channelId} ${side}`;
    const running = this.fetching.get(key);
    if (running) return running;
    const started = this.fetchSide(channelId, side).finally(() => this.fetching.delete(key));
    this.fetching.set(key, started);
    return started;
  }

  private async fetchSide(channelId: string, side: "before" | "after"): Promise<void> {
    const timeline = this.state.timelines[channelId];
    if (!timeline) return;
    const at = side === "before" ? { before: firstSeq(timeline) } : { after: lastSeq(timeline) };
    await this.fetcher.fetch(
      () => this.page(channelId, at),
      (state, page) => {
        // The window may have been replaced meanwhile; a page that no longer touches it would tear a hole.
        const now = state.timelines[channelId];
        if (!now || (side === "before" ? firstSeq(now) !== at.before : lastSeq(now) < (at.after ?? 0))) return state;
        return reduce.pageFetched(state, channelId, page, side);
      },
    );
  }

  /** A part of a channel, once all that shows it is there: a row must not grow while somebody reads below it. */
  private async page(channelId: string, at: calls.PageAt): Promise<MessagePage> {
    const { firstPage: early } = this;
    this.firstPage = undefined;
    const isSame = early?.channelId === channelId && JSON.stringify(early.at) === JSON.stringify(at);
    const page = await (isSame ? early.page : calls.messages(channelId, at, PAGE_ROWS));
    this.needUsers(page.items.map((message) => message.sender_id));
    for (const message of page.items) heldSites()?.noteMessage(this, message);
    if (page.items.some((message) => message.files)) await loadFiles().catch(() => undefined);
    if (page.items.some((message) => message.transcript || message.added)) await loadForward().catch(() => undefined);
    if (page.items.some((message) => message.automatic)) await loadAssistants();
    if (page.items.some(rawActions)) await loadButtons().catch(() => undefined);
    if (page.items.some(callRecordOf)) await loadVoiceCalls().catch(() => undefined);
    if (page.items.some(pollOf)) await loadPolls().catch(() => undefined);
    if (page.items.some((message) => message.thread)) await loadThreads().catch(() => undefined);
    if (page.items.some(({ body }) => body.includes("/c/")))
      await loadLinks()
        .then(({ bring }) => bring(this, page.items))
        .catch(() => undefined);
    if (page.items.some(hasMarks)) await loadMarks().catch(() => undefined);
    return page;
  }

  /** Sends a text with what was attached to it. */
  send(channelId: string, body: string, attached: Attached): void {
    this.typingSentMs.delete(channelId);
    this.sender.send(channelId, body, attached, heldSites()?.originOf(this, channelId, attached.quote));
  }

  /** Sends from an open conversation, whose timeline then goes to the new message. */
  sendAndShow(channelId: string, body: string, attached: Attached): void {
    this.send(channelId, body, attached);
    this.sent.dispatchEvent(new Event(channelId));
  }

  /** What waits in a message box beside its text. */
  attached(channelId: string): Attached {
    const { quote, quote_site, receipt, also, mentions } = this.state.beside[channelId] ?? {};
    const beside = {
      ...(quote && isThisSite(quote_site) ? { quote_seq: quote.seq, quote_id: quote.id } : {}),
      ...(receipt ? { receipt } : {}),
      ...(mentions ? { mentions } : {}),
      ...(also ? { also_to_channel: also } : {}),
    };
    return { files: this.state.trays[channelId] ?? [], beside, quote };
  }

  /** Forgets that, once its message has taken it. Files that are not in the outbox by now are given up. */
  clearAttached(channelId: string): void {
    this.set({ ...this.state, trays: { ...this.state.trays, [channelId]: [] } });
    this.accompany(channelId, null);
  }

  /** Takes the quote and the options for a message that is sent apart from the draft, which keeps its mentions. */
  takeBeside(channelId: string): Attached["beside"] {
    const { mentions: _, ...beside } = this.attached(channelId).beside;
    this.accompany(channelId, { quote: undefined, receipt: false, also: false });
    return beside;
  }

  /** Says what goes with the next message in a conversation; null: nothing. */
  accompany(channelId: string, change: Beside | null): void {
    const { beside, me } = this.state;
    const next: Beside = change ? { ...beside[channelId], ...change } : {};
    if (change?.quote) next.quote_site = change.quote_site ?? currentSite();
    saveBeside(me.id, channelId, next);
    this.set({ ...this.state, beside: { ...beside, [channelId]: next } });
  }

  /** Answers a message with a text that was not written in its conversation. */
  sendQuoting(quote: Message, body: string, beside: SentBeside = {}): void {
    this.send(quote.channel_id, body, {
      files: [],
      beside: { ...beside, quote_seq: quote.seq, quote_id: quote.id },
      quote,
    });
  }

  /** The number of the first message at or after a time. Throws ApiError. */
  async firstAt(channelId: string, atMs: number): Promise<number | undefined> {
    return (await calls.messages(channelId, { around_ms: atMs }, 1)).items[0]?.seq;
  }

  /** What uploads files; it comes with all else about them. */
  uploads(): Promise<Uploads> {
    this.uploader ??= loadFiles().then(({ Uploads }) => new Uploads(this));
    this.uploader.catch(() => {
      this.uploader = undefined;
    });
    return this.uploader;
  }

  retry(item: OutboxItem): void {
    this.sender.retry(item);
  }

  /** Lets the messages behind this one's upload go first. */
  letPass(item: OutboxItem): void {
    this.sender.letPass(item);
  }

  /** Waits until a conversation's outbox is sent. Throws ApiError if it has to wait for the server. */
  flush(channelId: string): Promise<void> {
    return this.sender.flush(channelId);
  }

  keepFailed(item: OutboxItem): void {
    this.sender.keep(item);
  }

  discard(item: OutboxItem): void {
    this.sender.remove(item);
  }

  async edit(message: Message, body: string, { mentions }: Beside = {}): Promise<void> {
    this.changed(await this.orDone(calls.editMessage(message, body, mentions), (now) => now.body === body));
  }

  async remove(message: Message): Promise<void> {
    this.changed(await this.orDone(calls.deleteMessage(message), (now) => now.deleted_ms != null));
  }

  /** A change whose answer was lost is repeated and then refused as stale: when it is there already, it was done. */
  private async orDone(change: Promise<Message>, done: (now: Message) => boolean): Promise<Message> {
    try {
      return await change;
    } catch (cause) {
      const now = toApiError(cause).current as Message | null | undefined;
      if (now && done(now)) return now;
      throw cause;
    }
  }

  private changed(message: Message): void {
    this.messageKnown(message);
    heldSites()?.noteChange(this, message);
  }

  /** Takes over the answer to a send, unless a resync may have passed over a change of that message. */
  private async confirm(sending: Promise<Message>): Promise<void> {
    const { generation } = this.fetcher;
    const message = await sending;
    if (generation === this.fetcher.generation) this.messageKnown(message);
    else heldSites()?.noteMessage(this, message);
  }

  /** Takes over a message from an answer. */
  messageKnown(message: Message): void {
    heldSites()?.noteMessage(this, message);
    const event = { event: message.version > 1 || message.deleted_ms != null ? "message.updated" : "message.created" };
    this.set(
      reduce.reduceEvent(
        this.state,
        { event: event.event as "message.created" | "message.updated", pos: "0", message },
        Date.now(),
      ),
    );
    if (message.sender_id === this.state.me.id) this.set(reduce.dropOutbox(this.state, message.client_id));
  }

  /** Remembers that everything up to `seq` was seen and tells the server after a short pause. */
  markRead(channelId: string, seq: number): void {
    const entry = entryOf(this.state, channelId);
    if (!entry || this.leftUnread.has(channelId)) return;
    const { read_seq: read } = entry.member;
    if (seq === read && readUpTo(entry) < read)
      this.lists.withPart(loadSidebar, (part) => part.forgetUnread(this, channelId));
    if (read >= seq) return;
    this.set(reduce.readTo(this.state, channelId, seq));
    // One call per pause, with the newest mark then: a busy channel must not put it off for ever.
    if (this.readTimers.has(channelId)) return;
    this.readTimers.set(
      channelId,
      setTimeout(() => this.sendRead(channelId), READ_PAUSE_MS),
    );
  }

  /** Tells the server the read mark now. */
  async sendRead(channelId: string): Promise<void> {
    clearTimeout(this.readTimers.get(channelId));
    this.readTimers.delete(channelId);
    this.unsentReads.delete(channelId);
    const seq = entryOf(this.state, channelId)?.member.read_seq;
    if (!seq) return;
    // The socket's history was checked when it connected. A request may reach another node.
    const id = messageIdAt(this.state, channelId, seq);
    await this.tell({ op: "read", channel_id: channelId, seq }, () =>
      calls
        .markRead(channelId, seq, id)
        .catch((cause) => toApiError(cause).retryable && this.unsentReads.add(channelId)),
    );
  }

  /** Nothing counts as read in this conversation, until another one is opened. */
  leaveUnread(channelId: string): void {
    this.leftUnread.add(channelId);
  }

  resumeReading(channelId: string): void {
    this.leftUnread.delete(channelId);
  }

  opened(channelId: string | undefined): void {
    for (const id of this.leftUnread) if (id !== channelId) this.leftUnread.delete(id);
  }

  typing(channelId: string): void {
    const now = Date.now();
    if (now - (this.typingSentMs.get(channelId) ?? 0) < TYPING_PAUSE_MS || this.state.link.status !== "online") return;
    this.typingSentMs.set(channelId, now);
    void this.tell({ op: "typing", channel_id: channelId }, () => calls.typing(channelId));
  }

  /** Makes sure that these people are known. `useNames` does that for the names that it gives. */
  needUsers(ids: readonly string[]): void {
    this.people.need(ids);
  }

  /** Fetches the last line of a conversation. */
  needNewest(channelId: string): void {
    const request = async () => (await calls.messages(channelId, {}, 1)).items;
    void this.fetcher.inBackground(`newest ${channelId}`, () => this.fetcher.fetch(request, reduce.messagesSeen));
  }

  /** Fetches a thread, unless it is known as followed. */
  private needThread(id: string): void {
    if (this.state.threads[id]?.read_seq != null) return;
    void this.fetcher.inBackground(`thread ${id}`, () => this.fetchThread(() => calls.thread(id)));
  }

  /** Takes over the state of a poll that a request gives. Throws ApiError. */
  fetchPoll(message: Message, request: () => Promise<PollState>): Promise<PollState> {
    return this.fetcher.fetch(request, (state, poll) => putPoll(state, message, poll));
  }

  /** Takes over the thread that a request gives. Throws ApiError. */
  fetchThread(request: () => Promise<calls.ThreadEntry>): Promise<calls.ThreadEntry> {
    return this.fetcher.fetch(request, reduce.putThread);
  }

  /** The same for a page of threads. */
  fetchThreads<Page extends { items: calls.ThreadEntry[] }>(request: () => Promise<Page>): Promise<Page> {
    return this.fetcher.fetch(request, (state, page) => page.items.reduce(reduce.putThread, state));
  }

  /**
   * Fetches how many members a channel has: events name who came or went, not how many are there. One fetch at a time, so
   * that no older answer comes last; who comes meanwhile is counted by the next.
   */
  needCount(channelId: string): void {
    void this.fetcher.inBackground(`count ${channelId}`, async () => {
      while (!this.stopped && (this.counted[channelId] ?? 0) < (this.state.memberEpoch[channelId] ?? 0)) {
        const epoch = this.state.memberEpoch[channelId] ?? 0;
        await this.fetchEntry(channelId);
        this.counted[channelId] = epoch;
        await new Promise((resolve) => setTimeout(resolve, COUNT_PAUSE_MS));
      }
    });
  }

  // ---- inside

  private async ask(request: Record<string, unknown>): Promise<boolean> {
    return (await this.hub?.ask(request)) != null;
  }

  /** Makes a request whose failure needs no handling: over the socket, or else over HTTP. */
  private tell(request: Record<string, unknown>, overHttp: () => Promise<unknown>): Promise<unknown> {
    return this.ask(request)
      .then((isDone) => isDone || this.stopped || overHttp())
      .catch(() => undefined);
  }

  private async fetchAll(early?: Promise<Snapshot>): Promise<{ pos: string; history?: string }> {
    this.firstPage = undefined;
    const { list, people, followed } = await this.fetcher.fetch(() => early ?? fetchSnapshot(), reduce.putSnapshot);
    this.unlistedThreads = new UnlistedThreads(followed.length, list.items);
    const listed = new Set([this.me.user.id, ...people.map(({ id }) => id)]);
    this.people.refresh(Object.keys(this.state.users).filter((id) => !listed.has(id)));
    this.needUsers(
      list.items.flatMap(({ channel }) => [...channel.direct_user_ids, ...(channel.group?.user_ids ?? [])]),
    );
    this.checkQuotes();
    return list;
  }

  private checkQuotes(): void {
    void this.fetcher.inBackground(`quotes ${this.fetcher.generation}`, () => dropExpiredQuotes(this));
  }

  /** Not part of the reducer, which is applied again to fetched pages and would drop them. */
  private expire(channelId: string, beforeMs: number): void {
    this.fetcher.expire();
    this.set(dropExpired(this.state, channelId, beforeMs));
    this.expiryTimer ??= setTimeout(async () => {
      this.expiryTimer = undefined;
      // The event does not say which replies have expired.
      const { threads, channels } = this.state;
      const isDoubtful = Object.values(threads).some(
        (thread) =>
          isThreadUnread(thread) && thread.root.seq < (channels[thread.root.channel_id]?.channel.first_seq ?? 0),
      );
      if (isDoubtful) await this.fetcher.inBackground("snapshot", () => this.fetchAll());
      if (this.stopped) return;
      this.checkQuotes();
      this.onExpired();
      void this.notifications.catchUp();
      this.lists.withPart(loadLinks, ({ refresh }) => refresh(this));
    }, EXPIRY_PAUSE_MS);
  }

  private async resync(): Promise<string> {
    while (!this.stopped) {
      try {
        const { pos } = await this.fetchAll();
        void refreshServerInfo();
        this.fetcher.expire();
        this.set(expireCopies(this.state));
        void this.fetcher.inBackground("me", () =>
          this.fetcher.fetch(calls.me, (state, { user, settings }) => reduce.putUsers({ ...state, settings }, [user])),
        );
        expireLabels();
        this.onExpired();
        this.catchUp(true);
        return pos;
      } catch (cause) {
        if (!toApiError(cause).retryable) throw cause;
        await new Promise((resolve) => setTimeout(resolve, 2_000));
      }
    }
    return "0";
  }

  private fetchEntry(channelId: string): Promise<unknown> {
    return this.fetcher.fetch(
      () => calls.channel(channelId),
      (state, { member, ...entry }) =>
        member && state.channels[channelId] ? reduce.putEntry(state, { ...entry, member }) : state,
    );
  }

  private catchUp(hasLostEvents: boolean): void {
    this.lists.run({ isSelective: this.hub?.terms.selective === true, hasLostEvents });
  }

  private retryWaiting(): void {
    this.lastWaitingRetryMs = Date.now();
    for (const id of [...this.unsentReads]) void this.sendRead(id);
    this.sender.retryWaiting();
    this.fetcher.retry();
  }

  private tick(): void {
    const now = Date.now();
    this.set(reduce.expireTyping(this.state, now));
    if (this.state.link.status !== "online" || now - this.lastWaitingRetryMs <= WAITING_RETRY_MS) return;
    this.retryWaiting();
    this.lists.repair();
  }

  private set(next: LiveState): void {
    if (next === this.state) return;
    const { outbox } = this.state;
    this.state = next;
    if (outbox !== next.outbox) this.sender.follow(outbox);
    for (const listener of this.listeners) listener();
  }
}

export const LiveContext = createContext<LiveStore | null>(null);

export function useStore(): LiveStore {
  const store = useContext(LiveContext);
  if (!store) throw new Error("the live store is only there for signed-in screens");
  return store;
}

/** Reads a part of the live state; renders again only when that part changes (by `Object.is`, or `same`). */
export function useLive<T>(select: (state: LiveState) => T, same: (a: T, b: T) => boolean = Object.is): T {
  const store = useStore();
  const held = useRef<{ value: T } | null>(null);
  const read = () => {
    const value = select(store.get());
    if (held.current && same(held.current.value, value)) return held.current.value;
    held.current = { value };
    return value;
  };
  return useSyncExternalStore(store.subscribe, read);
}

/** Whether a person is online; false for nobody. An assistant has no connection, but always answers. */
export function useOnline(id: string | null): boolean {
  useWatched(id);
  const isAssistant = useIsAssistant(id);
  return useLive((state) => id !== null && state.online.has(id)) || isAssistant;
}
