// @vitest-environment happy-dom
import { expect, test } from "vitest";
import type { Message } from "../api/types";
import type { OutboxItem } from "../store/state";
import { lastRead } from "./read-marks";
import { itemsFor } from "./resend";

const sent = { channel_id: "1", id: "2", client_id: "c", sender_id: "3", body: "first" } as Message;
const edited = { ...sent, body: "second", edited_ms: 5 };
const deleted = { ...sent, body: "", deleted_ms: 6 };
const item: OutboxItem = {
  channel_id: "1",
  client_id: "c",
  body: "first",
  beside: { quote_seq: 7 },
  created_ms: 0,
  status: "sending",
  code: null,
};

test.each([
  ["arrived", sent, sent, []],
  ["missing", sent, null, ["c first"]],
  ["missing and edited", edited, null, ["c second"]],
  ["missing and deleted", deleted, null, []],
  ["arrived without its edit", edited, sent, ["change-2 second"]],
  ["arrived without its deletion", deleted, sent, ["change-2 first"]],
  ["edited there later", edited, { ...edited, body: "third", edited_ms: 9 }, []],
  ["deleted there", edited, deleted, []],
  ["edited, and the site did not answer", edited, undefined, ["c second", "change-2 second"]],
])("a recent message that is %s", (_, message, found, expected) => {
  const items = itemsFor({ site: 0, at_ms: 0, message, item }, found);
  expect(items.map(({ client_id, body }) => `${client_id} ${body}`)).toEqual(expected);
  expect(items.filter(({ beside }) => beside?.quote_seq)).toEqual([]);
});

test("a read mark stops at the first message that the old site did not show", () => {
  const messages = ["a", "b", "c"].map((id, index) => ({ id, seq: index + 5 }));
  expect(["ac", "bc", "abc"].map((ids) => lastRead(messages, new Set(ids)))).toEqual([5, undefined, 7]);
});
