// The chat's first requests, made while its code is still loading.
import * as calls from "../api/calls";
import type { ChannelEntry, Me, MessagePage } from "../api/types";
import { fetchSnapshot, type Snapshot } from "./snapshot";
import { firstUnread } from "./state";

/** Messages per fetch. */
export const PAGE_ROWS = 60;

/** The messages that the conversation in the address will probably open with. */
export interface FirstPage {
  channelId: string;
  at: calls.PageAt;
  page: Promise<MessagePage>;
}

interface HeadStart {
  snapshot: Promise<Snapshot>;
  /** Set before `snapshot` resolves. It is not older than the snapshot's position. */
  firstPage?: FirstPage | undefined;
}

/** By the answer of `GET /me`, so that nothing passes to another session or site. */
const begun = new WeakMap<Me, HeadStart>();

export const pageAround = (seq: number | null): calls.PageAt => (seq === null ? {} : { around: seq });

function fetchFirstPage(entries: readonly ChannelEntry[]): FirstPage | undefined {
  const { pathname, search } = window.location;
  const entry = entries.find(({ channel }) => pathname === `/c/${channel.id}`);
  // A query may name another message.
  if (!entry || search) return undefined;
  const [channelId, at] = [entry.channel.id, pageAround(firstUnread(entry))];
  const page = calls.messages(channelId, at, PAGE_ROWS);
  page.catch(() => undefined);
  return { channelId, at, page };
}

export function beginHeadStart(me: Me): void {
  const start: HeadStart = {
    snapshot: fetchSnapshot((entries) => {
      start.firstPage = fetchFirstPage(entries);
    }),
  };
  // Whoever takes it reports the failure.
  start.snapshot.catch(() => undefined);
  begun.set(me, start);
}

/** Gives it out once. */
export function takeHeadStart(me: Me): HeadStart | undefined {
  const start = begun.get(me);
  begun.delete(me);
  return start;
}
