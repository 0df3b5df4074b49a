import { expect, test } from "vitest";
import type { ChannelEntry } from "../api/types";
import { neighbour } from "./neighbour";

const entries = ["a", "b", "c", "d"].map((id) => ({ channel: { id } }) as ChannelEntry);
const step = (openId: string | undefined, backwards: boolean, among = "abcd") =>
  neighbour(entries, openId, { backwards, wanted: (entry) => among.includes(entry.channel.id) })?.channel.id;

test("the next and the previous conversation wrap around", () => {
  expect([step("a", false), step("d", false), step("c", true), step("a", true)]).toEqual(["b", "a", "b", "d"]);
});

test("without an open conversation the list is entered at its ends", () => {
  expect([step(undefined, false), step(undefined, true)]).toEqual(["a", "d"]);
});

test("only wanted conversations count, and never the open one", () => {
  expect([step("c", false, "ab"), step("c", true, "ab"), step("c", false, "c")]).toEqual(["a", "b", undefined]);
});
