// What the tabs of a browser tell each other about the call that one of them is in.
import { shared } from "../ui/shared";

const REPEAT_MS = 5_000;
/** A tab that has crashed says nothing more. */
const EXPIRY_MS = 3 * REPEAT_MS;

export interface TabCall {
  channelId: string;
  isMuted: boolean;
  /** The camera or the screen is on. */
  isShowing?: boolean;
}

type Note = { type: "state"; call: TabCall | null } | { type: "ask" | "mute" };

const open = (name: string) => (typeof BroadcastChannel === "undefined" ? null : new BroadcastChannel(name));
/** Carries only the ID of the conversation whose call a tab enters, as pages of version 0.3 expect. */
const entries = open("holdfast.call");
const states = open("holdfast.call.state");
const post = (note: Note) => states?.postMessage(note);

export const callInOtherTab = shared<TabCall | null>(null);
let own: TabCall | null = null;
let repeating: ReturnType<typeof setInterval> | undefined;
let expiry: ReturnType<typeof setTimeout> | undefined;

export const announceEntry = (channelId: string): void => entries?.postMessage(channelId);
export const muteOtherTab = (): void => post({ type: "mute" });

export function announceCall(call: TabCall | null): void {
  if (call?.channelId === own?.channelId && call?.isMuted === own?.isMuted && call?.isShowing === own?.isShowing)
    return;
  own = call;
  const tell = () => post({ type: "state", call });
  tell();
  clearInterval(repeating);
  if (call) repeating = setInterval(tell, REPEAT_MS);
}

export function listenToTabs(onEntry: (channelId: string) => void, onMute: () => void): void {
  entries?.addEventListener("message", ({ data }) => onEntry(data));
  states?.addEventListener("message", ({ data }: MessageEvent<Note>) => {
    if (data.type === "mute") onMute();
    if (data.type === "state") {
      callInOtherTab.put(data.call);
      clearTimeout(expiry);
      expiry = setTimeout(() => callInOtherTab.put(null), EXPIRY_MS);
    }
    // The end of another tab's call has cleared this one's in a third.
    if (own && (data.type === "ask" || (data.type === "state" && !data.call))) post({ type: "state", call: own });
  });
  post({ type: "ask" });
}
