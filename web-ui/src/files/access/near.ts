// Whether an element has come near the screen, as `loading="lazy"` decides it for an image with an address.
import { type RefObject, useEffect, useState } from "react";

const MARGIN = "800px";

/** A margin applies only to the observer's root, so that has to be the box that scrolls. */
function scrollerOf(element: Element): Element | null {
  let box = element.parentElement;
  while (box && !/auto|scroll/.test(getComputedStyle(box).overflowY)) box = box.parentElement;
  return box;
}

export function useIsNear(ref: RefObject<Element | null>, isNeeded: boolean): boolean {
  const [isNear, setNear] = useState(false);
  useEffect(() => {
    const element = ref.current;
    if (!isNeeded || isNear || !element) return;
    const observer = new IntersectionObserver(
      (changes) => changes.some(({ isIntersecting }) => isIntersecting) && setNear(true),
      { root: scrollerOf(element), rootMargin: MARGIN },
    );
    observer.observe(element);
    return () => observer.disconnect();
  }, [ref, isNeeded, isNear]);
  return isNear;
}
