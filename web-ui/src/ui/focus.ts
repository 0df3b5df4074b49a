// When what has the focus goes away, browsers give it to nobody: Tab leaves an open dialog, and screen readers fall silent.
// Whoever works by keyboard goes on at what opened the dialog, menu or panel that has gone, else at what stood around the element.

/** What is opened from somewhere else. */
const LAYER = '[role="dialog"], [role="menu"], aside';
/** What takes the focus in place of something in it. */
const AROUND = `${LAYER}, article, section, nav, main`;

/** The element and what could stand in for it, from the inside out: once it has gone, it no longer knows. */
function standIns(element: HTMLElement): HTMLElement[] {
  const around = element.parentElement?.closest<HTMLElement>(AROUND);
  return around ? [element, ...standIns(around)] : [element];
}

function give(element: HTMLElement): void {
  if (element.tabIndex < 0 && !element.hasAttribute("tabindex")) {
    element.tabIndex = -1;
    element.addEventListener("blur", () => element.removeAttribute("tabindex"), { once: true });
  }
  element.focus({ preventScroll: true });
}

/** Looks after the focus of the whole page. Gives what ends that. */
export function keepFocus(): () => void {
  /** Where it was last in each layer, the latest first. */
  let trail: { layer: Element; places: HTMLElement[] }[] = [];
  // After a tap the focus in a field would bring up the keyboard of a phone.
  let byKeys = false;
  // On its way to the next element, or out of the page, nobody has it either.
  let tabbing = false;
  let wasDisabled = false;

  const note = ({ target }: FocusEvent) => {
    if (!(target instanceof HTMLElement) || target.matches("[data-type-ahead]")) return;
    const layer = target.closest(LAYER) ?? document.body;
    const others = trail.filter((one) => one.layer !== layer && one.layer.isConnected);
    trail = [{ layer, places: standIns(target) }, ...others];
    tabbing = false;
    wasDisabled = false;
  };
  const onKey = ({ key }: KeyboardEvent) => {
    byKeys = true;
    tabbing = key === "Tab";
  };
  const mend = () => {
    const last = trail[0]?.places[0];
    if (!byKeys || tabbing || !last) return;
    if (last.isConnected) {
      // A button that is disabled while it works gets the focus back afterwards.
      const disabled = last.matches(":disabled");
      wasDisabled ||= disabled;
      if (disabled || !wasDisabled) return;
      wasDisabled = false;
    }
    if (document.activeElement !== document.body) return;
    const modal = [...document.querySelectorAll<HTMLElement>('[aria-modal="true"]')].at(-1);
    const near = trail
      .flatMap(({ places }) => places)
      .find((place) => (modal ?? document).contains(place) && !place.matches(":disabled"));
    const next = near ?? modal ?? document.querySelector("main");
    if (next) give(next);
  };

  const ended = new AbortController();
  const options = { capture: true, signal: ended.signal };
  window.addEventListener("focusin", note, options);
  window.addEventListener("keydown", onKey, options);
  window.addEventListener("pointerdown", () => (byKeys = false), options);
  const observer = new MutationObserver(mend);
  observer.observe(document.body, { subtree: true, childList: true, attributeFilter: ["disabled"] });
  return () => {
    ended.abort();
    observer.disconnect();
  };
}
