import { expect, test } from "vitest";
import { progressOf, sentenceOf, type Unfinished } from "./rollout";

const BEGUN = { from: "1", to: "2", started_ms: 1, node: null, nodes: [], cancelled: false, error: null };

test.each<[Pick<Unfinished, "phase"> & Partial<Unfinished>, string, string]>([
  [{ phase: "preparing" }, "111", "preparing: pending pending pending"],
  [{ phase: "updating", node: 3, nodes: [2, 3] }, "121", "updating: pending updated updating"],
  [{ phase: "updating", nodes: [2] }, "111", "waiting: pending updated pending"],
  [{ phase: "updating", node: 2, nodes: [2], cancelled: true }, "111", "cancelled: pending updating pending"],
  [
    { phase: "rolling_back", node: 3, nodes: [2, 3], cancelled: true },
    "122",
    "rolling_back: previous updated rolling_back",
  ],
])("the sentence and each node's progress, case %#", (more, versions, expected) => {
  const rollout = { ...BEGUN, ...more };
  const nodes = [...versions].map((version, index) => progressOf({ number: index + 1, version }, rollout));
  expect(`${sentenceOf(rollout)}: ${nodes.join(" ")}`).toBe(expected);
});
