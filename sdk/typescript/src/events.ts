// Delivers events in order and once, and saves the cursor after they are handled.
import { CatchUp } from "./catch-up.js";
import type { Connection } from "./connection.js";
import { Cursor, fingerprintOf } from "./cursor.js";
import { isOtherSite } from "./nodes.js";
import { afterEvent, comparePos } from "./position.js";
import { socketEvents } from "./socket.js";
import type { ChatEvent, Conversation } from "./types.js";

const POLL_SECONDS = 25;
/** After a shorter connection a long poll follows, which keeps reconnects from looping. */
const SOCKET_STABLE_MS = 1_000;
const UNSAVED_MAX = 64;

interface EventPage {
  events: ChatEvent[];
  pos: string;
  history: string;
  resumed: boolean;
  replaced?: boolean;
}

/** The server replays the user's present channels, including the time before the user was added. */
function dropBeforeJoining(events: ChatEvent[], userId: string): ChatEvent[] {
  const joinedMs = new Map<unknown, number>();
  const kept = [...events].reverse().filter(({ event, message, entry, channel_id, user_id }) => {
    if (event === "channel.created") {
      const { channel, member } = entry as Conversation;
      if (member) joinedMs.set(channel.id, member.joined_ms);
    }
    if (event === "member.removed" && user_id === userId) joinedMs.delete(channel_id);
    if (event !== "message.created" || !message) return true;
    return message.created_ms > (joinedMs.get((message.root ?? message).channel_id) ?? -1);
  });
  return kept.reverse();
}

export class Events {
  /** Resolves when the client is closed and the cursor is saved. */
  ended: Promise<void> | undefined;
  private readonly cursor: Cursor;
  /** The last poll succeeded. Only a poll has a whole replay, which `dropBeforeJoining` needs. */
  private isCurrent = false;
  private unsaved = 0;

  /** `dispatch` returns whether a message handler ran. */
  constructor(
    private readonly connection: Connection,
    private readonly userId: string,
    private readonly dispatch: (event: ChatEvent) => Promise<boolean>,
  ) {
    this.cursor = Cursor.load(connection.store);
  }

  /** Returns once no later event can be missed. */
  async start(): Promise<this> {
    if (this.cursor.floorMs === null) await this.poll(0);
    this.ended = this.follow().catch((error) => this.connection.onError(error));
    return this;
  }

  private async follow(): Promise<void> {
    const { connection } = this;
    while (!connection.failure) {
      try {
        if (connection.transport.usesSocket && !this.isCurrent) await this.poll(0);
        const streamed = connection.transport.usesSocket && (await this.stream());
        await this.poll(streamed ? 0 : POLL_SECONDS);
      } catch (error) {
        this.isCurrent = false;
        await connection.recover(error);
      }
    }
    if (this.unsaved > 0) this.save();
  }

  /** Returns whether the socket worked. */
  private async stream(): Promise<boolean> {
    const { cursor, connection } = this;
    const token = await connection.token();
    connection.checkOpen();
    if (cursor.pos === null || cursor.site !== connection.nodes.site) return false;
    const startMs = Date.now();
    let worked = false;
    for await (const item of socketEvents(connection.nodes, token, cursor.pos, cursor.history)) {
      worked = true;
      if (typeof item !== "string") await this.receive(item);
      else if (comparePos(item, cursor.pos) > 0) this.advance(item);
      if (this.unsaved > 0) this.save();
    }
    return worked && Date.now() - startMs > SOCKET_STABLE_MS;
  }

  private async poll(wait: number): Promise<void> {
    const { cursor, connection } = this;
    if (isOtherSite(cursor.site, connection.nodes.site)) cursor.leaveSite();
    cursor.site = connection.nodes.site;
    const page = await connection.json<EventPage>("GET", "/events", {
      query: { pos: cursor.pos, history: cursor.history, wait },
      pace: wait > 0 ? "poll" : "quick",
    });
    if (page.replaced) cursor.dropNumbers();
    if (page.replaced && this.connection.nodes.site !== null) {
      // A site that was set back has lost what was at risk, and its safe position no longer shows that.
      this.connection.safe = undefined;
      this.connection.nodes.onSiteChange(Date.now());
    }
    if (!page.resumed) await this.catchUp();
    // Before the events, whose positions are saved with it.
    cursor.history = page.history;
    for (const event of dropBeforeJoining(page.events, this.userId)) await this.receive(event);
    if (page.pos !== cursor.pos) this.advance(page.pos);
    this.isCurrent = true;
  }

  private async catchUp(): Promise<void> {
    const history = new CatchUp(this.connection, this.cursor);
    if (this.cursor.floorMs === null) return history.skipHistory();
    await this.dispatch({ event: "resync", reason: this.cursor.resyncReason() });
    for await (const message of history.missed()) this.count(await this.deliver({ event: "message.created", message }));
  }

  private async receive(event: ChatEvent): Promise<void> {
    const { cursor, connection } = this;
    const { pos } = event;
    if (event.event === "history") {
      cursor.history = String(event.history);
      return;
    }
    if (!pos) return void (await this.dispatch(event));
    const fingerprint = fingerprintOf(event);
    if (fingerprint !== null && cursor.seen.includes(fingerprint)) return;
    if (cursor.site === connection.nodes.site) connection.nodes.after = afterEvent(connection.nodes.after, pos);
    if (event.event === "settings.updated") connection.refreshSites();
    const handled = await this.deliver(event);
    cursor.moveTo(pos);
    if (fingerprint !== null) cursor.seen.push(fingerprint);
    this.count(handled);
  }

  private async deliver(event: ChatEvent): Promise<boolean> {
    if (event.event !== "message.created" || !event.message) return this.dispatch(event);
    const handled = !this.cursor.has(event.message) && (await this.dispatch(event));
    this.cursor.note(event.message, event.pos !== undefined);
    return handled;
  }

  private count(handled: boolean): void {
    this.unsaved += 1;
    if (handled || this.unsaved >= UNSAVED_MAX) this.save();
  }

  private advance(pos: string): void {
    this.cursor.moveTo(pos);
    this.save();
  }

  private save(): void {
    this.unsaved = 0;
    this.connection.store.save("cursor", this.cursor);
  }
}
