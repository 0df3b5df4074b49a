// Replaces the chat's shell in an embedded page: no sidebar, global dialogs, shortcuts or notifications.
import { Outlet } from "@tanstack/react-router";
import { useEffect } from "react";
import { isTyping } from "../chat/keys";
import { LinkBanner } from "../chat/LinkBanner";
import { NavContext } from "../chat/nav";
import { usePage } from "../chat/page";
import { usePeople } from "../people/load";
import { heldSites } from "../sites/load";
import { useEarlyClick } from "../ui/later";
import { RehearsalBanner } from "../ui/RehearsalBanner";
import { CallArea } from "../voice-calls/entries";
import { mayTakeFocus } from "./focus";
import { listenToParent, tellParent } from "./parent";
import { useUnreadReport } from "./unread";

/** While one of these is shown, Escape belongs to it. */
const LAYERS = '[role="dialog"], [role="menu"], [role="listbox"], aside, .ch-edit, .mk-quoting';

export function EmbedShell() {
  const nav = usePage();
  const people = usePeople();
  useEarlyClick("[data-person]", people !== null);
  const sites = heldSites();
  useUnreadReport();
  useEffect(() => listenToParent("focus", focusComposer), []);
  useEffect(() => {
    window.addEventListener("keydown", forwardEscape, true);
    return () => window.removeEventListener("keydown", forwardEscape, true);
  }, []);
  return (
    <NavContext value={nav}>
      <div className="ch-shell">
        <div className="ch-main">
          <RehearsalBanner />
          <CallArea />
          <LinkBanner />
          {sites ? <sites.SiteNotices /> : null}
          <Outlet />
        </div>
      </div>
      {people ? <people.Cards /> : null}
    </NavContext>
  );
}

/** The last one is that of an open thread. */
function focusComposer(): void {
  if (mayTakeFocus()) [...document.querySelectorAll<HTMLElement>(".ch-composer textarea")].at(-1)?.focus();
}

/** The parent page gets no key events from the frame, but closes its floating panel on Escape. */
function forwardEscape(event: KeyboardEvent): void {
  if (event.key === "Escape" && !isTyping(event, true) && !document.querySelector(LAYERS)) tellParent("escape");
}
