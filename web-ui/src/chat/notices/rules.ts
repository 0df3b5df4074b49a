// When somebody is told about a message: what is set per conversation, and the quiet hours of this device.
import type { ChannelKind, Notify } from "../../api/types";

export interface NoticeSettings {
  /** Small windows of the system. */
  popups: boolean;
  sound: boolean;
  /** No pop-up and no sound between `from` and `to`. */
  quiet: boolean;
  /** Time of day, "22:00". */
  from: string;
  to: string;
}

export const DEFAULTS: NoticeSettings = { popups: false, sound: false, quiet: false, from: "20:00", to: "08:00" };

/** A direct message is always for the reader; a muted conversation never speaks. */
export function speaks(kind: ChannelKind, notify: Notify, mentioned: boolean): boolean {
  if (notify === "muted") return false;
  return kind === "direct" || notify === "all" || mentioned;
}

/** "22:00" as the minute of the day. */
export const minutes = (time: string) => {
  const [hours = 0, rest = 0] = time.split(":").map(Number);
  return hours * 60 + rest;
};

/** Whether the quiet hours have begun and not ended: they may pass midnight. */
export function isQuiet({ quiet, from, to }: NoticeSettings, now: Date): boolean {
  if (!quiet) return false;
  const [at, begin, end] = [now.getHours() * 60 + now.getMinutes(), minutes(from), minutes(to)];
  return begin <= end ? at >= begin && at < end : at >= begin || at < end;
}

/** The title of the tab: all that is unread, and how much of it calls the reader by name. */
export function tabTitle(organisation: string, unread: number, called: number): string {
  if (unread === 0) return organisation;
  return called > 0 ? `(${unread} · @${called}) ${organisation}` : `(${unread}) ${organisation}`;
}
