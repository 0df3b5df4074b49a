// What one puts on a message is seen at once, and goes away again when the server refuses it.
import { useState } from "react";
import type { Message } from "../api/types";
import type { LiveEvent } from "../realtime/events";
import { useStore } from "../store/live";
import { type Reacted, reduceMarks } from "../store/marks";
import * as calls from "./calls";
import { isSame, used } from "./emoji";

/** The last call for each message: a second click must not overtake the first. */
const underWay = new Map<string, Promise<unknown>>();

function inTurn<T>(id: string, call: () => Promise<T>): Promise<T> {
  const turn = (underWay.get(id) ?? Promise.resolve()).then(call, call);
  underWay.set(id, turn);
  const end = () => underWay.get(id) === turn && underWay.delete(id);
  turn.then(end, end);
  return turn;
}

export interface Marking {
  react: (emoji: string) => void;
  pin: () => void;
  save: () => void;
  /** Shows the error of another action under the message, if it fails. */
  attempt: (action: Promise<unknown>) => void;
  error: unknown;
}

export function useMarking(message: Message): Marking {
  const store = useStore();
  const [error, setError] = useState<unknown>(null);
  const { id, channel_id, seq } = message;
  const tell = (event: LiveEvent) => store.apply((state) => reduceMarks(state, event));
  const failed = (undo: LiveEvent) => (cause: unknown) => {
    tell(undo);
    setError(cause);
  };
  const place = { channel_id, seq, pos: "0" };
  return {
    error,
    attempt: (action) => {
      setError(null);
      action.catch(setError);
    },
    react: (emoji) => {
      setError(null);
      const held = message.reactions?.find((one) => isSame(one.emoji, emoji));
      const [count, added] = [held?.count ?? 0, held?.mine !== true];
      const own = { ...place, event: "message.reacted", user_id: store.get().me.id, emoji } as const;
      const event: Reacted = { ...own, added, count: count + (added ? 1 : -1) };
      tell(event);
      if (added) used(emoji);
      inTurn(id, () => calls.react(message, emoji, added)).then(
        (now) => tell({ ...event, count: now.count }),
        failed({ ...event, added: !added, count }),
      );
    },
    pin: () => {
      setError(null);
      const pinned = !message.pinned;
      const event = { ...place, event: "message.pinned", user_id: store.get().me.id } as const;
      tell({ ...event, pinned });
      inTurn(id, () => calls.pin(message, pinned)).catch(failed({ ...event, pinned: !pinned }));
    },
    save: () => {
      setError(null);
      const saved = !message.saved;
      const event = { ...place, event: "message.saved" } as const;
      tell({ ...event, saved });
      inTurn(id, () => calls.save(message, saved)).catch(failed({ ...event, saved: !saved }));
    },
  };
}
