// The events of the server's stream, as they arrive: their shapes come from the server's document (`npm run generate`).
// Unknown event names are allowed: a newer server may send more.
import type { components } from "../api/schema";
import type { ChannelEntry } from "../api/types";

/** A channel that is new to somebody always comes with the own membership. */
type OwnEntry<Event> = Event extends { event: "channel.created" }
  ? Omit<Event, "entry"> & { entry: ChannelEntry }
  : Event;

export type LiveEvent = OwnEntry<components["schemas"]["LiveEvent"]>;

/** The position of a durable event in the log; ephemeral events have none. */
export function eventPos(event: LiveEvent): string | null {
  return "pos" in event && typeof event.pos === "string" ? event.pos : null;
}
