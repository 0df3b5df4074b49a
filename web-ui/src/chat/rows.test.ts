// @vitest-environment happy-dom
import { expect, test } from "vitest";
import type { Message } from "../api/types";
import { placeRows } from "./rows";

const at = (time: string, over: Partial<Message> = {}) => {
  const created_ms = new Date(`2026-12-18T${time}`).getTime();
  return { seq: created_ms, sender_id: "1", created_ms, late: false, ...over } as Message;
};
const grouped = (messages: Message[], line: number | null = null) =>
  placeRows(messages, line).map((row) => row.grouped);

test("a name and its time stand above what was written within minutes of it, however long the row is", () => {
  const times = ["08:53:00", "08:54:30", "08:55:30", "08:56:30", "08:58:00"];
  expect(grouped(times.map((time) => at(time)))).toEqual([false, true, false, true, false]);
});

test("another sender, a new day, the line of new messages and a late one begin anew", () => {
  const rows = [at("08:53:00"), at("08:53:10", { sender_id: "2" }), at("08:53:20", { sender_id: "2" })];
  expect(grouped(rows)).toEqual([false, false, true]);
  expect(grouped(rows, rows[2]?.seq)).toEqual([false, false, false]);
  const late = at("07:00:00", { late: true });
  expect(grouped([at("08:53:00"), late, at("08:53:10")])).toEqual([false, false, false]);
  const next = { ...at("00:00:10"), created_ms: at("00:00:10").created_ms + 86_400_000 };
  expect(placeRows([at("23:59:50"), late, next], null).map((row) => row.newDay)).toEqual([true, false, true]);
});

test("a forwarded message and a notice share their header with neither the line before nor the line after", () => {
  for (const apart of [{ forwarded: { sender_id: "2", created_ms: 1 } }, { added: ["2"] }]) {
    const rows = [at("08:53:00"), at("08:53:10", apart), at("08:53:20"), at("08:53:30")];
    expect(grouped(rows)).toEqual([false, false, false, true]);
  }
});
