// Moves the page to another site. The whole chat is unmounted and started again, so no store, query or component keeps an old number.
import { flushSync } from "react-dom";
import { setPassingThrough } from "../api/node-return";
import { endSearch } from "../api/node-search";
import { replaceNodes } from "../api/nodes";
import { serverInfo } from "../api/server-info";
import { enterSite, leaveSite } from "../api/site";
import { setAddress } from "../chat/address";
import { keeperOf } from "../drafts/keeper";
import { shared } from "../ui/shared";
import { carry, shownStore } from "./arrival";
import { holdFocus } from "./focus";
import { setSites } from "./list";
import type { Target } from "./probe";

/** The last move, until the user has been told. */
export const lastMove = shared<{ name: string; isHome: boolean; address: string } | null>(null);

export async function moveTo(target: Target): Promise<void> {
  const store = shownStore();
  leaveSite();
  if (store) {
    carry(store);
    holdFocus(store.get().me.id);
    // The drafts also stay at the old site: removing them there would empty the fields of other tabs and devices.
    keeperOf(store).withdraw();
  }
  flushSync(() => serverInfo.put(null));
  endSearch();
  // Requests that were queued behind the aborted ones fail in this pause.
  await new Promise((resolve) => setTimeout(resolve));
  enterSite(target.site);
  replaceNodes(target.address, target.info.addresses);
  setPassingThrough(target.info.node.role !== "active");
  setSites(target.sites);
  setAddress();
  lastMove.put({ name: target.name, address: target.address, isHome: target.sites[0]?.number === target.site });
  serverInfo.put(target.info);
}
