import { expect, test } from "vitest";
import { KEYS, keyIn } from "./keys";

const press = (key: string, held: Partial<KeyboardEvent> = {}) => ({
  key,
  ctrlKey: false,
  metaKey: false,
  shiftKey: false,
  altKey: false,
  ...held,
});

test("a key means what the table says, in its place only", () => {
  expect(keyIn("anywhere", press("k", { ctrlKey: true }))).toBe("search");
  expect(keyIn("anywhere", press("K", { metaKey: true }))).toBe("search");
  expect(keyIn("anywhere", press("k"))).toBeUndefined();
  expect(keyIn("anywhere", press("K", { ctrlKey: true, shiftKey: true }))).toBeUndefined();
  expect(keyIn("rows", press("ArrowUp"))).toBe("up");
  expect(keyIn("rows", press("ArrowUp", { altKey: true }))).toBeUndefined();
  expect(keyIn("writing", press("Enter", { shiftKey: true }))).toBe("line");
});

test("modifiers tell the keys for conversations apart, and those of a message have none", () => {
  expect(keyIn("conversations", press("ArrowDown", { altKey: true }))).toBe("next");
  expect(keyIn("conversations", press("ArrowUp", { altKey: true, shiftKey: true }))).toBe("previous_unread");
  expect(keyIn("conversations", press("ArrowDown"))).toBeUndefined();
  expect(keyIn("conversations", press("Escape", { shiftKey: true }))).toBe("read_all");
  expect(keyIn("message", press("r"))).toBe("react");
  expect(keyIn("message", press("r", { ctrlKey: true }))).toBeUndefined();
  expect(keyIn("message", press("e", { altKey: true }))).toBeUndefined();
});

test("signs count however a keyboard makes them", () => {
  expect(keyIn("anywhere", press("?", { shiftKey: true }))).toBe("keys");
  expect(keyIn("anywhere", press("？", { shiftKey: true }))).toBe("keys");
  expect(keyIn("picture", press("+", { shiftKey: true }))).toBe("closer");
  expect(keyIn("picture", press("="))).toBe("closer");
});

test("no key means two things in one place", () => {
  for (const keys of Object.values(KEYS)) {
    const all = Object.values<string>(keys).flatMap((some) => some.split(" "));
    expect(all).toEqual([...new Set(all)]);
  }
});
