// The messages of a conversation. A bounded window of rows is in the DOM (see store/timeline); this file keeps the place
// of the reader steady while the window changes at either end, opens at the first unread message, and marks as read what
// was really on the screen while somebody was there. What arrives meanwhile waits below a line.

import { Button, UnstyledButton } from "@mantine/core";
import { useMediaQuery } from "@mantine/hooks";
import {
  Fragment,
  forwardRef,
  type KeyboardEvent,
  type ReactNode,
  useCallback,
  useEffect,
  useImperativeHandle,
  useLayoutEffect,
  useMemo,
  useRef,
  useState,
} from "react";
import { useTranslation } from "react-i18next";
import type { ChannelEntry } from "../api/types";
import { useAssistants } from "../assistants/load";
import { useIsAssistant } from "../assistants/overview";
import { isEmbedded } from "../embed/mode";
import { parentPage } from "../embed/parent";
import { dayName, dayNumber } from "../i18n/format";
import { useAcknowledgement, useReaderChanges } from "../readers/changes";
import { ReaderLines } from "../readers/ReaderLines";
import { useLive, useStore } from "../store/live";
import { endsByReading, isPersonal } from "../store/notifications";
import {
  directPeer,
  entryOf,
  expiredCount,
  firstUnread,
  isAmongPeople,
  isWrittenBy,
  unreadCount,
} from "../store/state";
import { firstSeq, lastSeq } from "../store/timeline";
import { ErrorNote } from "../ui/feedback";
import { Icon } from "../ui/icons";
import { useToday } from "../ui/today";
import { isWatched, useReturn } from "./attention";
import { useBehindModal } from "./behind-modal";
import { keyIn } from "./keys";
import { MessageRow } from "./MessageRow";
import { useOnScreen } from "./notices/reading";
import { OutboxRow } from "./OutboxRow";
import { BESIDE, useGo, useView } from "./router";
import { placeRows } from "./rows";
import { TimelineSkeleton } from "./Skeletons";

export interface TimelineHandle {
  toNewest: () => void;
}

interface Props {
  entry: ChannelEntry;
  title: string;
  editing: number | null;
  onEdit: (seq: number | null) => void;
  /** What stands above the first message; a thread has it, and the message in the address is none of its own. */
  start?: ReactNode;
  /** The message of a thread to show. */
  at?: number | undefined;
}

/** How near to an end of the window the next part is fetched. */
const NEAR_PX = 700;
const BOTTOM_PX = 32;
/** What stays in view above the first unread message: the line, the day, the end of the last one. */
const ABOVE_PX = 90;
/** Parts of pixels that a row may stand below the edge and still be seen. */
const EDGE_PX = 2;
/** Not the message above a thread: its number is one of the channel. */
const ROWS = ".ch-content > [data-seq]";

/** What the next layout does with the scroll position. */
type Aim = { to: "bottom" } | { to: "row"; seq: number; mark: boolean; top?: number } | { to: "stay" };
const BOTTOM: Aim = { to: "bottom" };
const STAY: Aim = { to: "stay" };

