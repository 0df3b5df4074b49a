// The people who were chosen for the names in a text. They are in `beside`, and in localStorage so that a reload keeps them. Each name
// stands for one person.
import { type RefObject, useEffect } from "react";
import type { User } from "../api/types";
import { type LiveStore, useStore } from "../store/live";
import { beginsWithName, behindSigns } from "../store/mention";
import type { ChosenMention } from "../store/state";

/** The choices whose names a text has. */
export function stillIn(text: string, chosen: readonly ChosenMention[]): ChosenMention[] {
  const rests = behindSigns(text);
  return chosen.filter(({ name }) => rests.some((rest) => beginsWithName(rest, name)));
}

/** What to write for a person: the display name, or the username if the name already stands for somebody else. */
export function nameFor(user: User, chosen: readonly ChosenMention[]): string {
  const isTaken = chosen.some(({ name, user_id }) => name === user.display_name && user_id !== user.id);
  return isTaken ? user.username : user.display_name || user.username;
}

export const chosenIn = (store: LiveStore, place: string): ChosenMention[] => store.get().beside[place]?.mentions ?? [];

function put(store: LiveStore, place: string, mentions: ChosenMention[]): void {
  store.accompany(place, { mentions: mentions.length > 0 ? mentions : undefined });
}

export function choose(store: LiveStore, place: string, choice: ChosenMention): void {
  put(store, place, [...chosenIn(store, place).filter(({ name }) => name !== choice.name), choice]);
}

function load(key: string): ChosenMention[] | null {
  try {
    const found: unknown = JSON.parse(localStorage.getItem(key) ?? "null");
    return Array.isArray(found) ? found : null;
  } catch {
    return null;
  }
}

function save(key: string, chosen: ChosenMention[] | undefined): void {
  try {
    if (chosen) localStorage.setItem(key, JSON.stringify(chosen));
    else localStorage.removeItem(key);
  } catch {
    // Without storage the choices last as long as the page.
  }
}

/** Keeps the choices of a field across reloads, and drops each when its name is deleted. `initial`: those of a message that is edited. */
export function useChosen(area: RefObject<HTMLTextAreaElement | null>, place: string, initial?: ChosenMention[]): void {
  const store = useStore();
  // biome-ignore lint/correctness/useExhaustiveDependencies: `initial` counts only when the field opens
  useEffect(() => {
    const key = `holdfast.mentions.${store.get().me.id}.${place}`;
    const current = () => store.get().beside[place]?.mentions;
    const restored = current() ? null : (load(key) ?? initial);
    if (restored) put(store, place, restored);
    let saved = current();
    const stop = store.subscribe(() => {
      if (current() === saved) return;
      saved = current();
      save(key, saved);
    });
    const box = area.current;
    const prune = () => {
      const chosen = chosenIn(store, place);
      const left = chosen.length > 0 ? stillIn(box?.value ?? "", chosen) : chosen;
      if (left.length < chosen.length) put(store, place, left);
    };
    // After the field's own handler: rendering before it would put the old text back.
    const onInput = ({ target }: Event) => target === box && prune();
    window.addEventListener("input", onInput);
    return () => {
      stop();
      window.removeEventListener("input", onInput);
    };
  }, [store, area, place]);
}
