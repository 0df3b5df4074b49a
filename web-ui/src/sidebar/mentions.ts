// Mentions in muted conversations. They notify nobody, so they are taken from the list of all mentions.
import { http, unwrap } from "../api/client";
import type { ChannelEntry, Message } from "../api/types";
import type { LiveEvent } from "../realtime/events";
import type { LiveStore } from "../store/live";
import { withEntry } from "../store/reduce";
import { unreadCount } from "../store/state";

const PAGE_ROWS = 100;
const PAGES_MAX = 3;

/** The stores with a request under way, and whether its answer is outdated. */
const outdated = new WeakMap<LiveStore, boolean>();

const isMuted = (entry: ChannelEntry | undefined) => entry?.member.notify === "muted";

/** By name, department or group. Whoever mutes a channel does not want to hear of `@all`. */
const isMentioned = ({ mentions, departments, deleted_ms }: Message, meId: string) =>
  deleted_ms == null && (mentions?.some(({ user_id }) => user_id === meId) || departments?.some(({ mine }) => mine));

/** The latest mentions, until each of these conversations has one that was read. */
async function fetchMentions(entries: readonly ChannelEntry[]): Promise<Message[]> {
  const found: Message[] = [];
  const isComplete = ({ channel, member }: ChannelEntry) =>
    found.some(({ channel_id, seq }) => channel_id === channel.id && seq <= member.read_seq + 1);
  let cursor: string | null | undefined;
  for (let pages = 0; pages < PAGES_MAX && !entries.every(isComplete); pages += 1) {
    const query = { limit: PAGE_ROWS, ...(cursor ? { cursor } : {}) };
    const page = await unwrap(http.GET("/api/v1/mentions", { params: { query } }));
    found.push(...page.items);
    cursor = page.next_cursor;
    if (!cursor) break;
  }
  return found;
}

/** After a failure the badges stay as they are until the next mention or connection. Throws ApiError. */
export async function refreshMentions(store: LiveStore): Promise<void> {
  const isRunning = outdated.has(store);
  outdated.set(store, isRunning);
  if (isRunning) return;
  const { channels, me } = store.get();
  const entries = Object.values(channels).filter((entry) => isMuted(entry) && unreadCount(entry) > 0);
  const fetching = fetchMentions(entries);
  const found = (await fetching.catch(() => undefined))?.filter((one) => isMentioned(one, me.id));
  if (found) {
    store.apply((held) =>
      entries.reduce((state, { channel: { id } }) => {
        const mentioned_seqs = found.filter(({ channel_id }) => channel_id === id).map(({ seq }) => seq);
        return withEntry(state, id, (entry) => ({ ...entry, mentioned_seqs }));
      }, held),
    );
  }
  const isOutdated = outdated.get(store);
  outdated.delete(store);
  if (isOutdated && !store.stopped) await refreshMentions(store);
  else await fetching;
}

export async function hearMentions(store: LiveStore, event: LiveEvent): Promise<void> {
  const { channels, me } = store.get();
  if (event.event === "membership.updated" && isMuted(channels[event.channel_id])) await refreshMentions(store);
  if (event.event !== "message.created" && event.event !== "message.updated") return;
  const { message } = event;
  const entry = channels[message.channel_id];
  // An event does not say whether the user is in a mentioned department. An edit may have removed a mention.
  const matters = isMentioned(message, me.id) || message.departments || entry?.mentioned_seqs?.includes(message.seq);
  if (isMuted(entry) && (matters || (event.event === "message.updated" && outdated.has(store))))
    await refreshMentions(store);
}
