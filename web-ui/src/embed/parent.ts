// Messages between a frame and its parent page. The other end is public/sdk/embed.js.

/** These messages carry no data, so any parent may receive them. */
export function tellParent(type: "loaded" | "ticket-request" | "escape" | "forgotten"): void {
  if (window.parent !== window) window.parent.postMessage({ type: `holdfast:${type}` }, "*");
}

export const parentPage: {
  /** Its origin, once the server has accepted it with a ticket. */
  origin?: string | undefined;
  /** Whether it shows the frame. */
  isOpen: boolean;
} = { isOpen: window.parent !== window };

type Report = { type: "holdfast:unread"; count: number } | { type: "holdfast:expects-reply"; value: boolean };

export function reportToParent(report: Report): void {
  if (parentPage.origin) window.parent.postMessage(report, parentPage.origin);
}

/** Returns the function that stops listening. */
export function listenToParent(
  type: "ticket" | "focus" | "panel" | "forget",
  listener: (event: MessageEvent) => void,
): () => void {
  const filter = (event: MessageEvent) => {
    if (event.source === window.parent && event.data?.type === `holdfast:${type}`) listener(event);
  };
  window.addEventListener("message", filter);
  return () => window.removeEventListener("message", filter);
}
