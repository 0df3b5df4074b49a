// Whom a message can be forwarded to: the conversations that the user may write in, and any colleague.
import type { ChannelEntry, User } from "../api/types";
import { plain } from "../search/language";
import { directPeer, type LiveState, may } from "../store/state";

const SHOWN_MAX = 50;

/** A person is one recipient, whether or not there is a direct message with them yet. */
export type Recipient = { id: string; name: string } & ({ user: User } | { entry: ChannelEntry });

export interface RecipientSearch {
  text: string;
  /** What the server found for the text; it also reads pinyin. */
  people: readonly User[];
  channelIds: readonly string[];
  titleOf: (entry: ChannelEntry) => string;
}

export const personRecipient = (user: User): Recipient => ({
  id: user.id,
  name: user.display_name || user.username,
  user,
});

/** Matching conversations, the latest first; then other matching people; then groups that have one of these people. */
export function findRecipients(
  { channels, users, me }: Pick<LiveState, "channels" | "users" | "me">,
  { text, people, channelIds, titleOf }: RecipientSearch,
): Recipient[] {
  const wanted = plain(text.trim());
  const found = new Set([...people.map((user) => user.id), ...channelIds]);
  const recent = Object.values(channels)
    .filter((entry) => may(entry, "write"))
    .sort((a, b) => b.channel.last_ms - a.channel.last_ms)
    .flatMap((entry): Recipient[] => {
      if (entry.channel.kind !== "direct") return [{ id: entry.channel.id, name: titleOf(entry), entry }];
      const user = users[directPeer(entry, me.id)];
      return user && !user.disabled ? [personRecipient(user)] : [];
    });
  const matches = ({ id, name }: Recipient) => found.has(id) || plain(name).includes(wanted);
  const members = (one: Recipient) => ("entry" in one ? (one.entry.channel.group?.user_ids ?? []) : []);
  // Someone who types a colleague's name means the colleague, not a group that is named after its people.
  const isSecondary = (one: Recipient) => wanted !== "" && members(one).length > 0;
  const all = [
    ...recent.filter((one) => matches(one) && !isSecondary(one)),
    ...people.map(personRecipient),
    ...recent.filter((one) => matches(one) || members(one).some((id) => id !== me.id && found.has(id))),
  ];
  return [...new Map(all.map((one) => [one.id, one])).values()].slice(0, SHOWN_MAX);
}
