// The messages that are selected for forwarding. A page has one selection: in a channel, or in a thread with its root.
import { useSyncExternalStore } from "react";
import type { Message } from "../api/types";
import { type Place, samePlace } from "../store/place";
import { SELECTED_MAX } from "./limits";

/** A channel, or a thread and the message that it replies to. */
export interface Scope {
  streamId: string;
  root?: Place | null | undefined;
}

export interface Selection extends Scope {
  /** In the order of the conversation. */
  messages: readonly Message[];
  /** The message that was chosen last: a range begins there. */
  anchor: Place;
}

const isRoot = ({ root }: Scope, place: Place) => root != null && samePlace(root, place);
/** A thread's root comes before its first reply. */
const position = (scope: Scope, place: Place) => (isRoot(scope, place) ? 0 : place.seq);

export const isSelectable = (scope: Scope, message: Message): boolean =>
  (message.channel_id === scope.streamId || isRoot(scope, message)) && message.deleted_ms == null && !message.added;

export const isSelected = ({ messages }: Selection, place: Place): boolean =>
  messages.some((one) => samePlace(one, place));

/** Selects or deselects a message. Given the loaded messages as `range`, selects all from the anchor to it instead. */
export function toggled(selection: Selection, message: Message, range?: readonly Message[]): Selection {
  if (!range && isSelected(selection, message)) {
    return { ...selection, anchor: message, messages: selection.messages.filter((one) => !samePlace(one, message)) };
  }
  const at = (place: Place) => position(selection, place);
  const ends = [at(selection.anchor), at(message)];
  const between = (range ?? []).filter((one) => at(one) >= Math.min(...ends) && at(one) <= Math.max(...ends));
  const added = [...between.filter((one) => !samePlace(one, message)), message].filter(
    (one) => isSelectable(selection, one) && !isSelected(selection, one),
  );
  const messages = [...selection.messages, ...added].slice(0, SELECTED_MAX).sort((a, b) => at(a) - at(b));
  return { ...selection, anchor: message, messages };
}

/** Takes over an edit of a selected message, and drops a deleted one. */
export function refreshed(selection: Selection, message: Message): Selection {
  if (!selection.messages.some((one) => samePlace(one, message) && one.version < message.version)) return selection;
  const messages = selection.messages.map((one) => (samePlace(one, message) ? message : one));
  return { ...selection, messages: messages.filter((one) => one.deleted_ms == null) };
}

let current: Selection | null = null;
let openThread: Scope | null = null;
const listeners = new Set<() => void>();

function set(next: Selection | null): void {
  if (next === current) return;
  current = next;
  for (const listener of listeners) listener();
}

/** Starts selecting messages, with this one selected. The root of the open thread starts the selection in that thread. */
export function startSelection(message: Message): void {
  const own = { streamId: message.channel_id, root: message.root };
  set({ ...(openThread && isRoot(openThread, message) ? openThread : own), messages: [message], anchor: message });
}

export const changeSelection = (change: (selection: Selection) => Selection): void => set(current && change(current));

export const endSelection = (): void => set(null);

/** Registers a channel or thread that is on the page. Gives the function for when it leaves, which ends its selection. */
export function showScope(scope: Scope): () => void {
  if (scope.root) openThread = scope;
  return () => {
    if (openThread === scope) openThread = null;
    if (current?.streamId === scope.streamId) endSelection();
  };
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export function useSelection<T>(select: (selection: Selection | null) => T): T {
  return useSyncExternalStore(subscribe, () => select(current));
}
