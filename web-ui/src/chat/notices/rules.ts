// How this device presents notifications. What notifies is decided by the server.

export interface NoticeSettings {
  /** Small windows of the system. */
  popups: boolean;
  /** Pop-ups say who wrote and where, but not what. */
  hideText: boolean;
  sound: boolean;
  /** No pop-up and no sound between `from` and `to`. */
  quiet: boolean;
  /** Time of day, "22:00". */
  from: string;
  to: string;
}

export const DEFAULTS: NoticeSettings = {
  popups: false,
  hideText: false,
  sound: false,
  quiet: false,
  from: "20:00",
  to: "08:00",
};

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

/** The title of the tab: all that is unread, and the count of the inbox. */
export function tabTitle(organisation: string, unread: number, inbox: number): string {
  const counts = [unread > 0 && unread, inbox > 0 && `@${inbox}`].filter(Boolean).join(" · ");
  return counts ? `(${counts}) ${organisation}` : organisation;
}
