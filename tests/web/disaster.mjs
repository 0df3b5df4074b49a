// docs/TAKEOVER.md from the drill to the return, with a pair in Beijing and a cluster in Guangzhou. The browsers check certificates, and
// have only the CA of the first Beijing.
//
// HOLDFAST_PROGRAM   the program
// HOLDFAST_SCRATCH   an empty folder for the machines
// HOLDFAST_PORTS     16 free ports of 127.0.0.1, with spaces between them
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFileSync, rmSync } from "node:fs";
import { after, before } from "node:test";
import { setTimeout } from "node:timers/promises";
import { attach, fill, steps, texts } from "./browser.mjs";
import { Device, PASSWORD, row, write } from "./device.mjs";
import { stopAll, until } from "./machines.mjs";
import { call, gather, http, useServer } from "./people.mjs";
import { SiteMachine, startBalancer } from "./site-machines.mjs";

const { HOLDFAST_PROGRAM: program, HOLDFAST_SCRATCH: scratch, HOLDFAST_PORTS = "" } = process.env;
const ports = HOLDFAST_PORTS.split(" ").map(Number);
const machine = (name, at, folder = at) => new SiteMachine({ name, program, folder: `${scratch}/${folder}`, ports: ports.slice(3 * at) });
const pair = [0, 1].map((at) => machine("Beijing", at));
const cluster = [2, 3, 4].map((at) => machine("Guangzhou", at));
const [[north], [south], rebuilt] = [pair, cluster, machine("Beijing", 0, "rebuilt")];
const [LINK_PORT, CLOSED_PORT] = [ports[2], ports[15]];
const CUT_MS = 120_000;
const en = texts("en", "chat");
/** Anna's page stays open throughout. Bo's browser is closed when the site is lost. */
const [anna, bo] = ["anna", "bo"].map((name) => new Device(`${scratch}/${name}`));
const step = steps((t) => Promise.all([anna.describe(t), bo.describe(t)]));

let olivia;
let line;
let channel;
let bot;
let webhook;
const beforeLoss = ["before the cut", "early in the cut", "late in the cut"];
const bookmark = (node = north) => `${node.url}/c/${channel.id}`;
const bodies = async (site) => (await site.ask(olivia, "GET", `/channels/${channel.id}/messages`)).items.map(({ body }) => body);
const showsPicture = ({ page }) => until("the picture", () => page.getByAltText("photo.png").evaluate((image) => image.naturalWidth > 0));

async function drill(from, to) {
  const { good, checks } = await from.site("drill", to.name).catch((error) => assert.fail(error.stdout + error.stderr));
  assert.ok(good, JSON.stringify(checks));
}

/** A password, a bot's token and a webhook's path work unchanged. */
async function useAccounts(site) {
  await site.ask({}, "POST", "/login", { username: "bo", password: PASSWORD });
  await call(bot.token, "POST", `/channels/${channel.id}/messages`, { client_id: randomUUID(), body: `bot at ${site.name}` });
  assert.ok((await http.post(site.url + new URL(webhook.url).pathname, { data: { text: `webhook at ${site.name}` } })).ok());
  for (const sender of ["bot", "webhook"]) await row(anna.page, `${sender} at ${site.name}`).waitFor();
}

before(async () => {
  await Promise.all([north.serve(), south.serve()]);
  useServer(north.url, north.setupLink());
  const people = await gather("en", [
    ["olivia", "Olivia Park"],
    ["anna", "Anna Li"],
    ["bo", "Bo Chen"],
  ]);
  olivia = people.olivia;
  await north.site("init", north.name);
  await south.join(north);
  line = await startBalancer({ port: LINK_PORT });
  await north.site("link", south.name, "--direct");
  await south.site("link", north.name, "--direct", new URL(line.url).host);
  const member_ids = [people.anna.user.id, people.bo.user.id];
  ({ channel } = await north.ask(olivia, "POST", "/channels", { kind: "private", name: "payments", member_ids }));
  bot = await north.ask(olivia, "POST", "/bots", { name: "nightwatch", channel_ids: [channel.id] });
  webhook = await north.ask(olivia, "POST", `/channels/${channel.id}/webhooks`, { name: "monitor" });
  await north.flushTo(south);
  await Promise.all([north.addStandby(pair[1]), south.formCluster(cluster.slice(1))]);
});
after(async () => {
  await Promise.all([anna.close(), bo.close(), http.dispose()]);
  stopAll();
});

