// With no shell beyond starting the processes: one server, then a pair, then three nodes; a node dies and is replaced; a rolling
// update. Two people chat and send files all the while, and no send fails.
//
// HOLDFAST_PROGRAM   the program
// HOLDFAST_SCRATCH   an empty folder for the four machines
// HOLDFAST_PORTS     eight free ports of 127.0.0.1, with spaces between them
//
// run: cargo nextest run --test system one_server_grows_into_a_cluster
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { fill, launch, patience, screen, steps, texts } from "./browser.mjs";
import { Chatter } from "./chatter.mjs";
import { checkPage, clusterPage } from "./cluster-page.mjs";
import { FIRST_VERSION, Installation, Releases } from "./installations.mjs";
import { stopAll } from "./machines.mjs";
import { ask, call, gather, http, signedIn, useServer } from "./people.mjs";

const { HOLDFAST_PROGRAM: PROGRAM, HOLDFAST_SCRATCH: SCRATCH, HOLDFAST_PORTS = "" } = process.env;
const WAIT_MS = 120_000;
const NEXT_VERSION = "9.0.0";
const until = patience(WAIT_MS);
const [en, zh] = ["en", "zh-CN"].map((locale) => texts(locale, "console", "cluster", "pairing", "setup", "update"));

const ports = HOLDFAST_PORTS.split(" ").map(Number);
const releases = new Releases(`${SCRATCH}/releases`, PROGRAM);
const bundle = releases.pack(NEXT_VERSION);
const machines = [0, 1, 2, 3].map(
  (index) =>
    new Installation({ releases, folder: `${SCRATCH}/node-${index + 1}`, port: ports[2 * index], pairPort: ports[2 * index + 1] }),
);
const [first, second, third, fourth] = machines;

let browser;
let token;
let channel;
/** The console. */
let page;
let chatters = [];
const { dialog, press, row, isProtected, choose, confirm } = clusterPage(() => page, en.cluster);

/** A chat from this node with the nodes that it has connected to. `prepare` gets the page before it loads. */
async function watchedChat({ url }, prepare) {
  const chat = await (await signedIn(browser, token, { patienceMs: WAIT_MS })).newPage();
  const sockets = [];
  chat.on("websocket", (socket) => sockets.push(socket));
  await prepare(chat);
  await chat.goto(`${url}/c/${channel}`);
  const isOn = (machine) => sockets.at(-1)?.url().includes(`:${machine.port}/`);
  /** Waits for a message on the latest socket. The page may be scrolled up to the first unread one, and not show it. */
  const isLive = () => sockets.at(-1).waitForEvent("framereceived", ({ payload }) => payload.includes(" says "));
  return { chat, isOn, isLive };
}

const step = steps(async (t) => {
  for (const opened of browser.contexts().flatMap((context) => context.pages())) {
    t.diagnostic(`${opened.url()} says:\n${(await opened.locator("body").innerText()).slice(-2_000)}`);
  }
  for (const machine of machines.filter(({ child }) => child)) t.diagnostic(`${machine.url} says:\n${machine.said()}`);
});

/** A step after which both people still get messages and files through. */
const test = (name, act) =>
  step(name, async () => {
    await act();
    await Promise.all(chatters.map((chatter) => chatter.sendsMore(until)));
  });

async function open(session, url, locale = "en") {
  const opened = await (await signedIn(browser, session, { patienceMs: WAIT_MS, locale })).newPage();
  await opened.goto(url);
  return opened;
}

/** Starts a machine, and joins it on its setup page with an invitation from the console's open dialog. */
async function join(machine, kind) {
  await machine.serve();
  await press(en.pairing.invite.make);
  const invitation = await dialog().locator(".pr-command").innerText();
  const setup = await browser.newPage({ ignoreHTTPSErrors: true, locale: "en" });
  setup.setDefaultTimeout(WAIT_MS);
  await setup.goto(`${machine.url}/setup`);
  await setup.getByLabel(en.setup.code, { exact: true }).fill(machine.setupCode());
  await press(en.common.next, setup);
  await setup.getByRole("radio", { name: en.setup.purpose.join }).check();
  await press(en.common.next, setup);
  await setup.getByRole("radio", { name: en.setup.purpose[kind] }).check();
  await press(en.common.next, setup);
  await setup.getByLabel(en.setup.join.invitation, { exact: true }).fill(invitation);
  await press(en.common.next, setup);
  await press(en.setup.join.start, setup);
  await setup.getByRole("heading", { name: en.setup.join[`${kind}_done`] }).waitFor();
  await setup.close();
}

/** The console reloads afterwards, to be able to reach the new node. */
async function joinCluster(machine) {
  await join(machine, "cluster");
  await Promise.all([page.waitForEvent("load"), press(en.console.done)]);
  await isProtected();
}

const versions = () => new Set([first, second, fourth].map((machine) => machine.version()));

async function beginUpdate() {
  await page.goto(`${first.url}/admin/updates`);
  const uploaded = page.waitForResponse(/\/update\/bundle$/);
  await page.locator('input[type="file"]').setInputFiles(bundle);
  await uploaded;
  await press(fill(en.update.begin, { version: NEXT_VERSION }), page);
  await dialog().getByLabel(en.update.agree.backup.label).check();
  await screen(page, "cluster-growth.plan");
  await confirm(en.update.begin_now);
}

