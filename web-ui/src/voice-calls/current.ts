// The one call that this tab is in, and how the last one ended.
import { subscribeToken } from "../api/session";
import type { ChannelEntry } from "../api/types";
import { keyIn } from "../chat/keys";
import { may } from "../store/state";
import { shared } from "../ui/shared";
import type { Problem } from "./link/frames";
import { hasWebRtc } from "./link/peer";
import { type Call, findCall, refreshCalls } from "./list";
import { joinedChannel } from "./load";
import { forgetMute, joinsMuted } from "./mute-memory";
import { announceCall, announceEntry, callInOtherTab, listenToTabs, muteOtherTab } from "./other-tabs";
import { CallSession, type EnterOptions } from "./session";

export interface Ending {
  problem: Problem;
  channelId: string;
  callId?: string | undefined;
  wasMuted?: boolean;
}

interface Entry extends EnterOptions {
  /** With it, a call that the user has been in on another device is joined muted. */
  meId?: string;
}

export const currentSession = shared<CallSession | null>(null);
export const joinedCallId = shared<string | undefined>(undefined);
export const lastEnding = shared<Ending | null>(null);
/** What enters another call, once the user has agreed to leave the present one. */
export const pendingEntry = shared<{ callId: string | undefined; enter: () => void } | null>(null);
/** The calls that no longer ring in this tab, whatever the server says, each with its count of rings at that time. */
export const silenced = shared<Readonly<Record<string, number>>>({});

export const silence = ({ id, rings }: Call): void => silenced.put({ ...silenced.get(), [id]: rings });

const confirmUnload = (event: BeforeUnloadEvent) => {
  event.preventDefault();
  // Chromium before 119 ignores `preventDefault`.
  event.returnValue = true;
};

function publish(): void {
  const session = currentSession.get();
  joinedChannel.put(session?.channelId ?? null);
  joinedCallId.put(session?.state.get().call?.id);
  const { muted = true, camera, screen } = session?.state.get() ?? {};
  announceCall(session && { channelId: session.channelId, isMuted: muted, isShowing: Boolean(camera || screen) });
}

function setSession(session: CallSession | null): void {
  currentSession.put(session);
  publish();
  session?.state.listen(publish);
  if (session) window.addEventListener("beforeunload", confirmUnload);
  else window.removeEventListener("beforeunload", confirmUnload);
}

/** In any tab of this browser. */
export const isInCall = (): boolean => currentSession.get() !== null || callInOtherTab.get() !== null;

export const leaveCall = (): void => currentSession.get()?.hangUp();

// A browser is in one call at a time. If two tabs enter the same call, the server keeps the later one.
listenToTabs(
  (entered) => {
    const session = currentSession.get();
    if (session && session.channelId !== entered) session.hangUp({ code: "call_in_other_tab" });
  },
  () => currentSession.get()?.setMuted(true),
);

/** Starts or joins a conversation's call. If that ends another, the user is asked first. */
export function enterCall(entry: ChannelEntry, options: Entry = {}, onEntered?: () => void): void {
  const enter = () => {
    enterNow(entry, options);
    onEntered?.();
  };
  const elsewhere = callInOtherTab.get();
  if (currentSession.get() || (elsewhere && elsewhere.channelId !== entry.channel.id))
    pendingEntry.put({ callId: options.call?.id, enter });
  else enter();
}

function enterNow(entry: ChannelEntry, options: Entry): void {
  const channelId = entry.channel.id;
  const ending = lastEnding.get();
  const isRetry = ending?.channelId === channelId && ending.problem.code !== "call_ended";
  const { call, meId = "" } = options;
  const startsMuted = (isRetry && ending.wasMuted) || (call && joinsMuted(call, meId));
  leaveCall();
  if (call) silence(call);
  lastEnding.put(hasWebRtc() ? null : { problem: { code: "no_webrtc" }, channelId });
  if (!hasWebRtc()) return;
  const session: CallSession = new CallSession(channelId, (problem, wasMuted) => {
    setSession(null);
    const { call } = session.state.get();
    if (call) silence(findCall(call.id) ?? call);
    if (problem) lastEnding.put({ problem, channelId: session.channelId, callId: call?.id, wasMuted });
    if (problem?.code === "removed_from_call") void refreshCalls();
  });
  setSession(session);
  announceEntry(channelId);
  const maySend = may(entry, "write");
  if (maySend && startsMuted && options.isMuted === undefined) session.update({ notice: "joined_muted" });
  void session.enter({ ...options, isMuted: options.isMuted ?? (startsMuted || undefined) }, maySend);
}

subscribeToken(() => {
  leaveCall();
  lastEnding.put(null);
  pendingEntry.put(null);
  forgetMute();
});

window.addEventListener("pagehide", leaveCall);

window.addEventListener("keydown", (event) => {
  const session = currentSession.get();
  if (!isInCall() || keyIn("call", event) !== "mute") return;
  event.preventDefault();
  // A tab that does not show the call only ever mutes.
  if (!session) muteOtherTab();
  else if (!event.repeat) session.toggle("muted");
});
