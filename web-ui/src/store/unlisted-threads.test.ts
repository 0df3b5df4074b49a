import { expect, test } from "vitest";
import type { LiveEvent } from "../realtime/events";
import { RECENT_THREADS, UnlistedThreads } from "./unlisted-threads";

const channels = [{ channel: { id: "c", last_seq: 7 } }];
const reply = (thread: string, channel_id: string, seq: number) =>
  ({ event: "message.created", message: { channel_id: thread, root: { channel_id, seq } } }) as LiveEvent;
const marked = (channel_id: string) =>
  ({ event: "unread.marked", channel_id, from: { seq: 1, read_seq: 1 } }) as LiveEvent;

test("only a thread that the start may have left out is checked, and only once", () => {
  const unlisted = new UnlistedThreads(RECENT_THREADS, channels);
  const replies = [reply("old", "c", 7), reply("old", "c", 7), reply("new", "c", 8), reply("rejoined", "d", 9)];
  const checked = [...replies, marked("c"), marked("read")].flatMap((event) => unlisted.toCheck(event) ?? []);
  expect(checked).toEqual(["old", "rejoined", "read"]);
});

test("nothing is checked when all followed threads were listed", () => {
  expect(new UnlistedThreads(RECENT_THREADS - 1, channels).toCheck(reply("old", "c", 7))).toBeUndefined();
});
