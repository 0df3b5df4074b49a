// Calls above the open conversation: those that ring, the user's own, and why the last one ended.
import { Button, UnstyledButton } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useEffect, useLayoutEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { useEntry, useNames, useTitles } from "../chat/names";
import { useGo } from "../chat/router";
import { useLive } from "../store/live";
import { isAmongPeople, may } from "../store/state";
import { Confirm } from "../ui/Confirm";
import { shared } from "../ui/shared";
import { type AloneStatus, CallBar } from "./CallBar";
import { CallNotices, Notice } from "./CallNotices";
import { currentSession, type Ending, enterCall, lastEnding, pendingEntry } from "./current";
import { useProblemText } from "./format";
import { IncomingCalls, useIsBefore } from "./IncomingCalls";
import { Icon, IconButton } from "./icons";
import { JoinDialog } from "./JoinDialog";
import { callList, useCallIn } from "./list";
import { joinedChannel } from "./load";
import { playTone, startTone } from "./media/tones";
import { callInOtherTab, muteOtherTab, type TabCall } from "./other-tabs";
import { SITE_UNREACHABLE } from "./requests";
import { Stage } from "./Stage";
import type { CallSession } from "./session";
import { useTitleSign } from "./title";

/** How long the ordinary end of a call is announced. */
const ENDED_MS = 5_000;
/** One is also alone for a moment after the other has hung up, and during a failover. */
const PEER_LOST_MS = 2_000;

const isPanelShown = shared(false);

export function CallPanel() {
  const session = currentSession.use();
  const ending = lastEnding.use();
  const channelId = joinedChannel.use();
  const elsewhere = callInOtherTab.use();
  useLayoutEffect(() => {
    isPanelShown.put(true);
    return () => isPanelShown.put(false);
  }, []);
  return (
    <>
      <IncomingCalls />
      {session ? <OwnCall key={channelId} session={session} /> : null}
      {elsewhere && !session ? <OtherTabNotice call={elsewhere} /> : null}
      {ending ? <EndingNotice ending={ending} /> : null}
      <JoinDialog />
      <SwitchQuestion />
    </>
  );
}

function SwitchQuestion() {
  const { t } = useTranslation();
  const pending = pendingEntry.use();
  const callId = pending?.callId;
  const isOver = callList.usePart((list) => callId !== undefined && !list?.items.some(({ id }) => id === callId));
  useEffect(() => (isOver ? pendingEntry.put(null) : undefined), [isOver]);
  return (
    <Confirm
      opened={pending !== null}
      title={t("calls.switch.title")}
      text={t("calls.switch.hint")}
      confirm={t("calls.switch.confirm")}
      onConfirm={async () => pending?.enter()}
      onClose={() => pendingEntry.put(null)}
    />
  );
}

const titleKey = ({ isMuted, isShowing }: Omit<TabCall, "channelId">) =>
  isShowing
    ? isMuted
      ? "calls.title.showing"
      : "calls.title.both"
    : isMuted
      ? "calls.title.muted"
      : "calls.title.live";

function OtherTabNotice({ call }: { call: TabCall }) {
  const { t } = useTranslation();
  const { isMuted, isShowing } = call;
  useTitleSign("call", t(titleKey(call)));
  const microphone = t(isMuted ? "calls.other_tab.muted" : "calls.other_tab.live");
  return (
    <Notice text={isShowing ? `${microphone} ${t("calls.other_tab.showing")}` : microphone} isCalm>
      {isMuted ? null : (
        <Button size="compact-sm" variant="default" onClick={muteOtherTab}>
          {t("calls.mute")}
        </Button>
      )}
    </Notice>
  );
}

/** Keeps mute and hang-up within reach while the chat is not shown, as during a move to another site. */
export function DetachedBar() {
  const { t } = useTranslation();
  const session = currentSession.use();
  return !isPanelShown.use() && session ? (
    <section className="vc-detached" aria-label={t("calls.current")}>
      <CallBar session={session} title={<strong>{t("calls.current")}</strong>} />
      <CallNotices session={session} />
    </section>
  ) : null;
}

function useAloneStatus(session: CallSession): AloneStatus {
  const entry = useEntry(session.channelId);
  const call = useCallIn(session.channelId);
  const meId = useLive((state) => state.me.id);
  const { isAlone, answeredMs, call: own } = session.state.use();
  const [isLeftAlone] = useDebouncedValue(answeredMs !== null && isAlone, PEER_LOST_MS);
  const rings = useIsBefore(session.ringsUntilMs);
  if (isLeftAlone && entry?.channel.kind === "direct") return "peer_lost";
  if (!entry || !isAmongPeople(entry) || call?.started_by !== meId || answeredMs !== null) return "alone";
  if (call.declined.length >= entry.channel.member_count - 1) return "declined";
  return rings ? (own?.callee ?? "calling") : "alone";
}

