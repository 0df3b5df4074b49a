// Keeps current what a page holds beside its snapshot. A resume replays the events of most of it, so a failover costs one request.
import * as calls from "../api/calls";
import { toApiError } from "../api/errors";
import { candidates, here } from "../api/nodes";
import { hasAssistants, refreshAssistants } from "../assistants/load";
import { loadDrafts } from "../drafts/load";
import { isEmbedded } from "../embed/mode";
import { loadLinks } from "../links/load";
import { loadMarks } from "../marks/load";
import { loadModeration } from "../moderation/load";
import { loadPeople } from "../people/load";
import { loadPlanned } from "../planned/load";
import { loadSidebar } from "../sidebar/load";
import { callList, refreshCalls } from "../voice-calls/list";
import type { LiveStore } from "./live";

export class CatchUp {
  /** Nothing has been fetched yet, or an update has failed since. */
  private isStale = true;
  /** The node in use and all nodes, at the last connection. */
  private last = { node: "", nodes: "" };

  /** For each connection since the last run, up to where the one before has delivered the notifications. */
  private gaps: (string | undefined)[] = [];

  constructor(private readonly store: LiveStore) {}

  /** Lets a part that is loaded later update what it holds. */
  withPart<Part>(load: () => Promise<Part>, update: (part: Part) => unknown): void {
    load()
      .then(update)
      .catch((cause) => {
        this.isStale ||= toApiError(cause).retryable;
      });
  }

  hasMuted(): boolean {
    return !isEmbedded && Object.values(this.store.get().channels).some(({ member }) => member.notify === "muted");
  }

  fetchKeywords(): void {
    if (!isEmbedded) this.withPart(loadMarks, ({ refreshKeywords }) => refreshKeywords(this.store));
  }

  /** Notes a new connection. Its run may be put off until after the next one. */
  connected(notifiedPos: string | undefined): void {
    this.gaps.push(notifiedPos);
  }

  /** After each connection, and after events were lost. `isSelective`: the node answers a watch. */
  run({ isSelective, hasLostEvents }: { isSelective: boolean; hasLostEvents: boolean }): void {
    const now = { node: here(), nodes: String(candidates().sort()) };
    const isComplete = !hasLostEvents && !this.isStale;
    // Back at the same node, a restart may have changed settings that have no event.
    const hasOnlyMoved = isComplete && now.node !== this.last.node && now.nodes === this.last.nodes;
    this.last = now;
    const [notifiedPos] = this.gaps.splice(0);
    const listed = this.store.notifications.catchUp(hasLostEvents ? undefined : notifiedPos);
    if (!hasOnlyMoved || hasAssistants()) void refreshAssistants();
    if (!hasOnlyMoved) void refreshCalls();
    // Only the list says whether a call rings. The replay has named the calls by now.
    else void listed.then(() => (!this.store.stopped && callList.get()?.items.length ? refreshCalls() : undefined));
    if (isComplete) this.retry();
    else this.fetchLists();
    // Guests get no events about people, and a node of an older version does not answer a watch.
    if (this.store.get().me.role === "guest" || !isSelective) this.fetchPeople();
  }

  /** Fetches the lists again if an update has failed since the last run, unless the next run is due anyway. */
  repair(): void {
    if (this.isStale && this.gaps.length === 0) this.fetchLists();
  }

  /** Repeats what has failed during the outage. Usually that is nothing. */
  private retry(): void {
    this.withPart(loadDrafts, ({ retry }) => retry(this.store));
    this.withPart(loadLinks, ({ retry }) => retry(this.store));
  }

  private fetchLists(): void {
    this.isStale = false;
    this.fetchKeywords();
    if (this.hasMuted()) this.withPart(loadSidebar, ({ refreshMentions }) => refreshMentions(this.store));
    this.withPart(loadPlanned, ({ refresh }) => refresh());
    this.withPart(loadModeration, ({ refresh }) => refresh());
    this.withPart(loadDrafts, ({ refresh }) => refresh(this.store));
    this.withPart(loadLinks, ({ refresh }) => refresh(this.store));
  }

  private fetchPeople(): void {
    this.withPart(loadPeople, ({ refresh }) => refresh());
    calls.presence().then(
      ({ online }) => this.store.apply((state) => ({ ...state, online: new Set(online) })),
      () => undefined,
    );
  }
}
