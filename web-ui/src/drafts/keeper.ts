// Keeps what one is writing the same on all devices: one keeper for each signed-in page. It saves what was typed after a pause and when one
// leaves a conversation, and gives a field what another device has written, but never while somebody types there.
import { toApiError } from "../api/errors";
import { draftChannels, draftIn, draftPlaces, type Seen, saveDraft } from "../store/keep";
import type { LiveStore } from "../store/live";
import { agree, isSame, NONE } from "./agree";
import { type Draft, drafts, save } from "./calls";

/** Without a key for so long, somebody has stopped for a moment. */
const PAUSE_MS = 2_500;
/** A text that nobody has touched for so long is not being typed. */
const IDLE_MS = 5_000;

/** An input method is asked again after this time whether it is done. */
const AGAIN_MS = 500;

/** Until another try, when the server could not be reached. */
const RETRY_MS = 10_000;

/** The message field of a conversation, while it is on the screen. */
export interface Field {
  /** Shows another text. */
  take: (text: string) => void;
  /** Tells of a text on another device that this one does not go on from; null: there is none. */
  ask: (other: string | null) => void;
  /** An input method is at work. */
  isComposing: () => boolean;
}

export class Keeper {
  /** What the server has; null: not known yet, or it is of a version that keeps none. */
  private there: Map<string, Seen> | null = null;
  private readonly fields = new Map<string, Field>();
  private readonly typedMs = new Map<string, number>();
  private readonly timers = new Map<string, ReturnType<typeof setTimeout>>();
  private readonly saving = new Set<string>();
  private heard = new Map<string, Seen>();

  constructor(private readonly store: LiveStore) {}

  private get userId(): string {
    return this.store.get().me.id;
  }

  get isSaving(): boolean {
    return this.saving.size > 0;
  }

  /** A field is there now. Gives what is to be done when it goes. */
  open(place: string, field: Field): () => void {
    this.fields.set(place, field);
    const { channels, threads } = this.store.get();
    const channel = channels[place]?.channel.id ?? threads[place]?.root.channel_id;
    if (channel) draftChannels.set(place, channel);
    this.settle(place);
    return () => {
      this.fields.delete(place);
      this.typedMs.delete(place);
      this.settle(place);
    };
  }

  typed(place: string): void {
    this.typedMs.set(place, Date.now());
    this.settle(place);
  }

  /** Saves all that waits for a pause: the page may be about to go. */
  flush(): void {
    for (const place of [...this.timers.keys()]) this.settle(place, true);
  }

  /** Stops for good, because the page leaves its site. Copies the site's drafts into this tab. */
  withdraw(): void {
    const drafts = [...(this.there ?? [])].filter(([, { body }]) => body !== "");
    this.there = null;
    for (const [place, there] of drafts)
      if (agree(draftIn(this.userId, place), there) === "take") this.keep(place, there);
  }

  hear({ channel_id, body, saved_ms }: Draft): void {
    this.heard.set(channel_id, { body, saved_ms });
    this.learn(channel_id, { body, saved_ms });
    this.settle(channel_id);
  }

  /** An answer may come after the event of something newer. */
  private learn(place: string, seen: Seen): void {
    if (seen.saved_ms >= (this.there?.get(place)?.saved_ms ?? 0)) this.there?.set(place, seen);
  }

  /** Asks for all of them anew: at the start, and whenever something may have been missed. */
  async refresh(): Promise<void> {
    this.heard = new Map();
    const { items } = await drafts();
    if (this.store.stopped) return;
    const next = new Map(items.map(({ channel_id, body, saved_ms }) => [channel_id, { body, saved_ms }]));
    // What was heard meanwhile is newer than the answer.
    for (const [place, seen] of this.heard) next.set(place, seen);
    const before = [...(this.there?.keys() ?? [])];
    this.there = next;
    const own = draftPlaces(this.userId).filter((place) => /^\d+$/.test(place));
    for (const place of new Set([...before, ...next.keys(), ...this.fields.keys(), ...own])) this.settle(place);
  }