export const Timeline = forwardRef<TimelineHandle, Props>(function Timeline(
  { entry, title, editing, onEdit, start, at },
  handle,
) {
  const { t } = useTranslation();
  const store = useStore();
  const go = useGo();
  const view = useView();
  const isThread = start !== undefined;
  const m = isThread ? at : view.m;
  const id = entry.channel.id;
  const timeline = useLive((state) => state.timelines[id]);
  const allUnsent = useLive((state) => state.outbox);
  const unsent = useMemo(() => allUnsent.filter((item) => item.channel_id === id), [allUnsent, id]);
  const [failure, setFailure] = useState<unknown>(null);
  const [atBottom, setAtBottom] = useState(true);
  const [marked, setMarked] = useState<number | null>(null);
  // The message above which the line "new messages" stands. It stays while they are being read and until one answers,
  // and moves when others arrive unseen after that.
  const [line, setLine] = useState(() => firstUnread(entry));
  // Where the user left the conversation, unless something before that is unread.
  const [place] = useState(() => {
    const left = store.places.get(id);
    return left && (line === null || left.seq < line) ? left : undefined;
  });
  const isBeside = useMediaQuery(BESIDE, true, { getInitialValueInEffect: false });
  const scroller = useRef<HTMLDivElement>(null);
  const isCovered =
    useBehindModal(scroller) || Boolean(view.dialog || view.picture || (view.panel && !isThread && !isBeside));
  useOnScreen(store.get().me.id, id, atBottom && !isCovered && timeline !== undefined);
  const caughtUp = useRef(line === null);
  const [fetched, setFetched] = useState(0);
  const content = useRef<HTMLDivElement>(null);
  const aim = useRef<Aim>(
    m !== undefined
      ? { to: "row", seq: m, mark: true }
      : place
        ? { to: "row", mark: false, ...place }
        : line !== null
          ? { to: "row", seq: line, mark: false }
          : BOTTOM,
  );
  const landed = useRef(false);
  /** The user came by a link to one message, and has not asked for the newest since. */
  const jumped = useRef(m !== undefined);
  const [hasSkipped, setSkipped] = useState(false);
  const stick = useRef(m === undefined && line === null && !place);
  const anchor = useRef<{ seq: number; top: number } | null>(null);
  const shown = useRef<number | null>(null);
  /** The height to which the scroll position belongs. */
  const height = useRef(0);
  const contentHeight = useRef(0);
  const isGrowing = useRef(false);

  const open = useCallback(
    (seq: number | null, mark: boolean) => {
      setFailure(null);
      aim.current = seq === null ? BOTTOM : { to: "row", seq, mark };
      stick.current = seq === null;
      jumped.current ||= mark;
      landed.current = false;
      store.openAt(id, seq).then(
        () => {
          landed.current = true;
          setFetched((count) => count + 1);
        },
        (cause) => {
          aim.current = STAY;
          setFailure(cause);
        },
      );
    },
    [store, id],
  );

  // First opening, a new message in the address, and a timeline that was dropped by a resync.
  const missing = timeline === undefined;
  // biome-ignore lint/correctness/useExhaustiveDependencies: the address and a dropped timeline are the triggers
  useEffect(() => {
    const first = shown.current === null;
    const held = store.get().timelines[id];
    // The same message may be asked for again later.
    if (m === undefined) shown.current = 0;
    if (m !== undefined && m !== shown.current) {
      shown.current = m;
      open(m, true);
    } else if (first) {
      const seq = place?.seq ?? line;
      const there = held && (seq === null ? !held.hasAfter : firstSeq(held) <= seq && seq <= lastSeq(held));
      if (!there) open(seq, false);
    } else if (missing) {
      const now = entryOf(store.get(), id);
      open(stick.current ? (now ? firstUnread(now) : null) : (anchor.current?.seq ?? null), false);
    }
  }, [m, missing, id]);

  // A timeline that failed to load during an outage does not wait for a click.
  const isOnline = useLive((state) => state.link.status === "online");
  // biome-ignore lint/correctness/useExhaustiveDependencies: the connection's return is the trigger
  useEffect(() => {
    if (isOnline && failure && missing) open(m ?? firstUnread(entry), m !== undefined);
  }, [isOnline]);

  const hasInbox = useLive(() => store.notifications.loaded);
  const see = useCallback(() => {
    const box = scroller.current;
    const [held, now] = [store.get().timelines[id], entryOf(store.get(), id)];
    if (!box || !held || !now || aim.current.to !== "stay" || isCovered || !isWatched()) return;
    // Between what was read and what is held are messages that nobody saw. Only going to the newest passes them over.
    const hasGap = firstSeq(held) > now.member.read_seq + 1;
    const rows = [...box.querySelectorAll<HTMLElement>(ROWS)];
    const topSeq = Number(rows.find((row) => row.offsetTop + row.offsetHeight > box.scrollTop)?.dataset.seq);
    // Until the inbox has loaded, any unread message above may be meant for the user.
    if (jumped.current && !hasInbox && topSeq > now.member.read_seq + 1) return;
    const above = store.get().notifications.filter((item) => item.channel_id === id && item.seq < topSeq);
    const skips = jumped.current && (hasGap || above.some((item) => isPersonal(item) && endsByReading(item)));
    jumped.current = skips || (jumped.current && !landed.current);
    setSkipped(skips);
    if (skips || (hasGap && !stick.current)) return;
    // A row that is still loading may push itself and later rows off the screen.
    const growing = rows.find((row) => row.querySelector(".ch-growing"));
    isGrowing.current = growing !== undefined;
    const edge = Math.min(box.scrollTop + box.clientHeight, growing?.offsetTop ?? Infinity) + EDGE_PX;
    const last = rows.findLast((row) => row.offsetTop + row.offsetHeight <= edge);
    if (last) store.markRead(id, Number(last.dataset.seq));
  }, [store, id, isCovered, hasInbox]);
  useReturn(see);

  const settle = useCallback(
    (event?: { isTrusted: boolean }) => {
      const box = scroller.current;
      const held = store.get().timelines[id];
      if (!box || !held) return;
      const below = box.scrollHeight - box.scrollTop - box.clientHeight;
      // `Fold` sends an event of its own, to stay at a message that the user has expanded.
      const hasGrown = event?.isTrusted === true && box.scrollHeight !== contentHeight.current;
      // While the composer or a row grows, nobody has scrolled away: the place follows in a moment.
      const resized = stick.current && (box.clientHeight !== height.current || hasGrown);
      stick.current = (below <= BOTTOM_PX || resized) && !held.hasAfter;
      setAtBottom(stick.current);
      anchor.current = findAnchor(box);
      if (anchor.current && !stick.current) store.places.set(id, anchor.current);
      else store.places.delete(id);
      if (box.scrollTop < NEAR_PX && held.hasBefore) store.extend(id, "before").catch(() => undefined);
      if (below < NEAR_PX && held.hasAfter) store.extend(id, "after").catch(() => undefined);
      see();
    },
    [store, id, see],
  );

  // After every change of the rows: go where an opening wants to, else stay at the bottom, else keep the reader's place.
  // biome-ignore lint/correctness/useExhaustiveDependencies: exactly these change the rows
  useLayoutEffect(() => {
    const box = scroller.current;
    if (!box || !timeline) return;
    const goal = aim.current;
    if (goal.to === "row") {
      const row = rowOf(box, goal.seq);
      if (row) {
        box.scrollTop = row.offsetTop - (goal.mark ? box.clientHeight / 3 : (goal.top ?? ABOVE_PX));
        if (goal.mark) setMarked(goal.seq);
        aim.current = STAY;
      } else if (landed.current) {
        // There is no such message.
        box.scrollTop = lastSeq(timeline) < goal.seq ? box.scrollHeight : 0;
        aim.current = STAY;
      }
    } else if (goal.to === "bottom" || stick.current) {
      const now = entryOf(store.get(), id);
      // An embedded conversation is in sight while the user works in the page around it.
      const isInSight = isWatched() || (parentPage.isOpen && !document.hidden);
      const unseen = now && (isCovered || !isInSight) ? firstUnread(now) : null;
      const row = unseen === null ? null : rowOf(box, unseen);
      // While nobody is there, what arrives does not push the first of it out of view.
      box.scrollTop = row ? Math.min(box.scrollHeight, row.offsetTop - ABOVE_PX) : box.scrollHeight;
      if (!timeline.hasAfter) aim.current = STAY;
    } else if (anchor.current) {
      const row = rowOf(box, anchor.current.seq);
      // The window moved on with the newest messages and left the reader's place behind.
      if (!row) return open(anchor.current.seq, false);
      box.scrollTop = row.offsetTop - anchor.current.top;
    }
    settle();
    const now = entryOf(store.get(), id);
    const first = now ? firstUnread(now) : null;
    const newest = timeline.messages.at(-1);
    if (first !== null && caughtUp.current) setLine(first);
    // Whoever answers has read them.
    else if (line !== null && newest && newest.seq > line && isWrittenBy(newest, store.get().me.id)) setLine(null);
    caughtUp.current = first === null;
  }, [timeline, unsent, fetched, line]);

  const newCount = unreadCount(entry);
  useEffect(() => {
    if (newCount === 0) caughtUp.current = true;
  }, [newCount]);

  // The composer grows, pictures of the window change: the bottom stays the bottom.
  useEffect(() => {
    const box = scroller.current;
    const inner = content.current;
    if (!box || !inner) return;
    const observer = new ResizeObserver(() => {
      height.current = box.clientHeight;
      contentHeight.current = box.scrollHeight;
      if (stick.current) {
        box.scrollTop = box.scrollHeight;
        // What is being changed stays in view, wherever the newest is.
        box.querySelector(".ch-edit:focus-within")?.scrollIntoView({ block: "nearest" });
      }
      see();
    });
    observer.observe(box);
    observer.observe(inner);
    // A short conversation keeps its size when a row has loaded.
    const changes = new MutationObserver(() => isGrowing.current && see());
    changes.observe(inner, { childList: true, subtree: true });
    return () => {
      observer.disconnect();
      changes.disconnect();
    };
  }, [see]);

  const toNewest = useCallback(() => {
    if (m !== undefined && !isThread) go.message(undefined);
    setMarked(null);
    jumped.current = false;
    const box = scroller.current;
    const held = store.get().timelines[id];
    if (!held || held.hasAfter) open(null, false);
    else if (box) {
      stick.current = true;
      box.scrollTop = box.scrollHeight;
      see();
    }
  }, [m, isThread, go, store, id, open, see]);
  useImperativeHandle(handle, () => ({ toNewest }), [toNewest]);

  const jump = (atMs: number) => {
    store.firstAt(id, atMs).then((seq) => {
      if (seq === undefined) return;
      // In a thread the address has no place for it.
      if (isThread) open(seq, true);
      else go.message(seq);
    }, setFailure);
  };
  const today = useToday();
  const assistants = useAssistants();
  const first = timeline?.hasBefore ? firstSeq(timeline) : 0;
  const changes = useReaderChanges(isThread || !timeline ? null : entry.channel, first);
  useAcknowledgement(id, !isCovered && timeline !== undefined);
  const rows = useMemo(
    () => placeRows(timeline?.messages ?? [], line, new Set(changes.map(({ after_seq }) => after_seq + 1))),
    [timeline, line, changes],
  );
  return (
    <div className="ch-timeline">
      <div
        className="ch-scroll"
        ref={scroller}
        onScroll={settle}
        onKeyDown={moveFocus}
        // biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls must be reachable by keyboard
        tabIndex={0}
        role="log"
        aria-label={t("chat.log", { name: title })}
        aria-live={atBottom ? "polite" : "off"}
      >
        <div className="ch-content" ref={content}>
          {failure && !timeline ? (
            <div className="hf-center">
              <h2>{t("chat.load_failed")}</h2>
              <ErrorNote error={failure} onRetry={() => open(firstUnread(entry), false)} />
            </div>
          ) : !timeline ? (
            <TimelineSkeleton />
          ) : (
            <>
              {timeline.hasBefore ? (
                <div className="ch-more" aria-hidden="true">
                  <TimelineSkeleton />
                </div>
              ) : (
                (start ?? <Start entry={entry} title={title} />)
              )}
              {!timeline.hasBefore && expiredCount(entry.channel) > 0 ? (
                <p className="hf-empty">{t("retention.older_expired")}</p>
              ) : null}
              {rows.map(({ message, newDay, grouped }, at) => (
                <Fragment key={message.seq}>
                  {changes.length > 0 ? (
                    <ReaderLines changes={changes} from={rows[at - 1]?.message.seq ?? first - 1} to={message.seq - 1} />
                  ) : null}
                  {newDay ? <Day atMs={message.created_ms} today={today} onChoose={jump} /> : null}
                  {line === message.seq ? (
                    <div className="ch-new">
                      <span>{t("chat.new_messages")}</span>
                      {assistants ? <assistants.CatchUp entry={entry} firstSeq={line} /> : null}
                    </div>
                  ) : null}
                  <MessageRow
                    message={message}
                    grouped={grouped}
                    marked={marked === message.seq}
                    editing={editing === message.seq}
                    onEdit={onEdit}
                  />
                </Fragment>
              ))}
              {timeline.hasAfter ? null : (
                <ReaderLines changes={changes} from={rows.at(-1)?.message.seq ?? 0} to={Number.POSITIVE_INFINITY} />
              )}
              {assistants && !timeline.hasAfter ? <assistants.PendingAnswers streamId={id} /> : null}
              {timeline.hasAfter ? null : unsent.map((item) => <OutboxRow key={item.client_id} item={item} />)}
            </>
          )}
        </div>
      </div>
      {timeline && (!atBottom || (hasSkipped && newCount > 0)) ? (
        <Button
          className="ch-newest"
          radius="xl"
          size="sm"
          leftSection={<Icon name="down" size={16} />}
          onClick={toNewest}
        >
          {newCount > 0 ? t("chat.jump_newest_count", { count: newCount }) : t("chat.jump_newest")}
        </Button>
      ) : null}
    </div>
  );
});