step("users work in Beijing, and the drill passes in both directions", async () => {
  await until("all addresses", async () => (await north.ask(olivia, "GET", "/me/sites")).items.flatMap((site) => site.addresses).length === 5);
  for (const [name, device] of Object.entries({ anna, bo })) {
    device.trust(north);
    await device.restart();
    await device.signIn(bookmark(), name);
    await device.cachesPageFor([...pair, ...cluster]);
  }
  await bo.close();
  const buffer = readFileSync(new URL("../fixtures/media/held.png", import.meta.url));
  await attach(anna.page, { name: "photo.png", mimeType: "image/png", buffer });
  await anna.page.locator(".fi-tray li").waitFor();
  await write(anna.page, beforeLoss[0]);
  await north.flushTo(south);
  await until("the file", async () => (await south.site("status")).site.awaited_files === 0);
  await drill(north, south);
  await drill(south, north);
});

step("the line is cut for two minutes, and Beijing goes on", async () => {
  await north.ask(olivia, "POST", `/channels/${channel.id}/planned`, { body: "scheduled", at_ms: Date.now() + CUT_MS + 30_000 });
  await north.flushTo(south);
  line.switchTo({ port: CLOSED_PORT });
  await write(anna.page, beforeLoss[1]);
  // The length of the cut is what is tested.
  await setTimeout(CUT_MS);
  await write(anna.page, beforeLoss[2]);
  assert.deepEqual(await bodies(south), beforeLoss.slice(0, 1));
});

step("Beijing is destroyed, and the open page and a bookmark lead to Guangzhou", async (t) => {
  for (const node of pair) node.signal("SIGSTOP");
  await anna.page.getByText(fill(en.link.moved, south)).waitFor();
  await bo.sendFromBookmark(t, bookmark(), "hanging site");
  for (const node of pair) {
    node.kill();
    rmSync(`${node.folder}/data`, { recursive: true });
  }
  await bo.sendFromBookmark(t, bookmark(), "dead site");
});

step("files, accounts, integrations and scheduled messages work there", async () => {
  await south.site("lost", north.name);
  await showsPicture(bo);
  await useAccounts(south);
  await row(anna.page, "scheduled").waitFor();
});

step("the bookmark works while Beijing is being rebuilt", async (t) => {
  await bo.close();
  await rebuilt.serve();
  await bo.sendFromBookmark(t, bookmark(), "empty server");
  await rebuilt.join(south, "--replace");
  await bo.sendFromBookmark(t, bookmark(), "server without a link");
  await bo.close();
});

step("pages, bookmarks and bots return without being touched", async () => {
  line.switchTo({ port: LINK_PORT });
  await rebuilt.site("link", south.name, "--direct");
  await anna.page.getByText(fill(en.link.moved_home, rebuilt)).waitFor();
  await useAccounts(rebuilt);
  await bo.restart();
  await bo.page.goto(bookmark());
  await write(bo.page, "back home");
  await until("the file", async () => (await rebuilt.site("status")).site.awaited_files === 0);
  await drill(south, rebuilt);
});

step("a bookmark of a cluster's node opens at another node", async (t) => {
  await bo.signIn(bookmark(cluster[2]), "bo");
  await bo.cachesPageFor(cluster);
  await bo.close();
  cluster[2].signal("SIGSTOP");
  await bo.sendFromBookmark(t, bookmark(cluster[2]), "cluster, hanging node");
  cluster[2].kill();
  await bo.sendFromBookmark(t, bookmark(cluster[2]), "cluster, dead node");
});

step("no message is lost or doubled", async () => {
  await south.flushTo(rebuilt);
  const [here, there] = [await bodies(rebuilt), await bodies(south)];
  assert.deepEqual(there.filter((body) => beforeLoss.includes(body)), beforeLoss);
  assert.deepEqual(here.sort(), [...new Set(there)].sort());
});
