// The one call that this tab is in, and how the last one ended.
import { subscribeToken } from "../api/session";
import type { ChannelEntry } from "../api/types";
import { keyIn } from "../chat/keys";
import { may } from "../store/state";
import { shared } from "../ui/shared";
import type { Problem } from "./link/frames";
import { hasWebRtc } from "./link/peer";
import { refreshCalls } from "./list";
import { joinedChannel } from "./load";
import { CallSession, type EnterOptions } from "./session";

export interface Ending {
  problem: Problem;
  channelId: string;
  callId?: string | undefined;
  wasMuted?: boolean;
}

export const currentSession = shared<CallSession | null>(null);
export const joinedCallId = shared<string | undefined>(undefined);
export const lastEnding = shared<Ending | null>(null);
/** The calls that no longer ring in this tab, whatever the server says. */
export const silenced = shared<readonly string[]>([]);

export const silence = (callId: string): void => silenced.put([...silenced.get(), callId]);

const confirmUnload = (event: BeforeUnloadEvent) => {
  event.preventDefault();
  // Chromium before 119 ignores `preventDefault`.
  event.returnValue = true;
};

function setSession(session: CallSession | null): void {
  currentSession.put(session);
  joinedChannel.put(session?.channelId ?? null);
  joinedCallId.put(undefined);
  session?.state.listen(() => joinedCallId.put(currentSession.get()?.state.get().call?.id));
  if (session) window.addEventListener("beforeunload", confirmUnload);
  else window.removeEventListener("beforeunload", confirmUnload);
}

export const leaveCall = (): void => currentSession.get()?.hangUp();

/** A browser is in one call at a time. If two tabs enter the same call, the server keeps the later one. */
const otherTabs = typeof BroadcastChannel === "undefined" ? null : new BroadcastChannel("holdfast.call");
otherTabs?.addEventListener("message", ({ data }) => {
  const channelId = joinedChannel.get();
  if (channelId === null || channelId === data) return;
  leaveCall();
  lastEnding.put({ problem: { code: "call_in_other_tab" }, channelId });
});

/** Starts or joins a conversation's call, and leaves any other. */
export function enterCall(entry: ChannelEntry, options: EnterOptions = {}): void {
  const channelId = entry.channel.id;
  const ending = lastEnding.get();
  const isRetry = ending?.channelId === channelId && ending.problem.code !== "call_ended";
  leaveCall();
  if (options.call) silence(options.call.id);
  lastEnding.put(hasWebRtc() ? null : { problem: { code: "no_webrtc" }, channelId });
  if (!hasWebRtc()) return;
  const session: CallSession = new CallSession(channelId, (problem, wasMuted) => {
    setSession(null);
    if (problem) lastEnding.put({ problem, channelId, callId: session.state.get().call?.id, wasMuted });
    if (problem?.code === "removed_from_call") void refreshCalls();
  });
  setSession(session);
  otherTabs?.postMessage(channelId);
  void session.enter({ ...options, isMuted: isRetry && ending.wasMuted }, may(entry, "write"));
}

subscribeToken(() => {
  leaveCall();
  lastEnding.put(null);
});

window.addEventListener("pagehide", leaveCall);

window.addEventListener("keydown", (event) => {
  const session = currentSession.get();
  if (!session || keyIn("call", event) !== "mute") return;
  event.preventDefault();
  if (!event.repeat) session.toggle("muted");
});
