// A finger that rests on an element.
import { type RefObject, useEffect } from "react";

/** A little shorter than Android's own long press, which would cancel the touch. */
const PRESS_MS = 380;
/** A finger that moves further is scrolling. */
const MOVE_PX_MAX = 10;
/** These keep the browser's own long press, such as selecting text or copying a link. */
const NATIVE = "a[href], pre, textarea, input, audio, video";

/** Calls `onPress`, which must be stable, after a long press on the element. */
export function useLongPress(target: RefObject<HTMLElement | null>, onPress: () => void, enabled: boolean): void {
  useEffect(() => {
    const element = target.current;
    if (!element || !enabled) return;
    let timer: ReturnType<typeof setTimeout> | undefined;
    let start: Touch | undefined;
    let pressed = false;
    const cancel = () => clearTimeout(timer);
    const isNative = (event: Event) => (event.target as Element).closest(NATIVE) !== null;
    const press = () => {
      cancel();
      pressed = true;
      onPress();
    };
    const onStart = (event: TouchEvent) => {
      cancel();
      pressed = false;
      start = event.touches[0];
      if (event.touches.length === 1 && !isNative(event)) timer = setTimeout(press, PRESS_MS);
    };
    const onMove = ({ touches: [now] }: TouchEvent) => {
      if (start && now && Math.hypot(now.clientX - start.clientX, now.clientY - start.clientY) > MOVE_PX_MAX) cancel();
    };
    const onEnd = (event: TouchEvent) => {
      cancel();
      // Lifting the finger must not click what has opened under it.
      if (pressed && event.cancelable) event.preventDefault();
    };
    const onContextMenu = (event: MouseEvent) => {
      if (isNative(event)) return;
      event.preventDefault();
      press();
    };
    element.addEventListener("touchstart", onStart, { passive: true });
    element.addEventListener("touchmove", onMove, { passive: true });
    element.addEventListener("touchend", onEnd);
    element.addEventListener("touchcancel", cancel);
    element.addEventListener("contextmenu", onContextMenu);
    return () => {
      cancel();
      element.removeEventListener("touchstart", onStart);
      element.removeEventListener("touchmove", onMove);
      element.removeEventListener("touchend", onEnd);
      element.removeEventListener("touchcancel", cancel);
      element.removeEventListener("contextmenu", onContextMenu);
    };
  }, [target, onPress, enabled]);
}
