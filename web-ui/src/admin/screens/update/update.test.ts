import { expect, test } from "vitest";
import { isHalfWay, type Machine, next, wantedVersion } from "./plan";
import type { Offered, Run, Update } from "./types";

const offer = (version: string): Offered => ({
  version,
  build: "b",
  released: "2026-12-20",
  bytes: 1,
  signed_by: "release",
  newer: true,
  checks: [],
});
const ran = (state: Run["state"], to: string, step: Run["step"] = "watching"): Run => ({
  state,
  step,
  from: "0.1.0",
  to,
  started_ms: 1,
  ended_ms: state === "running" ? null : 2,
  error: null,
  system: null,
});
const says = (more: Partial<Update> = {}): Update => ({
  version: "0.1.0",
  build: "a",
  installed: "managed",
  mirror: "",
  offered: null,
  run: null,
  before: null,
  accepted: true,
  rollout: null,
  prepared: null,
  ...more,
});
const machine = (number: number, update: Partial<Update>, more: Partial<Machine> = {}): Machine => ({
  number,
  name: `chat-${number}`,
  url: "",
  isActive: number === 1,
  update: says(update),
  trouble: null,
  ...more,
});
const UPDATED = {
  version: "0.2.0",
  before: "0.1.0",
  accepted: false,
  offered: offer("0.2.0"),
  run: ran("done", "0.2.0"),
};
const WAITS = { offered: offer("0.2.0") };
/** What comes next, and on which machine. */
const step = (...asked: Parameters<typeof next>) => {
  const found = next(...asked);
  return "machine" in found ? `${found.step} ${found.machine.number}` : found.step;
};

test("one server: from the file to the word that it stays", () => {
  expect(step([machine(1, {})], false)).toBe("idle");
  expect(step([machine(1, WAITS)], false)).toBe("begin 1");
  expect(step([machine(1, { ...WAITS, run: ran("running", "0.2.0") })], false)).toBe("watch 1");
  expect(step([machine(1, UPDATED)], false)).toBe("accept");
  expect(step([machine(1, { ...UPDATED, before: null, accepted: true })], false)).toBe("idle");
});

test("while it restarts it does not answer, and is still watched", () => {
  const restarting = machine(1, { ...WAITS, run: ran("running", "0.2.0", "switching") }, { trouble: "silent" });
  expect(step([restarting], false)).toBe("watch 1");
});

test("a pair: the standby, protection, the active, then one word for both", () => {
  const active = machine(1, WAITS);
  expect(step([active, machine(2, WAITS)], true)).toBe("begin 2");
  expect(step([active, machine(2, { ...WAITS, run: ran("running", "0.2.0") })], false)).toBe("watch 2");
  expect(step([active, machine(2, UPDATED)], false)).toBe("protection");
  expect(step([active, machine(2, UPDATED)], true)).toBe("begin 1");
  expect(isHalfWay([active, machine(2, UPDATED)])).toBe(true);
  // The active has handed over.
  const before = machine(1, { ...WAITS, run: ran("running", "0.2.0") }, { isActive: false });
  expect(step([before, machine(2, UPDATED, { isActive: true })], false)).toBe("watch 1");
  expect(step([machine(1, UPDATED, { isActive: false }), machine(2, UPDATED, { isActive: true })], true)).toBe(
    "accept",
  );
});

test("a pair of which only one machine got the file wants it for the other one", () => {
  const found = next([machine(1, {}), machine(2, WAITS)], true);
  expect(found).toMatchObject({ step: "give", version: "0.2.0", machines: [{ number: 1 }] });
  expect(next([machine(1, {}), machine(2, { ...UPDATED, offered: null })], true)).toMatchObject({
    step: "give",
    version: "0.2.0",
    machines: [{ number: 1 }],
  });
});

test("what failed is not tried again by itself, and the other machine is left alone", () => {
  const failed = { ...WAITS, run: ran("went_back", "0.2.0") };
  expect(step([machine(1, WAITS), machine(2, failed)], true)).toBe("mend 2");
  expect(step([machine(1, { ...WAITS, run: ran("failed", "0.2.0") })], false)).toBe("mend 1");
  // A newer file is another matter.
  expect(step([machine(1, { ...failed, offered: offer("0.2.1") })], false)).toBe("begin 1");
});

test("a full disk is in the way, an older version is somebody's choice", () => {
  const checked = (code: "room" | "version") => ({
    offered: { ...offer("0.0.9"), checks: [{ code, ok: false, text: "" }] },
  });
  expect(step([machine(1, checked("room"))], false)).toBe("blocked 1");
  expect(step([machine(1, checked("version"))], false)).toBe("begin 1");
});

test("nothing begins while the other machine is silent or lacks something", () => {
  expect(step([machine(1, WAITS), machine(2, WAITS, { trouble: "silent" })], false)).toBe("answer 2");
  expect(step([machine(1, WAITS), machine(2, WAITS)], false)).toBe("protection");
});

test("machines that are updated elsewhere are named", () => {
  expect(step([machine(1, UPDATED), machine(2, { installed: "package" })], true)).toBe("by_hand 2");
  expect(step([machine(1, UPDATED), machine(2, {}, { trouble: "older" })], true)).toBe("by_hand 2");
});

test("the way back: the standby first, too, and it is over when nobody has one", () => {
  const active = machine(1, UPDATED);
  expect(next([active, machine(2, UPDATED)], true, "back")).toMatchObject({
    step: "begin",
    machine: { number: 2 },
    version: "0.1.0",
  });
  expect(step([active, machine(2, { ...WAITS, run: ran("done", "0.1.0") })], true, "back")).toBe("begin 1");
  expect(step([machine(1, WAITS), machine(2, WAITS)], true, "back")).toBe("idle");
});

test("after an update that went back, what was held for it is released", () => {
  expect(step([machine(1, { accepted: false })], false)).toBe("release");
});

test("without a file the newer of two versions is wanted, by number", () => {
  expect(wantedVersion([machine(1, { version: "0.9.0" }), machine(2, { version: "0.10.0" })])).toBe("0.10.0");
  expect(wantedVersion([machine(1, {}), machine(2, {})])).toBeNull();
});