function rowOf(box: HTMLElement, seq: number): HTMLElement | null {
  return box.querySelector<HTMLElement>(`${ROWS}[data-seq="${seq}"]`);
}

/** The first row whose lower edge is in view, and where it stands. */
function findAnchor(box: HTMLElement): { seq: number; top: number } | null {
  const rows = box.querySelectorAll<HTMLElement>(ROWS);
  let low = 0;
  let high = rows.length - 1;
  while (low < high) {
    const middle = (low + high) >> 1;
    const row = rows[middle];
    if (row && row.offsetTop + row.offsetHeight > box.scrollTop) high = middle;
    else low = middle + 1;
  }
  const row = rows[low];
  return row ? { seq: Number(row.dataset.seq), top: row.offsetTop - box.scrollTop } : null;
}

/** Arrow keys go from message to message; Home and End to the ends of the window. */
function moveFocus(event: KeyboardEvent<HTMLElement>): void {
  const target = event.target as HTMLElement;
  // Buttons and links of a message have no use for these keys; fields, players and menus have.
  const row = target.matches("[data-row], button, a") ? target.closest<HTMLElement>("[data-row]") : null;
  if (target !== event.currentTarget && !row) return;
  const rows = [...event.currentTarget.querySelectorAll<HTMLElement>("[data-row]")];
  const at = rows.indexOf(row ?? target);
  const act = keyIn("rows", event);
  const last = rows.length - 1;
  const next =
    act &&
    rows[
      { up: at < 0 ? last : Math.max(0, at - 1), down: at < 0 ? last : Math.min(last, at + 1), first: 0, last }[act]
    ];
  if (!next) return;
  event.preventDefault();
  next.focus();
  next.scrollIntoView({ block: "nearest" });
}

