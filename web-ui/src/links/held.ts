// The messages that others have links to, as the server gave them: asked for together, and anew when one of them may have changed.

import { useEffect } from "react";
import { clearOnSiteChange } from "../api/site";
import type { Message } from "../api/types";
import type { LiveEvent } from "../realtime/events";
import type { LiveStore } from "../store/live";
import { shared } from "../ui/shared";
import { type Found, linked, numbered } from "./calls";
import { placesIn } from "./places";

/** As many as one request may ask for. */
const AT_ONCE = 50;
const HELD_MAX = 2_000;

/** null: there is none that one may read. */
const held = shared<ReadonlyMap<string, Found | null>>(new Map());
const wanted = new Set<string>();
let asking: Promise<void> | undefined;

clearOnSiteChange(() => {
  wanted.clear();
  held.put(new Map());
});

/** Asks for them with all that others want in the same moment. */
function ask(store: LiveStore, places: readonly string[]): Promise<void> {
  for (const place of places) wanted.add(place);
  if (wanted.size === 0) return Promise.resolve();
  asking ??= Promise.resolve()
    .then(() => fetchWanted(store))
    .finally(() => {
      asking = undefined;
    });
  return asking;
}

async function fetchWanted(store: LiveStore): Promise<void> {
  // Others may want more meanwhile. What was not answered is asked for again with the next.
  while (wanted.size > 0) {
    const places = [...wanted].slice(0, AT_ONCE);
    const local = await Promise.all(places.map(numbered));
    const asked = [...new Set(local.filter((place) => place !== null))];
    const items = asked.length > 0 ? (await linked(asked)).items : [];
    const next = new Map(held.get());
    for (const [index, place] of places.entries()) {
      wanted.delete(place);
      next.set(place, items.find(({ at }) => at === local[index]) ?? null);
    }
    for (const place of next.keys()) if (next.size > HELD_MAX) next.delete(place);
    store.needUsers(items.map(({ message }) => message.sender_id));
    held.put(next);
  }
}

/** Makes sure that all which a page of messages has links to is there before the page is. */
export const bring = (store: LiveStore, messages: readonly Message[]): Promise<void> =>
  ask(
    store,
    messages.flatMap(({ body }) => placesIn(body)).filter((place) => !held.get().has(place)),
  );

/** Asks anew for what an event may have changed: a text, or where one may read. */
export function heardOf(store: LiveStore, event: LiveEvent): void {
  const touched = (key: string): boolean => {
    const place = held.get().get(key)?.at ?? key.replace("id:", "");
    const [channel = "", seq, reply] = place.split("-");
    if (event.event === "channel.created") return event.entry.channel.id === channel;
    if (event.event === "member.removed") return event.channel_id === channel;
    if (event.event !== "message.updated") return false;
    const { root, channel_id, seq: changed } = event.message;
    return root
      ? `${root.channel_id}-${root.seq}-${changed}` === place
      : channel_id === channel && String(changed) === seq && !reply;
  };
  ask(store, [...held.get().keys()].filter(touched)).catch(() => undefined);
}

/** Asks again for those that were not answered. */
export const retry = (store: LiveStore): Promise<void> => ask(store, []);

/** Asks anew for all of them: something may have been missed. */
export const refresh = (store: LiveStore): Promise<void> => ask(store, [...held.get().keys()]);

/** What a text has links to, as far as one may read it. */
export function useLinked(store: LiveStore, body: string): readonly Found[] {
  const found = held.use();
  const places = placesIn(body);
  // biome-ignore lint/correctness/useExhaustiveDependencies: the text says what is looked for
  useEffect(() => {
    const missing = places.filter((place) => !found.has(place));
    if (missing.length > 0) ask(store, missing).catch(() => undefined);
  }, [store, body]);
  return places.flatMap((place) => found.get(place) ?? []);
}
