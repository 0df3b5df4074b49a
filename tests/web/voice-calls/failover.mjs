// A call continues without a click when its host is switched over, killed or frozen, in a pair and in a cluster.
import { allHear, newServer, openOffice, setUp, step } from "./callers.mjs";
import assert from "node:assert/strict";
import { stopAll, until } from "../machines.mjs";

const [office, branch] = [await openOffice(), await openOffice()];
let nodes;
let people;

/** Olivia and Marc speak, Olivia has her camera on, and Li is muted. `entries` are the nodes that serve their pages. */
async function startCall(entries) {
  const { olivia, marc, li, everyone, channel } = people;
  nodes[0].command("calls", "enable");
  await Promise.all(everyone.map((one, index) => one.open(one === li ? branch : office, entries[index % entries.length], channel)));
  await olivia.start();
  for (const one of [marc, li]) await one.join();
  await allHear(everyone);
  await li.control("mute");
  await olivia.control("camera_on");
  await marc.sees(olivia);
}

/** Applies the fault to the call's host, and returns that node. */
async function survive(t, name, fault) {
  const { olivia, marc, li, everyone } = people;
  for (const one of everyone) await until("an idle spare link", async () => (await one.paths()).length === 2);
  const countOpened = () => Promise.all(everyone.map(({ page }) => page.evaluate(() => devices.opened.length)));
  const opened = await countOpened();
  const { port } = await olivia.path();
  const host = nodes.find((node) => node.port === port);
  const streams = await Promise.all(everyone.map(({ page }) => page.evaluate(() => probes.streamId())));
  const startedMs = Date.now();
  const applying = fault(host);
  await Promise.all(everyone.map(({ page }, index) => page.waitForFunction((old) => probes.streamId() !== old, streams[index], { polling: 50 })));
  t.diagnostic(`from ${name} to sound for everyone: ${(await allHear(everyone, [olivia, marc])) - startedMs} ms`);
  await Promise.all([applying, marc.sees(olivia), li.sees(olivia)]);
  await allHear(everyone, [olivia, marc]);
  for (const one of everyone) await until("another host", async () => ((await one.path())?.port ?? port) !== port);
  await li.control("unmute");
  await allHear(everyone);
  await li.control("mute");
  assert.deepEqual(await countOpened(), opened, "no device is opened again");
  return host;
}

step("a pair without a witness", async (t) => {
  nodes = ["first", "second"].map(newServer);
  await nodes[0].serve();
  people = await setUp(nodes[0]);
  await nodes[0].addStandby(nodes[1]);
  await startCall([nodes[0]]);
  for (const active of nodes.toReversed()) {
    await survive(t, "the switchover command", (host) => host.json(["switchover"]));
    await until("a protected pair", async () => (await active.json(["status"])).pair.protected);
  }
  // The pages came from this node.
  await survive(t, "kill -9", (host) => host.kill());
  for (const { page } of people.everyone) await page.context().close();
  stopAll();
});

step("a cluster, of which Li reaches only one node over HTTPS", async (t) => {
  nodes = ["one", "two", "three"].map(newServer);
  await nodes[0].serve();
  people = await setUp(nodes[0]);
  await nodes[0].formCluster(nodes.slice(1));
  for (const { host } of nodes.slice(0, 2)) branch.drop(`ipproto tcp to ${host}`);
  await startCall(nodes);
  const killed = await survive(t, "kill -9", (host) => host.kill());
  await killed.serve();
  await until("a protected cluster", async () => (await killed.json(["status"])).cluster?.condition === "protected");
  await survive(t, "a freeze", (host) => host.signal("SIGSTOP"));
});
