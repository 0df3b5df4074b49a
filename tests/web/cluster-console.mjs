// An admin grows a pair into a cluster, runs it and dissolves it, in the console alone. Whoever started the nodes sends messages meanwhile.
//
// HOLDFAST_URL           origin of the pair's active node
// HOLDFAST_TOKEN         a session of the owner
// HOLDFAST_CLUSTER_FILE  a file that this test writes "join INVITATION", "files NUMBER" or "kill NUMBER" into; it is removed when that is done
//
// run: cargo nextest run --test system a_cluster_is_run_from_the_console
import assert from "node:assert/strict";
import { existsSync, renameSync, writeFileSync } from "node:fs";
import { after, before } from "node:test";
import { audit } from "./audit.mjs";
import { fill, launch, patience, screen, steps, texts } from "./browser.mjs";
import { checkPage, clusterPage } from "./cluster-page.mjs";
import { ask, call, http, signedIn } from "./people.mjs";

const { HOLDFAST_URL: ORIGIN = "", HOLDFAST_TOKEN: TOKEN = "", HOLDFAST_CLUSTER_FILE: CLUSTER_FILE = "" } = process.env;
const WAIT_MS = 60_000;
const until = patience(WAIT_MS);
const test = steps(async (t) => t.diagnostic(await page.locator("body").innerText()));
const [en, zh] = ["en", "zh-CN"].map((locale) => texts(locale, "chat", "console", "cluster", "pairing"));
const words = en.cluster;

let browser;
let page;
const problems = [];

async function open(locale) {
  const opened = await (await signedIn(browser, TOKEN, { patienceMs: WAIT_MS, locale })).newPage();
  opened.on("pageerror", (error) => problems.push(String(error)));
  await opened.goto(`${ORIGIN}/admin/pair`);
  return opened;
}

async function order(text) {
  writeFileSync(`${CLUSTER_FILE}.new`, text);
  renameSync(`${CLUSTER_FILE}.new`, CLUSTER_FILE);
  await until(text.slice(0, 10), () => !existsSync(CLUSTER_FILE));
}

const { dialog, press, row, isProtected, choose, confirm } = clusterPage(() => page, words);

/** Joins a new machine with the open dialog's invitation. The page then reloads, to be able to reach it. */
async function joinNode(number) {
  await press(en.pairing.invite.make);
  const invitation = await dialog().locator(".pr-command").innerText();
  await screen(page, "cluster-console.invitation");
  await order(`join ${invitation}`);
  await dialog().getByText(fill(words.joined, { number })).waitFor();
  await Promise.all([page.waitForEvent("load"), press(en.console.done)]);
}

before(async () => {
  browser = await launch();
  // Each browser shows its own language.
  const { user } = await ask(TOKEN, "GET", "/me");
  await call(TOKEN, "PATCH", "/me", { locale: "" }, { "if-match": `"${user.version}"` });
  page = await open("en");
});

after(async () => {
  await http.dispose();
  await browser?.close();
});

test("the pair becomes a cluster, and a third node joins", async () => {
  await press(words.convert.action, page);
  await screen(page, "cluster-console.conversion");
  await press(words.convert.action);
  await page.getByText(words.sentence.one_voter).waitFor();
  await press(words.action.add, page);
  await joinNode(3);
  await isProtected();
});

test("nodes get zones, and the leader moves to the preferred one", async () => {
  for (const [number, zone] of [
    [1, "west"],
    [2, "二号机房"],
    [3, "West"],
  ]) {
    await choose(number, "zone");
    await dialog().getByLabel(words.column.zone, { exact: true }).fill(zone);
    await confirm(en.common.save);
  }
  await press(words.action.prefer, page);
  await dialog().getByRole("radio", { name: "二号机房" }).check();
  await screen(page, "cluster-console.preferred-zone");
  await confirm(en.common.save);
  await page.getByText(fill(words.majority_zone, { zone: "west" })).waitFor();
  await row(2).getByText(words.role.leader).waitFor();
});

