// Saves a file, or opens it in a tab. A link shows only the plain address; what the browser needs beyond it is fetched at the click.
import type { MouseEvent } from "react";
import { here, linkOrigin, own } from "../../api/nodes";
import { isSharedComputer, onSessionEnd } from "../../api/session";
import { isWebView } from "../../embed/mode";
import { saveFile } from "../../ui/files";
import { fetchFirstByte, fetchWhole } from "./fetch";
import { findMode, ticketAddress, useMode } from "./mode";

/** A larger file is streamed with a ticket, also on a shared computer. */
const BLOB_BYTES_MAX = 256 << 20;

export interface Linked {
  /** The path and query. */
  target: string;
  name?: string;
  bytes?: number;
}

/** The tabs that show a blob. They end with the session. */
let shown: { url: string; tab: Window | null }[] = [];

function revoke(isOver: (tab: Window | null) => boolean): void {
  for (const { url, tab } of shown.filter(({ tab }) => isOver(tab))) {
    URL.revokeObjectURL(url);
    tab?.close();
    shown = shown.filter((other) => other.url !== url);
  }
}
onSessionEnd(() => revoke(() => true));

/** An address that the browser can load by itself; null if the page has to fetch the file. */
async function addressOf({ target, bytes = 0 }: Linked): Promise<string | null> {
  if ((await findMode()) === "cookie") return own + target;
  // A ticket would be in the history, and a download would leave a cookie.
  return isSharedComputer() && bytes <= BLOB_BYTES_MAX ? null : ticketAddress(target);
}

function follow(href: string, attributes: Partial<HTMLAnchorElement>): void {
  Object.assign(document.createElement("a"), { href, ...attributes }).click();
}

/** `isChecked`: the caller knows that the file is there. Throws ApiError. */
export async function download(file: Linked, isChecked = false): Promise<void> {
  const address = await addressOf(file);
  if (address === null) {
    const { blob, name } = await fetchWhole(file.target);
    saveFile(file.name ?? name, blob);
    return;
  }
  // Another origin's error would replace the page.
  if (!isChecked && here() !== own) await fetchFirstByte(file.target);
  follow(address, { download: file.name ?? "" });
}

/** Call it during a click. Throws ApiError. */
export async function openInTab(file: Linked): Promise<void> {
  // Pop-up blockers allow a tab only now. A phone app expects the final address.
  const tab = isWebView ? null : window.open("", "_blank");
  try {
    let url = await addressOf(file);
    if (url === null) {
      url = URL.createObjectURL((await fetchWhole(file.target)).blob);
      revoke((other) => other?.closed === true);
      shown.push({ url, tab });
    } else if (tab) {
      tab.opener = null;
    }
    if (tab) tab.location.replace(url);
    else follow(url, { target: "_blank", rel: "noreferrer" });
  } catch (cause) {
    tab?.close();
    throw cause;
  }
}

/** The attributes of a link that saves a file or opens it in a tab. `onError` gets null at each click. */
export function useFileLink(file: Linked, action: "save" | "open", onError: (error: unknown) => void) {
  const mode = useMode();
  const onClick = (event: MouseEvent) => {
    onError(null);
    if (mode === "cookie" || event.button > 1) return;
    event.preventDefault();
    (action === "open" ? openInTab(file) : download(file)).catch(onError);
  };
  const kind = action === "open" ? { target: "_blank", rel: "noopener noreferrer" } : { download: file.name ?? "" };
  return { href: linkOrigin() + file.target, onClick, onAuxClick: onClick, ...kind };
}
