// The people who were chosen for the names in a text. They are in `beside`. Each name stands for one person.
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

/** Drops each choice of a field when its name is deleted. `initial`: those of a message that is edited. */
export function useChosen(area: RefObject<HTMLTextAreaElement | null>, place: string, initial?: ChosenMention[]): void {
  const store = useStore();
  // biome-ignore lint/correctness/useExhaustiveDependencies: `initial` counts only when the field opens
  useEffect(() => {
    if (initial && !store.get().beside[place]?.mentions) put(store, place, initial);
    const box = area.current;
    const prune = () => {
      const chosen = chosenIn(store, place);
      const left = chosen.length > 0 ? stillIn(box?.value ?? "", chosen) : chosen;
      if (left.length < chosen.length) put(store, place, left);
    };
    // After the field's own handler: rendering before it would put the old text back.
    const onInput = ({ target }: Event) => target === box && prune();
    window.addEventListener("input", onInput);
    return () => window.removeEventListener("input", onInput);
  }, [store, area, place]);
}
