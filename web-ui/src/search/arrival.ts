// A message that was found takes the focus once it is in view, so that it is read out and the arrow keys go on from it. Its words are
// marked.
import { type RefObject, useEffect, useState } from "react";
import type { Hit } from "./calls";
import { light } from "./light";
import { whenMarked } from "./marked";

interface Aim {
  channelId: string | undefined;
  seq: number | undefined;
  /** The number of the reply to that message, if the hit is one. */
  reply: number | undefined;
  /** What is known of the message; its words are marked. */
  hit: Hit | undefined;
  /** The button that led here keeps the focus, so that one can go on. */
  pressed: RefObject<HTMLButtonElement | null>;
}

export function useArrival({ channelId, seq, reply, hit, pressed }: Aim): void {
  const [row, setRow] = useState<HTMLElement | null>(null);
  // biome-ignore lint/correctness/useExhaustiveDependencies: the same number in another conversation is another message
  useEffect(
    () =>
      whenMarked(
        reply ?? seq,
        (found, busy) => {
          setRow(found);
          const button = pressed.current;
          pressed.current = null;
          if (!busy) (button?.isConnected && !button.disabled ? button : found).focus({ preventScroll: true });
        },
        reply ? ".th-page" : "#messages",
      ),
    [seq, reply, channelId],
  );
  useEffect(() => {
    const body = row?.querySelector(".ch-body");
    if (!body || !hit) return;
    const words = hit.highlights.map(({ start, end }) => hit.message.body.slice(start, end));
    return light(body, words);
  }, [row, hit]);
}
