// The list of conversations: what is unread, people, channels. On small screens it is a page of its own, one list by time.
// Rows are virtual, so that thousands of channels cost no more than the ones in view.

import { ActionIcon, Menu, Tooltip, UnstyledButton } from "@mantine/core";
import { useParams } from "@tanstack/react-router";
import { useVirtualizer } from "@tanstack/react-virtual";
import { type KeyboardEvent, useEffect, useMemo, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import type { ChannelEntry } from "../api/types";
import { useAssistants } from "../assistants/load";
import { useDrafts } from "../drafts/load";
import { currentLocale } from "../i18n";
import { InboxRow } from "../inbox/InboxRow";
import { useInbox } from "../inbox/load";
import { useModeration } from "../moderation/load";
import { OwnerNotices } from "../owner/load";
import { useSidebar } from "../sidebar/load";
import { DirectoryRow } from "../staff/load";
import { useLive, useStore } from "../store/live";
import { isAdmin } from "../store/state";
import { Icon } from "../ui/icons";
import { useEarlyClick } from "../ui/later";
import { ConversationRow } from "./ConversationRow";
import { useChoices } from "./choices";
import { keyIn } from "./keys";
import { useTitles } from "./names";
import { useNav } from "./nav";
import { NoticeOffer } from "./notices/NoticeOffer";
import { OwnMenu } from "./OwnMenu";
import { useGo } from "./router";
import { isLoud, keyOf, listByTime, listRows, type Order, type Row, unreadOutside } from "./sections";
import { ThreadsRow } from "./ThreadsRow";
import { Begin } from "./Welcome";

const ROW_PX = { comfortable: 50, compact: 28 };
const OTHER_ROW_PX = { heading: 42, empty: 34, more: 34 };
/** Two lines, and room for a finger. */
const TALL_ROW_PX = 66;
const DIRECT_ROWS = 8;

export function Sidebar() {
  const { t } = useTranslation();
  const go = useGo();
  const moderation = useModeration();
  const assistants = useAssistants();
  const drafts = useDrafts();
  const { narrow } = useNav();
  // Loads it in advance.
  useInbox();
  const organisation = useLive((state) => state.settings.organisation);
  const me = useLive((state) => state.me);
  const none = useLive((state) => Object.keys(state.channels).length === 0);
  return (
    <nav className="ch-side" aria-label={t("nav.label")} data-page={narrow || undefined}>
      {narrow ? (
        <header className="ch-top">
          <h1 className="ch-org">{organisation}</h1>
          <AddMenu everything />
        </header>
      ) : (
        <div className="ch-org" title={organisation}>
          {organisation}
        </div>
      )}
      <UnstyledButton className="ch-jump" onClick={() => go.dialog("search", { q: undefined })}>
        <Icon name="search" size={16} />
        <span>{t("nav.search_hint")}</span>
        {narrow ? null : <kbd>{navigator.platform.startsWith("Mac") ? "⌘K" : "Ctrl K"}</kbd>}
      </UnstyledButton>
      {narrow ? null : <InboxRow />}
      <ThreadsRow />
      {narrow ? null : <DirectoryRow />}
      {assistants ? <assistants.SidebarRows /> : null}
      {moderation ? <moderation.NewsRow /> : null}
      {moderation ? <moderation.ApprovalsRow /> : null}
      {narrow && none ? (
        <div className="ch-welcome">
          <Begin />
        </div>
      ) : (
        <Rows narrow={narrow} />
      )}
      {drafts ? <drafts.StrandedRow /> : null}
      <OwnerNotices />
      {narrow ? null : (
        <>
          <NoticeOffer />
          {isAdmin(me) ? (
            <UnstyledButton className="ch-invite" onClick={() => go.dialog("invite")}>
              <Icon name="invite" size={17} />
              {t("nav.invite")}
            </UnstyledButton>
          ) : null}
          <OwnMenu />
        </>
      )}
    </nav>
  );
}

/** Where the list of a small screen was left: one comes back to the same place. */
let leftAt = 0;

function Rows({ narrow }: { narrow: boolean }) {
  const { t } = useTranslation();
  const titles = useTitles();
  const channels = useLive((state) => state.channels);
  const notifications = useLive((state) => state.notifications);
  const sections = useLive((state) => state.sidebar.sections);
  const sidebar = useSidebar();
  useEarlyClick("[data-menu], [data-fold]", sidebar !== null);
  const store = useStore();
  const { channelId } = useParams({ strict: false });
  useEffect(() => store.opened(channelId), [store, channelId]);
  const [allDirect, setAllDirect] = useState(false);
  const open = useOpenPlace(channelId, channelId ? channels[channelId] : undefined);
  const scroller = useRef<HTMLDivElement>(null);
  const { density, sort } = useChoices();
  const rows = useMemo(() => {
    const collator = new Intl.Collator(currentLocale(), { numeric: true, sensitivity: "base" });
    const order: Order = {
      titles,
      notifications,
      collator,
      open,
      sections,
      sort,
      directRows: allDirect ? 0 : DIRECT_ROWS,
    };
    return (narrow ? listByTime : listRows)(Object.values(channels), order);
  }, [channels, titles, notifications, open, sections, sort, allDirect, narrow]);
  const virtual = useVirtualizer({
    count: rows.length,
    getScrollElement: () => scroller.current,
    estimateSize: (index) => {
      const type = rows[index]?.type ?? "entry";
      return narrow ? TALL_ROW_PX : type === "entry" ? ROW_PX[density] : OTHER_ROW_PX[type];
    },
    getItemKey: (index) => rows[index]?.key ?? index,
    initialOffset: narrow ? leftAt : 0,
    overscan: narrow ? 4 : 12,
  });
  useEffect(() => {
    const box = scroller.current;
    const keep = () => {
      leftAt = box?.scrollTop ?? 0;
    };
    if (!narrow || !box) return;
    box.addEventListener("scroll", keep, { passive: true });
    return () => box.removeEventListener("scroll", keep);
  }, [narrow]);

  // biome-ignore lint/correctness/useExhaustiveDependencies: the rows have another height
  useEffect(() => virtual.measure(), [density]);
  const items = virtual.getVirtualItems();
  const { onKeyDown, onFocus, stop } = useArrows(rows, items, channelId, (index) => virtual.scrollToIndex(index));
  const range = virtual.range ?? { startIndex: 0, endIndex: rows.length };
  const outside = unreadOutside(rows, range.startIndex, range.endIndex);
  const toUnread = (below: boolean) => {
    const loud = rows.flatMap((row, index) => (row.type === "entry" && isLoud(row.entry) ? [index] : []));
    const next = below ? loud.find((index) => index > range.endIndex) : loud[0];
    if (next !== undefined) virtual.scrollToIndex(next, { align: below ? "end" : "center" });
  };
  return (
    <div className="ch-rows-frame">
      {/* biome-ignore lint/a11y/noStaticElementInteractions: the keys belong to the links inside */}
      <div className="ch-rows" ref={scroller} tabIndex={-1} onKeyDown={onKeyDown} onFocus={onFocus}>
        <ul style={{ height: virtual.getTotalSize() }}>
          {items.map((item) => {
            const row = rows[item.index];
            if (!row) return null;
            return (
              <li
                key={item.key}
                data-section={row.type === "heading" ? row.key : row.type === "entry" ? row.section : undefined}
                style={{ height: item.size, transform: `translateY(${item.start}px)` }}
              >
                {row.type === "heading" ? <Heading {...row} /> : null}
                {row.type === "empty" ? <span className="ch-row-empty">{t(`nav.${row.key}`)}</span> : null}
                {row.type === "more" ? (
                  <UnstyledButton
                    className="ch-row"
                    data-row={row.key}
                    tabIndex={stop === row.key ? 0 : -1}
                    onClick={() => setAllDirect(true)}
                  >
                    <span className="ch-row-icon">
                      <Icon name="more" size={16} />
                    </span>
                    <span className="ch-row-name">{t("nav.more_direct", { count: row.count })}</span>
                  </UnstyledButton>
                ) : null}
                {row.type === "entry" ? (
                  <ConversationRow
                    entry={row.entry}
                    title={titles(row.entry)}
                    active={row.entry.channel.id === channelId}
                    tall={narrow || density !== "compact"}
                    inView={item.index >= range.startIndex && item.index <= range.endIndex}
                    tabbed={stop === row.key}
                  />
                ) : null}
                {row.type === "entry" && !narrow ? DOTS : null}
              </li>
            );
          })}
        </ul>
      </div>
      {sidebar ? <sidebar.Arrange /> : null}
      {outside.above > 0 ? (
        <UnstyledButton className="ch-outside" data-above onClick={() => toUnread(false)}>
          <Icon name="up" size={14} />
          {t("nav.unread_above", { count: outside.above })}
        </UnstyledButton>
      ) : null}
      {outside.below > 0 ? (
        <UnstyledButton className="ch-outside" onClick={() => toUnread(true)}>
          <Icon name="down" size={14} />
          {t("nav.unread_below", { count: outside.below })}
        </UnstyledButton>
      ) : null}
    </div>
  );
}

/** Remembers whether the open conversation was unread when it was opened, or became so while nobody looked. */
export function useOpenPlace(id: string | undefined, entry: ChannelEntry | undefined): Order["open"] {
  const [place, setPlace] = useState<Order["open"]>(null);
  const loud = entry !== undefined && isLoud(entry);
  if ((place?.id ?? undefined) !== id) {
    const next = id === undefined ? null : { id, unread: loud };
    setPlace(next);
    return next;
  }
  if (place && !place.unread && loud && !document.hasFocus()) {
    const next = { ...place, unread: true };
    setPlace(next);
    return next;
  }
  return place;
}

/** One stop for Tab in the whole list; within it the arrow keys, Home and End go from row to row. */
function useArrows(
  rows: readonly Row[],
  items: readonly { index: number }[],
  openId: string | undefined,
  scrollTo: (index: number) => void,
) {
  const [at, setAt] = useState<string | null>(null);
  const wanted = useRef<string | null>(null);
  const isStop = (row: Row | undefined) => row?.type === "entry" || row?.type === "more";
  const shown = items.map((item) => rows[item.index]).filter(isStop);
  const stop = [at, openId].find((key) => shown.some((row) => row?.key === key)) ?? shown[0]?.key;
  // A row that was far away is there only after the list has moved.
  useEffect(() => {
    if (wanted.current === null) return;
    const row = document.querySelector<HTMLElement>(`.ch-rows [data-row="${wanted.current}"]`);
    if (!row) return;
    wanted.current = null;
    row.focus({ preventScroll: true });
  });
  const onKeyDown = (event: KeyboardEvent<HTMLElement>) => {
    const here = rows.findIndex((row) => row.key === (event.target as HTMLElement).dataset.row);
    const act = keyIn("rows", event);
    if (here < 0 || !act) return;
    const stops = rows.flatMap((row, index) => (isStop(row) ? [index] : []));
    const next = {
      down: stops.find((index) => index > here),
      up: stops.findLast((index) => index < here),
      first: stops[0],
      last: stops.at(-1),
    }[act];
    if (next === undefined) return;
    event.preventDefault();
    wanted.current = rows[next]?.key ?? null;
    setAt(wanted.current);
    scrollTo(next);
  };
  const onFocus = (event: { target: EventTarget }) => {
    const key = (event.target as HTMLElement).dataset.row;
    if (key) setAt(key);
  };
  return { onKeyDown, onFocus, stop };
}

/** Opens the menu of what it stands in. By keyboard the key for menus does. */
const DOTS = (
  <button type="button" className="ch-dots" data-menu="" tabIndex={-1} aria-hidden="true">
    <Icon name="more" size={16} />
  </button>
);

function Heading({ section: kind, held }: Extract<Row, { type: "heading" }>) {
  const { t } = useTranslation();
  const go = useGo();
  const guest = useLive((state) => state.me.role === "guest");
  return (
    <div className="ch-heading">
      <h2>
        {held ? (
          <button type="button" className="ch-name" data-fold={keyOf(held)} aria-expanded={!held.folded}>
            {kind === "own" ? held.name : t(`nav.${kind}`)}
          </button>
        ) : kind === "own" ? null : (
          t(`nav.${kind}`)
        )}
      </h2>
      {held ? DOTS : null}
      {kind === "direct" ? (
        <Tooltip label={t("nav.new_direct")}>
          <ActionIcon
            variant="subtle"
            color="gray"
            className="ch-icon"
            aria-label={t("nav.new_direct")}
            onClick={() => go.dialog("direct")}
          >
            <Icon name="plus" />
          </ActionIcon>
        </Tooltip>
      ) : null}
      {kind === "channels" && !guest ? <AddMenu /> : null}
    </div>
  );
}

/** What can be begun: channels, and on small screens, where no other place is for it, messages and invitations. */
function AddMenu({ everything = false }: { everything?: boolean }) {
  const { t } = useTranslation();
  const go = useGo();
  const me = useLive((state) => state.me);
  const guest = me.role === "guest";
  return (
    <Menu position="bottom-end" width={230}>
      <Menu.Target>
        <ActionIcon
          variant="subtle"
          color="gray"
          className="ch-icon"
          size={everything ? "xl" : "md"}
          aria-label={everything ? t("nav.add") : t("nav.add_channel")}
        >
          <Icon name="plus" size={everything ? 22 : 18} />
        </ActionIcon>
      </Menu.Target>
      <Menu.Dropdown>
        {everything ? (
          <Menu.Item leftSection={<Icon name="person" size={16} />} onClick={() => go.dialog("direct")}>
            {t("nav.new_direct")}
          </Menu.Item>
        ) : null}
        {guest ? null : (
          <>
            <Menu.Item leftSection={<Icon name="search" size={16} />} onClick={() => go.dialog("browse")}>
              {t("nav.browse")}
            </Menu.Item>
            <Menu.Item leftSection={<Icon name="plus" size={16} />} onClick={() => go.dialog("create")}>
              {t("nav.create")}
            </Menu.Item>
          </>
        )}
        {everything && isAdmin(me) ? (
          <Menu.Item leftSection={<Icon name="invite" size={16} />} onClick={() => go.dialog("invite")}>
            {t("nav.invite")}
          </Menu.Item>
        ) : null}
      </Menu.Dropdown>
    </Menu>
  );
}
