// The page's address, read and replaced without the router.
import { currentSite } from "../api/site";
import { embedHistory } from "../embed/history";
import { withoutNumbers, withSite } from "./site-search";

export const address = () => embedHistory?.location ?? window.location;

/** Replaces the message numbers in the address bar. */
export function setAddress(path = address().pathname, numbers: Record<string, unknown> = {}): void {
  const kept = withoutNumbers(Object.fromEntries(new URLSearchParams(address().search)));
  const query = new URLSearchParams(
    withSite({ ...kept, ...numbers }, currentSite()) as Record<string, string>,
  ).toString();
  const url = query ? `${path}?${query}` : path;
  if (embedHistory) embedHistory.replace(url, embedHistory.location.state);
  else window.history.replaceState(window.history.state, "", url);
}
