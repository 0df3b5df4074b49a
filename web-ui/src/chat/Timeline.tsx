// The messages of a conversation. A bounded window of rows is in the DOM (see store/timeline); this file keeps the place
// of the reader steady while the window changes at either end, opens at the first unread message, and marks as read what
// was really on the screen while somebody was there. What arrives meanwhile waits below a line.

import { Button, UnstyledButton } from "@mantine/core";
import { useRouter, useRouterState } from "@tanstack/react-router";
import {
  Fragment,
  type KeyboardEvent,
  type ReactNode,
  useCallback,
  useEffect,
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
  mutedMentions,
  unreadCount,
  unreadForUser,
} from "../store/state";
import { firstSeq, lastSeq } from "../store/timeline";
import { ErrorNote } from "../ui/feedback";
import { Icon } from "../ui/icons";
import { useToday } from "../ui/today";
import { useHeld, useLayoutQuery } from "../unsaved/held";
import { isWatched, useReturn } from "./attention";
import { useBehindModal } from "./behind-modal";
import { Day, dayAtTop } from "./Day";
import { keyIn } from "./keys";
import { MessageRow } from "./MessageRow";
import { useOnScreen } from "./notices/reading";
import { OutboxRow } from "./OutboxRow";
import { BESIDE, useGo, useView } from "./router";
import { placeRows } from "./rows";
import { TimelineSkeleton } from "./Skeletons";
import { GROWING, pixelsBelow, ROWS, type RowPosition, rowOf, Viewport } from "./viewport";
import { useVisits, visitOf } from "./visits";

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
/** What stays in view above the first unread message: the line, the day, the end of the last one. */
const ABOVE_PX = 90;
/** Parts of pixels that a row may stand below the edge and still be seen. */
const EDGE_PX = 2;

/** What the next layout does with the scroll position. */
type Aim = { to: "bottom" } | { to: "row"; seq: number; mark: boolean; top?: number } | { to: "stay" };
const BOTTOM: Aim = { to: "bottom" };
const STAY: Aim = { to: "stay" };

/** Where reading goes on: where the user left, unless something before that is unread. */
function resumeAt(left: RowPosition | null | undefined, unread: number | null): Aim {
  if (left && (unread === null || left.seq < unread)) return { to: "row", mark: false, ...left };
  return unread === null ? BOTTOM : { to: "row", seq: unread, mark: false };
}

