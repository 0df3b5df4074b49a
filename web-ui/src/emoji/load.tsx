// All emoji in one place to choose from. They come when that is first opened.
import { useLayoutEffect, useRef } from "react";
import { keepKeys } from "../chat/type-ahead";
import { partOf } from "../ui/part";

const usePart = partOf(() => import("./index"));

export function EmojiPicker({ onChoose }: { onChoose: (emoji: string) => void }) {
  const [part, until] = usePart();
  const box = useRef<HTMLDivElement>(null);
  // biome-ignore lint/correctness/useExhaustiveDependencies: only when it opens
  useLayoutEffect(() => (part ? undefined : keepKeys({ layer: () => box.current })), []);
  return (
    <div ref={box} tabIndex={-1}>
      {part ? <part.EmojiPicker onChoose={onChoose} /> : until}
    </div>
  );
}