test("a node is drained and returned to service, and an invitation is revoked", async () => {
  await choose(2, "drain");
  await confirm(words.action.drain);
  await row(2).getByText(words.role.follower).waitFor();
  await row(2).getByText(words.may_stop).waitFor();
  const { id } = await ask(TOKEN, "POST", "/admin/cluster/invitations", { replica: true });
  const chinese = await open("zh-CN");
  for (const [on, t, locale] of [
    [page, words, "en"],
    [chinese, zh.cluster, "zh-CN"],
  ]) {
    await on.getByText(t.drained, { exact: true }).waitFor();
    await on.getByText(id).waitFor();
    await checkPage(on, `cluster-console.zones.${locale}`, until);
  }
  await clusterPage(() => chinese, zh.cluster).choose(3, "zone");
  await screen(chinese, "cluster-console.zone.zh-CN");
  await chinese.context().close();
  await press(fill(words.invitations.revoke_title, { id }), page);
  await confirm(words.invitations.revoke);
  await page.getByText(id).waitFor({ state: "detached" });
  await choose(2, "undrain");
  await confirm(words.action.undrain);
  await row(2).getByText(words.drained).waitFor({ state: "detached" });
});

test("a dead node is replaced by one in its zone", async () => {
  await order("kill 3");
  await row(3).getByText(words.state.unreachable).waitFor();
  await choose(3, "replace");
  await joinNode(4);
  await isProtected();
  await row(3).waitFor({ state: "detached" });
  await row(4).getByText("west", { exact: true }).waitFor();
});

test("a read replica joins, follows another node and is removed", async () => {
  const upstream = (number) => dialog().getByLabel(fill(words.node, { number }));
  const follows = (number) => row(5).getByText(fill(words.follows, { number })).waitFor();
  await press(words.action.add_replica, page);
  await upstream(4).check();
  await upstream(1).check();
  await screen(page, "cluster-console.replica-invitation");
  await joinNode(5);
  await row(5).getByText(words.role.replica).waitFor();
  await follows(4);
  await choose(5, "upstreams");
  await upstream(4).uncheck();
  await audit(page, "cluster-console.upstreams", until);
  await confirm(en.common.save);
  await follows(1);
  const chinese = await open("zh-CN");
  await chinese.getByText(fill(zh.cluster.follows, { number: 1 })).waitFor();
  await checkPage(page, "cluster-console.replica.en", until);
  await checkPage(chinese, "cluster-console.replica.zh-CN", until);
  await chinese.context().close();
  await choose(5, "remove");
  await dialog().getByRole("textbox").fill(words.ask.remove.word);
  await confirm(words.action.remove);
  await row(5).waitFor({ state: "detached" });
});

test("the number of file copies is set", async () => {
  for (const [name, copies] of [
    [words.copies.all, 3],
    [fill(words.copies.fixed, { number: 2 }), 2],
  ]) {
    await press(words.action.copies, page);
    await dialog().getByRole("radio", { name }).check();
    await screen(page, "cluster-console.copies");
    await confirm(en.common.save);
    for (const text of [name, String(copies)]) await page.getByRole("definition").getByText(text, { exact: true }).waitFor();
  }
});

test("two nodes are removed together, and the last becomes a single server", async () => {
  await choose(2, "remove");
  await dialog().getByRole("textbox").fill(words.ask.remove.word);
  await press(words.action.remove);
  await dialog().getByText(words.errors.cluster_even_voters).waitFor();
  await dialog()
    .getByLabel(fill(words.node, { number: 4 }))
    .check();
  await screen(page, "cluster-console.removal");
  await confirm(words.action.remove);
  await press(words.action.dissolve, page);
  await press(words.action.dissolve);
  await page.getByRole("button", { name: words.convert.action }).waitFor();
});

test("a node that may have the last copy of a file is removed only by force", async () => {
  await press(words.convert.action, page);
  await press(words.convert.action);
  for (const number of [6, 7, 8]) {
    await press(words.action.add, page);
    await joinNode(number);
  }
  await isProtected();
  await order("files 7");
  for (const number of [7, 8]) await order(`kill ${number}`);
  for (const number of [7, 8]) await row(number).getByText(words.state.unreachable).waitFor();
  await choose(8, "remove");
  await dialog().getByRole("textbox").fill(words.ask.remove.word);
  await press(words.action.remove);
  await dialog().getByText(words.errors.cluster_last_copy).waitFor();
  await dialog()
    .getByText(/may be lost: [1-9]/)
    .waitFor();
  await dialog().getByLabel(words.ask.remove.force).check();
  await screen(page, "cluster-console.forced-removal");
  await confirm(words.action.remove);
  await row(8).waitFor({ state: "detached" });
});

test("a cluster that has lost its majority is recovered", async () => {
  await order("kill 6");
  await press(words.action.recover, page);
  await dialog().getByRole("textbox").fill(words.ask.recover.word);
  await screen(page, "cluster-console.recovery");
  await confirm(words.action.recover);
  await page.getByText(words.sentence.one_voter).waitFor();
  assert.deepEqual(problems, []);
});
