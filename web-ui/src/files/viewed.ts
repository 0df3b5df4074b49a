// How the address names the file in the viewer (`?picture=`): `12-0` is the first file of message 12 of the open channel. A reply,
// and a file in a list, has the ID of its thread or channel in front.
import type { Place } from "../store/place";

export const nameInList = ({ channel_id, seq }: Place, index: number): string => `${channel_id}-${seq}-${index}`;

export const nameInConversation = (place: Place, index: number): string =>
  place.root ? nameInList(place, index) : `${place.seq}-${index}`;

interface Viewed {
  place: Place;
  /** The file's index in its message. */
  index: number;
  /** The name says which channel or thread it is in. */
  hasStream: boolean;
}

/** What a name means on the page of this channel. */
export function parseViewed(name: string, channelId: string): Viewed {
  const [index, seq, stream] = name.split("-").reverse();
  return {
    place: { channel_id: stream ?? channelId, seq: Number(seq) },
    index: Number(index),
    hasStream: Boolean(stream),
  };
}