before(async () => {
  browser = await launch();
  await first.serve();
  useServer(first.url, first.setupLink());
  const { olivia, wei } = await gather("en", [
    ["olivia", "Olivia Stone"],
    ["wei", "王伟"],
  ]);
  token = olivia.token;
  // Each browser shows its own language.
  await call(token, "PATCH", "/me", { locale: "" }, { "if-match": `"${olivia.user.version}"` });
  channel = (await ask(token, "POST", "/channels", { kind: "public", name: "growth" })).channel.id;
  await call(wei.token, "PUT", `/channels/${channel}/members/${wei.user.id}`, {});
  for (const person of [olivia, wei]) {
    chatters = [...chatters, await Chatter.start(await open(person.token, `${first.url}/c/${channel}`), person.user.username)];
  }
  page = await open(token, `${first.url}/admin/pair`);
});

after(async () => {
  await Promise.allSettled(chatters.map((chatter) => chatter.stop()));
  await http.dispose();
  await browser?.close();
  stopAll();
});

test("one server becomes a pair", async () => {
  await page.getByRole("button", { name: en.pairing.add.standby, exact: true }).first().click();
  await join(second, "standby");
  await confirm(en.console.done);
  // A page from before the pair may not connect to the standby, and would reload itself in the middle of a message.
  for (const chatter of chatters) await chatter.visit(`${first.url}/c/${channel}`);
});

test("a page that reaches only the standby works, and moves to the active node when it can", async () => {
  const { chat, isOn, isLive } = await watchedChat(second, (opened) => opened.route(`${first.url}/**`, (route) => route.abort()));
  await until("a socket to the standby", () => isOn(second));
  await isLive();
  await chat.unrouteAll();
  await until("a socket to the active node", () => isOn(first));
  await isLive();
  await chat.context().close();
});

test("the pair becomes a cluster of three", async () => {
  await press(en.cluster.convert.action, page);
  await press(en.cluster.convert.action);
  await page.getByText(en.cluster.sentence.one_voter).waitFor();
  await press(en.cluster.action.add, page);
  await joinCluster(third);
  await chatters[0].visit(`${first.url}/c/${channel}`);
  await chatters[1].visit(`${third.url}/c/${channel}`);
});

test("pages of one browser from different nodes move to the same node", async () => {
  const sameBrowser = (opened) => opened.addInitScript(() => localStorage.setItem("holdfast.browser", "one"));
  const pages = [await watchedChat(first, sameBrowser), await watchedChat(second, sameBrowser)];
  await until("the same node", () => machines.some((machine) => pages.every(({ isOn }) => isOn(machine))));
  for (const { chat, isLive } of pages) {
    assert.equal(await chat.locator('.ch-banner:not([data-phase="fine"])').count(), 0);
    await isLive();
    await chat.context().close();
  }
});

test("a node dies and is replaced", async () => {
  third.kill();
  await row(3).getByText(en.cluster.state.unreachable).waitFor();
  await choose(3, "replace");
  await joinCluster(fourth);
  await row(3).waitFor({ state: "detached" });
});

test("a rolling update is cancelled", async () => {
  await beginUpdate();
  await press(en.update.rollout.cancel, page);
  await confirm(en.update.back.confirm);
  await page.getByText(fill(en.update.rollout.text.rolled_back, { from: FIRST_VERSION, to: NEXT_VERSION })).waitFor();
  assert.deepEqual(versions(), new Set([FIRST_VERSION]));
  await isProtected();
});

test("one bundle updates every node, also the one that the console talks to", async () => {
  const values = { version: NEXT_VERSION, before: FIRST_VERSION };
  await beginUpdate();
  await page.getByRole("list", { name: en.update.rollout.progress }).getByText(en.update.rollout.node.updated).first().waitFor();
  await screen(page, "cluster-growth.rollout");
  await until("the last node", () => !versions().has(FIRST_VERSION));
  await page.getByText(fill(en.update.now.accept.text, values)).waitFor();
  const chinese = await open(token, `${second.url}/admin/updates`, "zh-CN");
  await chinese.getByText(fill(zh.update.now.accept.text, values)).waitFor();
  await checkPage(chinese, "cluster-growth.updated.zh-CN", until);
  await chinese.context().close();
  await press(en.update.accept.open, page);
  await press(en.update.accept.confirm);
  await page.getByText(en.update.now.idle.name).waitFor();
  await isProtected();
});

step("no send has failed, and every node has each message and file once", async () => {
  await Promise.all(chatters.map((chatter) => chatter.stop()));
  const sent = chatters.flatMap((chatter) => chatter.sent);
  for (const chatter of chatters) {
    for (const other of chatters) await chatter.shows(other.sent.at(-1));
    assert.deepEqual(chatter.problems, []);
  }
  for (const { url } of [first, second, fourth]) {
    useServer(url);
    const stored = [];
    for (let seq = 0; ; seq = stored.at(-1).seq) {
      const path = `/channels/${channel}/messages?after=${seq}&limit=100`;
      const { items } = await ask(token, "GET", path, undefined, { "holdfast-consistency": "strong" });
      if (items.length === 0) break;
      stored.push(...items);
    }
    const written = stored.filter(({ body }) => body);
    assert.deepEqual(written.map(({ body }) => body).sort(), [...sent].sort(), url);
    for (const { seq, body, files = [] } of written) {
      const download = async ({ id }) => (await call(token, "GET", `/channels/${channel}/messages/${seq}/files/${id}`)).text();
      assert.deepEqual(await Promise.all(files.map(download)), Chatter.filesOf(body), `${body} on ${url}`);
    }
  }
});