export function Timeline({ entry, title, editing, onEdit, start, at }: Props) {
  const { t } = useTranslation();
  const store = useStore();
  const go = useGo();
  const view = useView();
  const isThread = start !== undefined;
  const m = isThread ? at : view.m;
  const id = entry.channel.id;
  const current = useLive((state) => state.timelines[id]);
  // The dialogs of a message end with its row.
  const timeline = useHeld(current, !current);
  const allUnsent = useLive((state) => state.outbox);
  const unsent = useMemo(() => allUnsent.filter((item) => item.channel_id === id), [allUnsent, id]);
  const [failure, setFailure] = useState<unknown>(null);
  const [atBottom, setAtBottom] = useState(true);
  const [marked, setMarked] = useState<number | null>(null);
  // The message above which the line "new messages" stands. It stays while they are being read and until one answers,
  // and moves when others arrive unseen after that.
  const [line, setLine] = useState(() => firstUnread(entry));
  const [day, setDay] = useState<number | null>(null);
  const [viewport] = useState(() => new Viewport());
  useVisits(id, viewport);
  const isBeside = useLayoutQuery(BESIDE);
  const scroller = useRef<HTMLDivElement>(null);
  const isCovered =
    useBehindModal(scroller) || Boolean(view.dialog || view.picture || (view.panel && !isThread && !isBeside));
  useOnScreen(store.get().me.id, id, atBottom && !isCovered && timeline !== undefined);
  const caughtUp = useRef(line === null);
  const [fetched, setFetched] = useState(0);
  const content = useRef<HTMLDivElement>(null);
  /** null until the first opening. */
  const aim = useRef<Aim | null>(null);
  const landed = useRef(false);
  /** The user came by a link to one message or by sending or editing one, and has not asked for the newest since. */
  const jumped = useRef(false);
  /** The messages for the user that were above the screen. An edit removes a notification until it is sent again. */
  const [passed] = useState(() => new Set<number>());
  const editBox = useRef<Element | null>(null);
  const [hasSkipped, setSkipped] = useState(false);
  /** Whether something was loading at the last look. */
  const wasGrowing = useRef(false);

  const open = useCallback(
    (goal: Aim) => {
      setFailure(null);
      aim.current = goal;
      jumped.current ||= goal.to === "row" && goal.mark;
      const held = store.get().timelines[id];
      const seq = goal.to === "row" ? goal.seq : null;
      landed.current =
        held !== undefined && (seq === null ? !held.hasAfter : firstSeq(held) <= seq && seq <= lastSeq(held));
      if (landed.current) return setFetched((count) => count + 1);
      store.openAt(id, seq).then(
        () => {
          landed.current ||= aim.current === goal;
          setFetched((count) => count + 1);
        },
        (cause) => {
          if (aim.current !== goal) return;
          aim.current = STAY;
          setFailure(cause);
        },
      );
    },
    [store, id],
  );
  const unreadNow = () => firstUnread(entryOf(store.get(), id) ?? entry);

  // The first opening, another message in the address or the same one again, and Back and Forward.
  const { history } = useRouter();
  const jumpKey = isThread ? "replyJump" : "jump";
  const lastJump = useRouterState({ select: (state) => state.resolvedLocation?.state[jumpKey] });
  const followed = useRef("");
  // biome-ignore lint/correctness/useExhaustiveDependencies: the address is the trigger
  useLayoutEffect(() => {
    const target = `${m} ${history.location.state[jumpKey]}`;
    if (target === followed.current) return;
    followed.current = target;
    const visit = visitOf(history, id);
    if (visit !== undefined) {
      jumped.current = m !== undefined && visit !== null;
      setMarked(m ?? null);
      open(resumeAt(visit, jumped.current ? null : unreadNow()));
    } else if (m !== undefined) open({ to: "row", seq: m, mark: true });
    else if (!aim.current) open(resumeAt(store.places.get(id), line));
  }, [m, lastJump]);

  // A timeline that was dropped by a resync.
  const missing = current === undefined;
  // biome-ignore lint/correctness/useExhaustiveDependencies: that is the trigger
  useEffect(() => {
    if (!missing || !viewport.anchor) return;
    const kept = viewport.isAtEnd ? resumeAt(null, unreadNow()) : resumeAt(viewport.anchor, null);
    open(aim.current && aim.current.to !== "stay" ? aim.current : kept);
  }, [missing]);

  const retry = () => open(m === undefined ? resumeAt(null, unreadNow()) : { to: "row", seq: m, mark: true });
  // A timeline that failed to load during an outage does not wait for a click.
  const isOnline = useLive((state) => state.link.status === "online");
  // biome-ignore lint/correctness/useExhaustiveDependencies: the connection's return is the trigger
  useEffect(() => {
    if (isOnline && failure && missing) retry();
  }, [isOnline]);

  const hasInbox = useLive(() => store.notifications.loaded);
  const see = useCallback(() => {
    const box = scroller.current;
    const [held, now] = [store.get().timelines[id], entryOf(store.get(), id)];
    if (!box || !held || !now || aim.current?.to !== "stay" || isCovered || !isWatched()) return;
    // Between what was read and what is held are messages that nobody saw. Only going to the newest passes them over.
    const hasGap = firstSeq(held) > now.member.read_seq + 1;
    const rows = [...box.querySelectorAll<HTMLElement>(ROWS)];
    const topSeq = Number(rows.find((row) => row.offsetTop + row.offsetHeight > box.scrollTop)?.dataset.seq);
    // An edit box scrolls itself into view when it opens and while the user types.
    const edit = box.querySelector(".ch-edit");
    jumped.current ||= edit !== null && (edit !== editBox.current || edit.matches(":focus-within"));
    editBox.current = edit;
    // Until the inbox has loaded, any unread message above may be meant for the user.
    if (jumped.current && !hasInbox && topSeq > now.member.read_seq + 1) return;
    const above = store.get().notifications.filter((item) => item.channel_id === id && item.seq < topSeq);
    for (const item of above) if (isPersonal(item) && endsByReading(item)) passed.add(item.seq);
    const isForUser = [...passed].some((seq) => seq > now.member.read_seq && seq < topSeq);
    const skips = jumped.current && (hasGap || isForUser || mutedMentions(now).some((seq) => seq < topSeq));
    jumped.current = skips || (jumped.current && !landed.current);
    setSkipped(skips);
    if (skips || (hasGap && !viewport.isAtEnd)) return;
    // A row that is still loading may push itself and later rows off the screen.
    const growing = box.querySelector(GROWING)?.closest<HTMLElement>(".ch-content > *");
    const edge = Math.min(box.scrollTop + box.clientHeight, growing?.offsetTop ?? Infinity) + EDGE_PX;
    const last = rows.findLast((row) => row.offsetTop + row.offsetHeight <= edge);
    if (last) store.markRead(id, Number(last.dataset.seq));
  }, [store, id, viewport, isCovered, hasInbox, passed]);
  useReturn(see);

  const settle = useCallback(() => {
    const box = scroller.current;
    const held = store.get().timelines[id];
    if (!box || !held) return;
    // When a keyboard opens or the composer grows, the end of what has been read stays in view.
    if (viewport.isAtEnd && viewport.hasResized(box) && caughtUp.current && !wasGrowing.current) viewport.pinned = null;
    viewport.hold(box, held);
    wasGrowing.current = box.querySelector(GROWING) !== null;
    setAtBottom(viewport.isAtEnd);
    setDay(viewport.isAtEnd ? null : dayAtTop(box));
    if (viewport.anchor && !viewport.isAtEnd) store.places.set(id, viewport.anchor);
    else store.places.delete(id);
    if (box.scrollTop < NEAR_PX && held.hasBefore) store.extend(id, "before").catch(() => undefined);
    if (pixelsBelow(box) < NEAR_PX && held.hasAfter) store.extend(id, "after").catch(() => undefined);
    see();
  }, [store, id, viewport, see]);

  /** Follows what arrives at the end, but not so far that the first of it leaves the screen unseen. */
  const follow = (box: HTMLElement) => {
    // An embedded conversation is in sight while the user works in the page around it.
    const isInSight = !isCovered && (isWatched() || (parentPage.isOpen && !document.hidden));
    const seq = unreadNow();
    const row = seq === null ? null : rowOf(box, seq);
    const isUnseen = row && (!isInSight || (row.offsetTop >= box.scrollTop && box.querySelector(GROWING)));
    viewport.moveTo(box, isUnseen && seq !== null ? { seq, top: ABOVE_PX } : null);
  };

  // After every change of the rows: go where an opening wants to, else follow the end, else keep the reader's place.
  const newestShown = useRef("");
  // biome-ignore lint/correctness/useExhaustiveDependencies: exactly these change the rows
  useLayoutEffect(() => {
    const box = scroller.current;
    const goal = aim.current;
    if (!box || !timeline || !goal) return;
    const { anchor } = viewport;
    const end = `${lastSeq(timeline)} ${unsent.length}`;
    if (goal.to === "row") {
      const isThere = rowOf(box, goal.seq) !== null;
      if (isThere && goal.mark) setMarked(goal.seq);
      if (isThere || landed.current) {
        const top = goal.mark ? box.clientHeight / 3 : (goal.top ?? ABOVE_PX);
        // If there is no such message: the nearer end.
        const seq = isThere ? goal.seq : firstSeq(timeline);
        viewport.moveTo(box, lastSeq(timeline) < goal.seq ? null : { seq, top });
        aim.current = STAY;
      }
    } else if (goal.to === "bottom") {
      viewport.moveTo(box, null);
      if (!timeline.hasAfter) aim.current = STAY;
    } else if (anchor && anchor.seq > lastSeq(timeline) && timeline.hasAfter) {
      // The answer to an earlier jump came late.
      return open(resumeAt(anchor, null));
    } else if (viewport.isAtEnd) {
      if (end !== newestShown.current && !(viewport.pinned && wasGrowing.current)) follow(box);
    } else if (anchor && anchor.seq < firstSeq(timeline) && timeline.hasBefore) {
      // The window moved on with the newest messages and left the reader's place behind.
      return open(resumeAt(anchor, null));
    }
    newestShown.current = end;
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

  // Cards and parts load, the composer grows.
  useEffect(() => {
    const box = scroller.current;
    const inner = content.current;
    if (!box || !inner) return;
    const observer = new ResizeObserver(() => {
      settle();
      // What is being changed stays in view, wherever the newest is.
      if (viewport.isAtEnd) box.querySelector(".ch-edit:focus-within")?.scrollIntoView({ block: "nearest" });
    });
    observer.observe(box);
    observer.observe(inner);
    // A row may load without a change of size.
    const changes = new MutationObserver(() => wasGrowing.current && settle());
    changes.observe(inner, { childList: true, subtree: true });
    return () => {
      observer.disconnect();
      changes.disconnect();
    };
  }, [settle, viewport]);

  const toNewest = useCallback(() => {
    if (m !== undefined && !isThread) go.message(undefined);
    setMarked(null);
    jumped.current = false;
    open(BOTTOM);
  }, [m, isThread, go, open]);
  // Sending goes to the end, and leaves unread what waits for the user on the way.
  useEffect(() => {
    const showSent = () => {
      toNewest();
      jumped.current = true;
    };
    store.sent.addEventListener(id, showSent);
    return () => store.sent.removeEventListener(id, showSent);
  }, [store, id, toNewest]);

  const [visited] = useState(() => new Set<number>());
  const nextForUser = useLive((state) => unreadForUser(state, id).find((seq) => seq !== m && !visited.has(seq)));
  // The button leads to each message for the user, and only then passes over the rest.
  const readOn = () => {
    if (nextForUser === undefined) {
      toNewest();
      jumped.current = !hasInbox;
      return;
    }
    visited.add(nextForUser);
    open({ to: "row", seq: nextForUser, mark: true });
  };

  const jump = (atMs: number) => {
    store.firstAt(id, atMs).then((seq) => {
      if (seq === undefined) return;
      // In a thread the address has no place for it.
      if (isThread) open({ to: "row", seq, mark: true });
      else go.message(seq);
    }, setFailure);
  };
  const today = useToday();
  const assistants = useAssistants();
  const first = timeline?.hasBefore ? firstSeq(timeline) : 0;
  const { changes, isLoading } = useReaderChanges(isThread || !timeline ? null : entry.channel, first);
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
        onScroll={({ isTrusted }) => {
          // `Fold` sends an event of its own, to stay at a message that the user has expanded.
          if (!isTrusted) viewport.release();
          settle();
        }}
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
              <ErrorNote error={failure} onRetry={retry} />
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
              {isLoading ? <div className="ch-growing" /> : null}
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
      {timeline && day !== null ? <Day atMs={day} today={today} isFloating onChoose={jump} /> : null}
      {timeline && (!atBottom || (hasSkipped && newCount > 0)) ? (
        <Button
          className="ch-newest"
          data-for-user={nextForUser}
          radius="xl"
          size="sm"
          leftSection={<Icon name={nextForUser === undefined ? "down" : "bell"} size={16} />}
          onClick={readOn}
        >
          {newCount > 0 ? t("chat.jump_newest_count", { count: newCount }) : t("chat.jump_newest")}
        </Button>
      ) : null}
    </div>
  );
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