  /** The one on the server counts for nothing: the text here takes its place. */
  replace(place: string, text: string): void {
    saveDraft(this.userId, place, text, { seen: this.there?.get(place) });
    this.typedMs.delete(place);
    this.settle(place);
  }

  /** Does what there is to be done in a conversation, now or when its time has come. */
  private settle(place: string, now = false): void {
    clearTimeout(this.timers.get(place));
    this.timers.delete(place);
    // After its session, a request would go out in the name of the next user.
    if (!this.there || this.saving.has(place) || this.store.stopped) return;
    const there = this.there.get(place) ?? NONE;
    const here = draftIn(this.userId, place);
    const field = this.fields.get(place);
    // Nothing happens under the hands of an input method.
    if (field?.isComposing()) {
      this.later(place, AGAIN_MS);
      return;
    }
    const step = agree(here, there);
    // It was sent or discarded on another device: its quote must not go with the next message here.
    if (step === "take" && there.body === "" && here.text !== "") this.store.accompany(place, null);
    const quietMs = Date.now() - (this.typedMs.get(place) ?? 0);
    if (step === "same") {
      if (!isSame(here.seen ?? NONE, there) || here.sent) this.keep(place, there);
    } else if (step === "save") {
      const waits = field !== undefined && here.text !== "" && !now;
      if (waits && quietMs < PAUSE_MS) this.later(place, PAUSE_MS - quietMs);
      else void this.save(place, here.text, there);
    } else if (step === "take" && field && quietMs < IDLE_MS) {
      this.later(place, IDLE_MS - quietMs);
    } else if (step === "take" && field) {
      this.keep(place, there);
      field.take(there.body);
    } else if (step === "take" && (here.text || here.seen)) {
      // It comes from the server when there is a field for it.
      this.keep(place, NONE);
    }
    field?.ask(step === "ask" ? there.body : null);
    this.show(place, step === "take" ? there.body : here.text);
  }

  private later(place: string, ms: number): void {
    this.timers.set(
      place,
      setTimeout(() => this.settle(place), ms),
    );
  }

  /** Both are alike from now on. */
  private keep(place: string, there: Seen): void {
    saveDraft(this.userId, place, there.body, { seen: there });
  }

  private async save(place: string, text: string, there: Seen): Promise<void> {
    this.saving.add(place);
    const { seen } = draftIn(this.userId, place);
    saveDraft(this.userId, place, text, { seen, sent: text });
    let again = true;
    let retries = false;
    try {
      const { body, saved_ms } = await save(place, text, there.body ? there.saved_ms : 0);
      this.saved(place, { body, saved_ms });
    } catch (cause) {
      const { code, current, retryable } = toApiError(cause);
      const now = current as Seen | undefined;
      retries = retryable;
      // What is refused for another reason stays here.
      if (code !== "stale_version" || !now) again = false;
      else if (now.body || this.there?.get(place) !== there) this.learn(place, now);
      else this.there?.set(place, now);
    }
    this.saving.delete(place);
    if (again) this.settle(place);
    else if (retries) this.later(place, RETRY_MS);
  }

  /** What was typed while it was saved goes on from it. */
  private saved(place: string, seen: Seen): void {
    this.learn(place, seen);
    saveDraft(this.userId, place, draftIn(this.userId, place).text, { seen });
  }

  /** What the list of conversations says. */
  private show(place: string, body: string): void {
    const text = body.trim();
    this.store.apply((state) => {
      if ((state.drafts[place] ?? "") === text) return state;
      const { [place]: _, ...others } = state.drafts;
      return { ...state, drafts: text === "" ? others : { ...others, [place]: text } };
    });
  }
}

const keepers = new WeakMap<LiveStore, Keeper>();

export function keeperOf(store: LiveStore): Keeper {
  const held = keepers.get(store) ?? new Keeper(store);
  keepers.set(store, held);
  return held;
}

export const hear = (store: LiveStore, draft: Draft) => keeperOf(store).hear(draft);
export const refresh = (store: LiveStore) => keeperOf(store).refresh();
export const retry = (store: LiveStore) => keeperOf(store).flush();
