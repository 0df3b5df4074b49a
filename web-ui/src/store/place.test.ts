import { expect, test } from "vitest";
import { channelOf, pathOf, samePlace } from "./place";

const message = { channel_id: "10", seq: 2 };
const reply = { channel_id: "77", seq: 2, root: { channel_id: "10", seq: 5 } };

test("a reply belongs to the channel of its thread and is not the channel's message of the same number", () => {
  expect([channelOf(message), channelOf(reply)]).toEqual(["10", "10"]);
  expect([samePlace(message, reply), samePlace(reply, { ...reply })]).toEqual([false, true]);
});

test("a link to a reply opens its thread", () => {
  expect([pathOf(message), pathOf(reply)]).toEqual(["/c/10?m=2", "/c/10?m=5&panel=thread-5-2"]);
});