/** A day as a heading, and the way to another one: the calendar of the browser. */
function Day({ atMs, today, onChoose }: { atMs: number; today: number; onChoose: (atMs: number) => void }) {
  const { t } = useTranslation();
  const field = useRef<HTMLInputElement>(null);
  const age = today - dayNumber(atMs);
  // Older browsers cannot open the calendar from a script: they show the date field itself.
  const [fieldShown, setFieldShown] = useState(false);
  const choose = () => (field.current?.showPicker ? field.current.showPicker() : setFieldShown(!fieldShown));
  return (
    <div className="ch-day">
      <button type="button" title={t("chat.jump_day")} onClick={choose}>
        {age === 0 ? t("chat.today") : age === 1 ? t("chat.yesterday") : dayName(atMs, Date.now())}
      </button>
      <input
        ref={field}
        type="date"
        tabIndex={fieldShown ? 0 : -1}
        aria-hidden={!fieldShown}
        aria-label={t("chat.jump_day")}
        onChange={(event) => {
          const day = new Date(`${event.currentTarget.value}T00:00`).getTime();
          if (!Number.isNaN(day)) onChoose(day);
        }}
      />
    </div>
  );
}

function Start({ entry, title }: { entry: ChannelEntry; title: string }) {
  const { t } = useTranslation();
  const go = useGo();
  const direct = isAmongPeople(entry);
  const isAssistant = useIsAssistant(useLive((state) => directPeer(entry, state.me.id)));
  const hint = isAssistant ? t("automatic.start_hint") : entry.channel.last_seq === 0 ? t("chat.start_hint") : "";
  if (entry.channel.desk_id || expiredCount(entry.channel) > 0) return null;
  return (
    <div className="ch-start">
      <h2>{direct ? t("chat.start_direct", { name: title }) : t("chat.start", { name: title })}</h2>
      <p className="hf-dim">{entry.channel.topic || hint}</p>
      {direct || isEmbedded || entry.channel.archived ? null : (
        <UnstyledButton className="ch-link" onClick={() => go.panel("details")}>
          {t("details.add")}
        </UnstyledButton>
      )}
    </div>
  );
}
