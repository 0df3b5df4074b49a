import { expect, test } from "vitest";
import { nameInConversation, parseViewed } from "./viewed";

test("a reply and a channel message with the same number have different names", () => {
  const message = { channel_id: "7", seq: 12 };
  const reply = { channel_id: "7340032000000000009", seq: 12 };
  const names = [message, { ...reply, root: message }].map((place) => nameInConversation(place, 1));
  expect(names[0]).toBe("12-1");
  expect(names.map((name) => parseViewed(name, "7"))).toEqual([
    { place: message, index: 1, hasStream: false },
    { place: reply, index: 1, hasStream: true },
  ]);
});
