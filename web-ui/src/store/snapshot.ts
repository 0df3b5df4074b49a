// What a page fetches at its start, and again when it has lost events.
import * as calls from "../api/calls";
import { toApiError } from "../api/errors";
import type { ChannelEntry } from "../api/types";
import { RECENT_THREADS } from "./unlisted-threads";

/** People whom a page holds without showing them. Beyond that it ignores new accounts, of which an import creates thousands. */
export const FIRST_PEOPLE = 200;

export type Snapshot = Awaited<ReturnType<typeof fetchSnapshot>>;

/** An older server lacks some lists. */
const unlessOlder = (cause: unknown) => (toApiError(cause).retryable ? Promise.reject(cause) : null);

/** `onListed` may make further requests beside the later ones. */
export async function fetchSnapshot(onListed?: (entries: readonly ChannelEntry[]) => void) {
  // First, because the stream continues at its position: nothing else may be older.
  const list = await calls.channels();
  onListed?.(list.items);
  const [people, followed, arranged, closed] = await Promise.all([
    calls.users(undefined, undefined, FIRST_PEOPLE),
    calls.followedThreads(RECENT_THREADS),
    Promise.all([calls.sidebar(), calls.unread()]).catch(unlessOlder),
    calls.closed().catch(unlessOlder),
  ]);
  return { list, people: people.items, followed: followed.items, arranged, closed: closed?.items ?? [] };
}
