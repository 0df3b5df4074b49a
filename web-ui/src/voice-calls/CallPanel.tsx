// Calls above the open conversation: those that ring, the user's own, and why the last one ended.
import { Button, UnstyledButton } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useEffect, useLayoutEffect } from "react";
import { useTranslation } from "react-i18next";
import { useEntry, useNames, useTitles } from "../chat/names";
import { useGo } from "../chat/router";
import { useLive } from "../store/live";
import { isAmongPeople, may } from "../store/state";
import { shared } from "../ui/shared";
import { type AloneStatus, CallBar, CallNotices } from "./CallBar";
import { currentSession, type Ending, enterCall, lastEnding } from "./current";
import { useProblemText } from "./format";
import { IncomingCalls, useIsBefore } from "./IncomingCalls";
import { Icon, IconButton } from "./icons";
import { callList, useCallIn } from "./list";
import { startTone } from "./media/tones";
import { SITE_UNREACHABLE } from "./requests";
import { Stage } from "./Stage";
import type { CallSession } from "./session";

/** How long the ordinary end of a call is announced. */
const ENDED_MS = 5_000;
/** One is also alone for a moment after the other has hung up, and during a failover. */
const PEER_LOST_MS = 2_000;

const isPanelShown = shared(false);

export function CallPanel() {
  const session = currentSession.use();
  const ending = lastEnding.use();
  useLayoutEffect(() => {
    isPanelShown.put(true);
    return () => isPanelShown.put(false);
  }, []);
  return (
    <>
      <IncomingCalls />
      {session ? <OwnCall key={session.channelId} session={session} /> : null}
      {ending ? <EndingNotice ending={ending} /> : null}
    </>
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
  const { isAlone, answeredMs } = session.state.use();
  const [isLeftAlone] = useDebouncedValue(answeredMs !== null && isAlone, PEER_LOST_MS);
  const rings = useIsBefore(session.ringsUntilMs);
  if (isLeftAlone && entry?.channel.kind === "direct") return "peer_lost";
  if (!entry || !isAmongPeople(entry) || call?.started_by !== meId || answeredMs !== null) return "alone";
  if (call.declined.length >= entry.channel.member_count - 1) return "declined";
  return rings ? "calling" : "alone";
}

function OwnCall({ session }: { session: CallSession }) {
  const { t } = useTranslation();
  const go = useGo();
  const titles = useTitles();
  const names = useNames();
  const entry = useEntry(session.channelId);
  const meId = useLive((state) => state.me.id);
  const { status, participants, isExpanded } = session.state.use();
  const maySend = participants.find(({ user_id }) => user_id === meId)?.may_send;
  useEffect(() => {
    if (maySend !== undefined) session.setMaySend(maySend);
  }, [session, maySend]);
  const whileAlone = useAloneStatus(session);
  const isRinging = whileAlone === "calling" && status === "connected";
  useEffect(() => (isRinging ? startTone("ringback", session.channelId) : undefined), [isRinging, session]);
  const speakers = participants.filter(({ speaking }) => speaking && status === "connected");
  const title = (
    <UnstyledButton className="vc-title" onClick={() => go.channel(session.channelId)}>
      {entry ? titles(entry) : t("calls.current")}
    </UnstyledButton>
  );
  return (
    <section className="vc-call" aria-label={t("calls.current")}>
      <CallBar session={session} title={title} whileAlone={whileAlone}>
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
      {isExpanded ? <Stage session={session} mayModerate={entry !== undefined && may(entry, "moderate")} /> : null}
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
  return (
    <div className="vc-notice" role={isOrdinary ? "status" : "alert"}>
      <span>{problemText(problem)}</span>
      {entry && call && isCutOff ? (
        <Button size="compact-sm" variant="default" onClick={() => enterCall(entry, { call })}>
          {t("common.retry")}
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
