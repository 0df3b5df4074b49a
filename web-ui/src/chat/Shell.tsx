// The frame of the chat: the list of conversations (the first page of small screens), the banner of the event stream, the dialogs, and
// the keys that work everywhere.

import { Outlet, useRouterState } from "@tanstack/react-router";
import { useEffect } from "react";
import { useTranslation } from "react-i18next";
import { useCompanion } from "../desktop/companion";
import { useFind } from "../search/find";
import { useSearch } from "../search/load";
import { heldSites } from "../sites/load";
import { RehearsalBanner } from "../ui/RehearsalBanner";
import { CallArea } from "../voice-calls/entries";
import { BottomBar } from "./BottomBar";
import { ConversationKeys } from "./ConversationKeys";
import { useChannelLinks } from "./channel-links";
import { Dialogs } from "./dialogs/Dialogs";
import { keyIn } from "./keys";
import { LinkBanner } from "./LinkBanner";
import { NavContext } from "./nav";
import { useBadges } from "./notices/badges";
import { useNotices } from "./notices/notices";
import { Pane } from "./Pane";
import { usePage } from "./page";
import { isInboxTab } from "./panes";
import { useGo, useView } from "./router";
import { Sidebar } from "./Sidebar";

export function Shell() {
  const { t } = useTranslation();
  const path = useRouterState({ select: (state) => state.location.pathname });
  const { q, dialog, pane } = useView();
  const nav = usePage();
  const [search] = useSearch();
  const { narrow } = nav;
  const sites = heldSites();
  useBadges();
  useNotices();
  useCompanion();
  useChannelLinks(useGo().channel);
  useGlobalKeys();
  // A conversation behind a pane is not rendered, so nothing marks it as read.
  if (narrow && (pane || path === "/")) {
    return (
      <NavContext value={nav}>
        {pane ? null : <ConversationKeys />}
        <main className="ch-main ch-first">
          <RehearsalBanner />
          <CallArea />
          <LinkBanner />
          {sites ? <sites.SiteNotices /> : null}
          {pane ? <Pane name={pane} /> : <Sidebar />}
          <BottomBar current={isInboxTab(pane) ? "inbox" : "list"} />
        </main>
        <Dialogs />
      </NavContext>
    );
  }
  return (
    <NavContext value={nav}>
      <ConversationKeys />
      <a className="ch-skip" href="#messages">
        {t("nav.skip")}
      </a>
      <div className="ch-shell" data-with-pane={pane}>
        {narrow ? null : <Sidebar />}
        {pane ? <Pane name={pane} /> : null}
        <div className="ch-main">
          <RehearsalBanner />
          <CallArea />
          <LinkBanner />
          {sites ? <sites.SiteNotices /> : null}
          {q && !dialog && search ? <search.Trail question={q} /> : null}
          <Outlet />
          {narrow && path === "/directory" ? <BottomBar current="directory" /> : null}
        </div>
      </div>
      <Dialogs />
    </NavContext>
  );
}

function useGlobalKeys(): void {
  const go = useGo();
  const find = useFind();
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      const act = event.isComposing ? undefined : keyIn("anywhere", event);
      const isOpen = document.querySelector('[role="dialog"]') !== null;
      // The browser would find only what is on the page. Pressed again, the key is the browser's. A Mac has another use for Ctrl+F.
      const other =
        isOpen ||
        document.activeElement?.closest('[data-pane="search"]') ||
        !document.querySelector('[role="log"]') ||
        (navigator.platform.startsWith("Mac") && !event.metaKey);
      const typed = isOpen || (event.target as Element).matches?.("input, textarea, select, [contenteditable]");
      if (!act || (act === "find" && other) || (act === "keys" && typed)) return;
      event.preventDefault();
      if (act === "find") find();
      else go.dialog(act, { q: undefined });
    };
    window.addEventListener("keydown", onKey);
    return () => window.removeEventListener("keydown", onKey);
  }, [go, find]);
}
