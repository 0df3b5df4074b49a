// @vitest-environment happy-dom
import i18next from "i18next";
import { beforeAll, expect, test } from "vitest";
import { needTexts, setLocale, startI18n } from "../../../i18n";
import "../../texts";
import type { ClusterNode, ClusterStatus } from "./calls";
import { lagOf, roleOf, sentence, warnings } from "./status";

/** A cluster of `count` voters in sync, but for the changes to some nodes, by number. */
function cluster(count: number, more: Partial<ClusterStatus>, changes: Record<number, Partial<ClusterNode>> = {}) {
  const nodes = Array.from({ length: count }, (_, index) => ({
    number: index + 1,
    this: index === 0,
    voter: true,
    trouble: null,
    heard_ms_ago: 10,
    applied_index: 100,
    ...changes[index + 1],
  }));
  const usual: Partial<ClusterStatus> = { condition: "exposed", leader: 1, tolerated_failures: 0, broken_links: [] };
  return { ...usual, nodes, ...more } as ClusterStatus;
}

const gone = { trouble: "unreachable" } as const;

beforeAll(async () => {
  await startI18n();
  await needTexts("cluster");
});

test.each([
  [
    cluster(3, { broken_links: [[2, 3]] }),
    "Not all nodes reach each other; one more failure makes the cluster read-only.",
  ],
  [cluster(3, { files_lost: 1, tolerated_failures: 1 }), "Files are lost; 1 more node may fail."],
  [
    cluster(5, { tolerated_for_writes: 1 }, { 2: gone }),
    "Node 2 is not responding; one more failure may make files unavailable.",
  ],
  [
    cluster(3, { condition: "protected", tolerated_failures: 1 }),
    "All 3 voters are in sync, and any one of them may fail.",
  ],
  [
    cluster(6, { condition: "protected", tolerated_failures: 2 }, { 6: { voter: false } }),
    "All 5 voters are in sync, and any 2 of them may fail.",
  ],
  [
    cluster(4, {}, { 2: gone, 4: { ...gone, voter: false } }),
    "Node 2 is not responding; one more failure makes the cluster read-only.",
  ],
  [
    cluster(5, { tolerated_failures: 1 }, { 2: gone, 5: { trouble: "files_missing" } }),
    "Nodes 2, 5 are not in sync; 1 more node may fail.",
  ],
  [
    cluster(3, { tolerated_failures: 1 }, { 1: { trouble: "files_missing" }, 3: { trouble: "files_missing" } }),
    "Nodes 1, 3 are checking or copying their files; 1 more node may fail.",
  ],
  [cluster(3, { tolerated_failures: 1, changing: true }), "The voters are being changed; 1 more node may fail."],
  [
    cluster(2, {}, { 2: { voter: false } }),
    "The cluster has only one voter; add nodes until there are three to survive a failure.",
  ],
  [
    cluster(3, { condition: "read_only" }, { 2: gone, 3: gone }),
    "Only 1 of 3 voters is reachable, and 2 are needed to send messages.",
  ],
  [
    cluster(3, { condition: "read_only" }, { 2: gone }),
    "This node cannot reach a leader that has a majority, so messages cannot be sent here.",
  ],
  [
    cluster(3, { condition: "read_only", disks_full: true }),
    "The disks of a majority of the voters are full, so messages cannot be sent.",
  ],
])("the status in one sentence, case %#", async (status, expected) => {
  await setLocale("en", false);
  expect(sentence(status, i18next.t)).toBe(expected);
});

test("lost files are a warning", async () => {
  await setLocale("en", false);
  expect(warnings(cluster(3, { condition: "protected", files_lost: 0 }), i18next.t)).toEqual([]);
  expect(warnings(cluster(3, { files_lost: 2 }), i18next.t)).toEqual([
    "All copies of 2 files are lost. Only a backup can bring them back.",
  ]);
});

test("two copies are a warning only if two nodes may fail", async () => {
  await setLocale("en", false);
  expect(warnings(cluster(3, { file_copies: 2, tolerated_for_writes: 1 }), i18next.t)).toEqual([]);
  expect(warnings(cluster(5, { file_copies: 2, tolerated_for_writes: 2 }), i18next.t)).toEqual([
    "Files have only two copies, so some cannot be opened while two nodes are down.",
  ]);
});

test("the sentence in Chinese", async () => {
  await setLocale("zh-CN", false);
  expect(sentence(cluster(3, {}, { 3: { trouble: "disk_full" } }), i18next.t)).toBe(
    "节点 3 的磁盘即将写满；再有一个节点发生故障，集群将变为只读。",
  );
});

test("lag is measured against the most advanced node, and is unknown for a node that has not reported", () => {
  const never = { voter: false, heard_ms_ago: null, applied_index: 0 };
  const status = cluster(
    4,
    { leader: 2 },
    { 1: { applied_index: 97, heard_ms_ago: null }, 3: never, 4: { voter: false, replica: true } },
  );
  expect(status.nodes.map((node) => [roleOf(node, status), lagOf(node, status)])).toEqual([
    ["follower", 3],
    ["leader", 0],
    ["learner", null],
    ["replica", 0],
  ]);
});
