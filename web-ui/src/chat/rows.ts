// What stands above a message: a new day, and the name and time of its sender or, in a row of them, neither.
import type { Message } from "../api/types";
import { dayNumber } from "../i18n/format";

/** So long after the first message of a group the time above it is no longer right for the next. */
const GROUP_MS = 2 * 60_000;

export interface Placed {
  message: Message;
  newDay: boolean;
  grouped: boolean;
}

/** `line` is the message above which the new ones begin. The messages in `afterNotice` have another line above them. */
export function placeRows(
  messages: readonly Message[],
  line: number | null,
  afterNotice?: ReadonlySet<number>,
): Placed[] {
  let head: Message | undefined;
  let day: number | undefined;
  return messages.map((message) => {
    // What arrived late stands where it arrived: it begins no day and no group.
    const today = message.late || message.expired ? day : dayNumber(message.created_ms);
    const newDay = today !== day;
    day = today;
    // A forwarded message stands apart too: the sender's next line would read as the words of its author.
    // So does an automatic one, whose mark is beside the name.
    const apart = message.late || message.forwarded != null || message.added != null || message.automatic != null;
    const grouped =
      head !== undefined &&
      !newDay &&
      !apart &&
      message.seq !== line &&
      !afterNotice?.has(message.seq) &&
      message.sender_id === head.sender_id &&
      message.created_ms - head.created_ms < GROUP_MS;
    if (!grouped) head = apart ? undefined : message;
    return { message, newDay, grouped };
  });
}