function OwnCall({ session }: { session: CallSession }) {
  const { t } = useTranslation();
  const go = useGo();
  const titles = useTitles();
  const names = useNames();
  const entry = useEntry(session.channelId);
  const meId = useLive((state) => state.me.id);
  const { status, participants, isExpanded, muted, camera, screen, hostId, leavesMs } = session.state.use();
  const own = participants.find(({ user_id }) => user_id === meId);
  const maySend = own?.may_send;
  useTitleSign("call", t(leavesMs ? "calls.title.alone" : titleKey({ isMuted: muted, isShowing: camera || screen })));
  useEffect(() => {
    if (maySend !== undefined) session.setMaySend(maySend);
  }, [session, maySend]);
  const [isFilling, setFilling] = useState(false);
  const whileAlone = useAloneStatus(session);
  const isRinging = whileAlone === "calling" && status === "connected";
  useEffect(() => (isRinging ? startTone("ringback", session.channelId) : undefined), [isRinging, session]);
  const isBusy = whileAlone === "busy" || whileAlone === "unavailable";
  useEffect(() => (isBusy ? playTone("busy") : undefined), [isBusy]);
  const hands = participants.filter(({ hand }) => hand).map(({ user_id }) => names(user_id));
  const leads = entry !== undefined && (may(entry, "moderate") || (hostId === meId && entry.channel.kind !== "direct"));
  const speakers = participants.filter(({ speaking }) => speaking && status === "connected");
  const title = (
    <UnstyledButton className="vc-title" onClick={() => go.channel(session.channelId)}>
      {entry ? titles(entry) : t("calls.current")}
    </UnstyledButton>
  );
  return (
    <section className="vc-call" data-fill={isFilling || undefined} aria-label={t("calls.current")}>
      <CallBar session={session} title={title} whileAlone={whileAlone}>
        {hands.length > 0 ? (
          <span className="vc-hands" role="status" aria-label={t("calls.hands", { names: hands.join(t("nav.and")) })}>
            <Icon name="hand" size={16} />
            <span className="vc-caption">{hands.length > 2 ? hands.length : hands.join(t("nav.and"))}</span>
          </span>
        ) : null}
        {speakers.length > 0 ? (
          <span className="vc-speakers">
            {t("calls.speakers", { names: speakers.map(({ user_id }) => names(user_id)).join(t("nav.and")) })}
          </span>
        ) : null}
        <Button
          variant="default"
          radius="xl"
          px="sm"
          aria-label={t("calls.stage", { number: participants.length })}
          aria-expanded={isExpanded}
          leftSection={<Icon name="people" />}
          rightSection={<Icon name={isExpanded ? "collapse" : "chevron"} size={16} />}
          onClick={() => session.update({ isExpanded: !isExpanded })}
        >
          {participants.length}
        </Button>
      </CallBar>
      <CallNotices session={session} />
      {own?.poor_line && status === "connected" ? <Notice text={t("calls.own_poor_line")} /> : null}
      {isExpanded && entry ? (
        <Stage session={session} entry={entry} leads={leads} onFill={setFilling} isFilling={isFilling} />
      ) : null}
    </section>
  );
}

function EndingNotice({ ending: { problem, channelId, callId } }: { ending: Ending }) {
  const { t } = useTranslation();
  const problemText = useProblemText();
  const entry = useEntry(channelId);
  const call = useCallIn(channelId);
  const isEnabled = callList.use()?.enabled;
  const isOrdinary = problem.code === "call_ended";
  const isTransient = isOrdinary || (problem.code === "calls_disabled" && isEnabled);
  useEffect(() => {
    if (!isTransient) return;
    const timer = setTimeout(() => lastEnding.put(null), ENDED_MS);
    return () => clearTimeout(timer);
  }, [isTransient]);
  const isCutOff = [SITE_UNREACHABLE, "call_unreachable", "media_blocked"].includes(problem.code);
  const wasAway = ["call_away", "call_unreachable", "call_left_alone"].includes(problem.code);
  return (
    <div className="vc-notice" role={isOrdinary ? "status" : "alert"}>
      <span>{problemText(problem)}</span>
      {entry && call && (isCutOff || wasAway) ? (
        <Button size="compact-sm" variant="default" onClick={() => enterCall(entry, { call })}>
          {t(wasAway ? "calls.rejoin" : "common.retry")}
        </Button>
      ) : null}
      {entry && call?.site != null && isCutOff && isEnabled && may(entry, "write") ? (
        <Button size="compact-sm" onClick={() => enterCall(entry, { replaces: callId })}>
          {t("calls.start_here")}
        </Button>
      ) : null}
      <IconButton icon="close" look="quiet" label={t("common.close")} onClick={() => lastEnding.put(null)} />
    </div>
  );
}
