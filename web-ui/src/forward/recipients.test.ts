import { expect, test } from "vitest";
import type { ChannelEntry, User } from "../api/types";
import { findRecipients, type RecipientSearch } from "./recipients";

const user = (id: string, display_name: string, disabled = false) =>
  ({ id, username: id, display_name, disabled }) as User;
const [me, fang, na, gone] = [user("me", "Ada"), user("fang", "王芳"), user("na", "李娜"), user("gone", "王五", true)];
const entry = (id: string, last_ms: number, channel: object, write = true) =>
  [id, { channel: { id, name: id, kind: "private", last_ms, ...channel }, may: { write } } as ChannelEntry] as const;
const state = {
  me,
  users: { me, fang, gone },
  channels: Object.fromEntries([
    entry("销售部", 1, {}),
    entry("with fang", 2, { kind: "direct", direct_user_ids: ["me", "fang"] }),
    entry("group", 3, { name: "王芳, Ben", group: { user_ids: ["me", "fang", "ben"] } }),
    entry("with gone", 4, { kind: "direct", direct_user_ids: ["me", "gone"] }),
    entry("announcements", 5, {}, false),
  ]),
};
const find = (search: Partial<RecipientSearch>) =>
  findRecipients(state, {
    text: "",
    people: [],
    channelIds: [],
    titleOf: ({ channel }) => channel.name,
    ...search,
  }).map((one) => one.id);

test("without a text the latest writable conversations come first, and each person once", () => {
  expect(find({ people: [fang, na] })).toEqual(["group", "fang", "销售部", "na"]);
});

test("a name finds the person before their groups, also by pinyin and without a conversation", () => {
  expect(find({ text: "王" })).toEqual(["fang", "group"]);
  expect(find({ text: "wangfang", people: [fang] })).toEqual(["fang", "group"]);
  expect(find({ text: "lina", people: [na] })).toEqual(["na"]);
  expect(find({ text: "xsb", channelIds: ["销售部", "announcements", "not joined"] })).toEqual(["销售部"]);
});
