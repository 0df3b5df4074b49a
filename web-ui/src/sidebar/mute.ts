// Muting a conversation from its menu.
import { setNotify } from "../api/calls";
import type { ChannelEntry } from "../api/types";
import type { LiveStore } from "../store/live";
import { putEntry } from "../store/reduce";
import { isAmongPeople } from "../store/state";

/** Unmuting returns to the default for the kind of conversation. Throws ApiError. */
export async function toggleMute(store: LiveStore, entry: ChannelEntry): Promise<void> {
  const { id, kind, desk_id } = entry.channel;
  const unmuted = isAmongPeople(entry) || kind === "announcement" || desk_id ? "all" : "mentions";
  const { notify } = await setNotify(id, entry.member.notify === "muted" ? unmuted : "muted");
  store.apply((state) => {
    const held = state.channels[id];
    return held ? putEntry(state, { ...held, member: { ...held.member, notify } }) : state;
  });
}
