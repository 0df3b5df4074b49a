// The frame of the chat: the list of conversations (the first page of small screens), the banner of the event stream, the dialogs, and
// the keys that work everywhere.

import { Outlet, useRouterState } from "@tanstack/react-router";
import { useEffect } from "react";
import { useTranslation } from "react-i18next";
import { Trail } from "../search/Trail";
import { heldSites } from "../sites/load";
import { ConversationKeys } from "./ConversationKeys";
import { useChannelLinks } from "./channel-links";
import { Dialogs } from "./dialogs/Dialogs";
import { keyIn } from "./keys";
import { LinkBanner } from "./LinkBanner";
import { NavContext } from "./nav";
import { useBadges } from "./notices/badges";
import { useNotices } from "./notices/notices";
import { usePage } from "./page";
import { useGo, useView } from "./router";
import { Sidebar } from "./Sidebar";

export function Shell() {
  const { t } = useTranslation();
  const home = useRouterState({ select: (state) => state.location.pathname === "/" });
  const { q, dialog } = useView();
  const nav = usePage();
  const { narrow } = nav;
  const sites = heldSites();
  useBadges();
  useNotices();
  useChannelLinks(useGo().channel);
  useGlobalKeys();
  if (narrow && home) {
    return (
      <NavContext value={nav}>
        <ConversationKeys />
        <main className="ch-main ch-first">
          <LinkBanner />
          {sites ? <sites.SiteNotices /> : null}
          <Sidebar />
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
      <div className="ch-shell">
        {narrow ? null : <Sidebar />}
        <div className="ch-main">
          <LinkBanner />
          {sites ? <sites.SiteNotices /> : null}
          {q && !dialog ? <Trail question={q} /> : null}
          <Outlet />
        </div>
      </div>
      <Dialogs />
    </NavContext>
  );
}

function useGlobalKeys(): void {
  const go = useGo();
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      const act = event.isComposing ? undefined : keyIn("anywhere", event);
      const isOpen = document.querySelector('[role="dialog"]') !== null;
      // The browser would find only what is on the page. Pressed again, the key is the browser's. A Mac has another use for Ctrl+F.
      const other =
        isOpen || !document.querySelector('[role="log"]') || (navigator.platform.startsWith("Mac") && !event.metaKey);
      const typed = isOpen || (event.target as Element).matches?.("input, textarea, select, [contenteditable]");
      if (!act || (act === "find" && other) || (act === "keys" && typed)) return;
      event.preventDefault();
      go.dialog(act, { q: undefined });
    };
    window.addEventListener("keydown", onKey);
    return () => window.removeEventListener("keydown", onKey);
  }, [go]);
}
