// What a page fetches at its start, and again when it has lost events.
import * as calls from "../api/calls";
import { toApiError } from "../api/errors";
import { FIRST_PEOPLE, putUsers, setChannels, setFollowed, setSidebar } from "./reduce";
import type { LiveState } from "./state";
import { RECENT_THREADS } from "./unlisted-threads";

/** An older server lacks some lists. */
const unlessOlder = (cause: unknown) => (toApiError(cause).retryable ? Promise.reject(cause) : null);

export async function fetchSnapshot() {
  // First, because the stream continues at its position: nothing else may be older.
  const list = await calls.channels();
  const [people, followed, arranged, closed] = await Promise.all([
    calls.users(undefined, undefined, FIRST_PEOPLE),
    calls.followedThreads(RECENT_THREADS),
    Promise.all([calls.sidebar(), calls.unread()]).catch(unlessOlder),
    calls.closed().catch(unlessOlder),
  ]);
  return { list, people: people.items, followed: followed.items, arranged, closed: closed?.items ?? [] };
}

export function putSnapshot(state: LiveState, snapshot: Awaited<ReturnType<typeof fetchSnapshot>>): LiveState {
  const next = setFollowed(setChannels(putUsers(state, snapshot.people), snapshot.list.items), snapshot.followed);
  return snapshot.arranged ? setSidebar(next, ...snapshot.arranged, snapshot.closed) : next;
}
