// A machine is rolled back, so that its backups form two histories. An owner sees them on the time axis, previews a restore of the lost
// one and gives it up; then accepts a vanished backup and confirms a restored server. In English at a desk, in Chinese on a phone.
//
// HOLDFAST_PROGRAM   the program
// HOLDFAST_SCRATCH   an empty folder for the machine and its backups
// HOLDFAST_PORTS     two free ports, separated by spaces
// HOLDFAST_CHROMIUM  the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_SCREENS   where pictures of the pages go (none if absent)
//
// run: node --test tests/web/backup-histories.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { after, before } from "node:test";
import { audit, fits } from "./audit.mjs";
import { fill, launch, screen, steps, texts } from "./browser.mjs";
import { Machine, stopAll, until } from "./machines.mjs";
import { ask, call, gather, http, signedIn, useServer } from "./people.mjs";

const { HOLDFAST_PROGRAM: program, HOLDFAST_SCRATCH: SCRATCH, HOLDFAST_PORTS = "" } = process.env;
const [port, pairPort] = HOLDFAST_PORTS.split(" ").map(Number);
assert.ok(program && SCRATCH && pairPort, "the variables must be set");
const machine = new Machine({ folder: `${SCRATCH}/server`, program, port, pairPort }).configure();
const [DATA, SHARE, IMAGE] = [`${machine.folder}/data`, `${SCRATCH}/share`, `${SCRATCH}/image`];
const STORED = "/admin/backups?tab=stored";
const PHONE = { locale: "zh-CN", hasTouch: true, isMobile: true, viewport: { width: 390, height: 800 } };
const [en, zh] = ["en", "zh-CN"].map((locale) => texts(locale, "console", "overview", "backups", "setup"));
const words = en.backups.histories;

let browser;
let token;
let desk;
let phone;
let channel;

const step = steps(async (t) => {
  await screen(desk, "histories-failed");
  t.diagnostic(await desk.locator("body").innerText());
});

const button = (where, name) => where.getByRole("button", { name, exact: true });
const says = (where, text) => where.getByText(text).filter({ visible: true }).first().waitFor();
const listing = () => ask(token, "GET", "/admin/backups/targets/share/backups");
const hasAlarm = async (code) => (await ask(token, "GET", "/admin/backups")).alarms.some((alarm) => alarm.code === code);

async function look(page, name) {
  await fits(page, name, until);
  await audit(page, `histories-${name}.${page === phone ? "zh" : "en"}`, until);
}

async function visit(path, name, textOf) {
  for (const [page, t] of [[phone, zh], [desk, en]]) {
    await page.goto(`${machine.url}${path}`);
    await says(page, textOf(t));
    await look(page, name);
  }
}

async function sendAndBackUp(...bodies) {
  for (const body of bodies) await call(token, "POST", `/channels/${channel}/messages`, { client_id: crypto.randomUUID(), body });
  machine.command("backup", "now");
}

async function whileStopped(change) {
  const ended = once(machine.child, "exit");
  machine.kill();
  await ended;
  change();
  await machine.serve();
}

before(async () => {
  browser = await launch();
  await machine.serve();
  useServer(machine.url, machine.setupLink());
  const people = await gather("en", [["olivia", "Olivia Stone"], ["xiaoyu", "林晓雨"]]);
  token = people.olivia.token;
  await call(token, "PATCH", `/users/${people.xiaoyu.user.id}`, { role: "admin" }, { "if-match": '"1"' });
  await call(people.xiaoyu.token, "PATCH", "/me", { locale: "zh-CN" }, { "if-match": '"2"' });
  channel = (await ask(token, "POST", "/channels", { kind: "public", name: "orders" })).channel.id;
  desk = await (await signedIn(browser, token, { patienceMs: 30_000 })).newPage();
  phone = await (await signedIn(browser, people.xiaoyu.token, { patienceMs: 30_000, ...PHONE })).newPage();
});

after(async () => {
  await http.dispose();
  await browser?.close();
  stopAll();
});

step("one history is one lane, and needs no explanation", async () => {
  mkdirSync(SHARE);
  machine.command("backup", "target", "add", "share", "--directory", SHARE);
  await sendAndBackUp("Order 1");
  await sendAndBackUp("Order 2");
  await visit(STORED, "plain", (t) => t.backups.histories.list);
  assert.equal(await desk.locator(".bk-lane").count(), 1);
  assert.equal(await desk.getByText(words.meaning.current).count(), 0);
});

step("a rolled-back machine starts a second history, and the Overview leads to it", async () => {
  await whileStopped(() => execFileSync("cp", ["-a", DATA, IMAGE]));
  await sendAndBackUp("Order 3", "订单 4（加急）");
  await whileStopped(() => {
    rmSync(DATA, { recursive: true });
    execFileSync("mv", [IMAGE, DATA]);
  });
  await sendAndBackUp("People go on writing");
  await until("the alarm", () => hasAlarm("backup_last_copy"));
  await visit("/admin/backups", "alarm", (t) => t.backups.alarm.backup_last_copy.do);
  await visit(STORED, "two", (t) => t.backups.histories.merge);
  await visit("/admin", "overview", (t) => t.overview.finding.backup_last_copy.text);
  await button(desk, en.overview.act.stored_backups).click();
  await says(desk.getByRole("table"), en.backups.mark.last_copy);
  assert.deepEqual([await desk.locator(".bk-lane").count(), await desk.locator(".bk-branch").count()], [2, 1]);
});

step("a span that is chosen by keyboard is previewed in its history", async () => {
  const [lost] = (await listing()).histories;
  await desk.locator(".bk-lane").first().press("End");
  await desk.keyboard.press("Enter");
  await desk.getByLabel(en.restore.as_of, { exact: true }).waitFor();
  await look(desk, "by-time");
  await button(desk, en.backups.restore.look).click();
  await says(desk, fill(en.histories.restored, { name: fill(en.histories.name, { number: 1, id: lost.id }) }));
  await look(desk, "review");
});

step("a last copy cannot be unpinned, until its records are given up by their count", async () => {
  const [lost] = (await listing()).histories;
  await desk.goto(`${machine.url}${STORED}&backup=${lost.newest}`);
  assert.ok(await button(desk, en.backups.stored.unpin).isDisabled());
  await button(desk.getByRole("dialog"), en.common.close).click();
  await button(desk, words.give_up.open).click();
  const records = fill(words.records_other, { number: lost.records_lacking });
  const confirm = button(desk.getByRole("dialog"), fill(words.give_up.confirm, { records }));
  await confirm.waitFor();
  await look(desk, "give-up");
  await confirm.click();
  await says(desk, words.meaning.accepted);
  assert.ok((await listing()).backups.every((backup) => !backup.last_copy));
  await until("the end of the alarm", async () => !(await hasAlarm("backup_last_copy")));
});

step("a vanished backup is accepted", async () => {
  await sendAndBackUp("Order 5");
  const { name } = (await listing()).backups.at(-1);
  await whileStopped(() => rmSync(`${SHARE}/manifests/${name}.json`));
  await until("the alarm", () => hasAlarm("backups_vanished"));
  await visit(STORED, "vanished", (t) => t.backups.alarm.backups_vanished.do);
  const accept = fill(words.vanished.confirm, { backups: fill(words.backups_one, { number: 1 }) });
  await button(desk, accept).click();
  await button(desk.getByRole("dialog"), accept).click();
  await desk.getByText(en.backups.alarm.backups_vanished.do).waitFor({ state: "hidden" });
  await until("the end of the alarm", async () => !(await hasAlarm("backups_vanished")));
});

step("a restored server is confirmed as the replacement", async () => {
  await whileStopped(() => {
    // An unencrypted backup has no configuration, and the machine must keep its ports.
    const configuration = readFileSync(`${DATA}/holdfast.toml`);
    machine.command("restore", "--from", SHARE, "--force");
    writeFileSync(`${DATA}/holdfast.toml`, configuration);
  });
  ({ token } = await ask(null, "POST", "/login", { username: "olivia", password: "harbour lantern violet 42", device: "test" }));
  await sendAndBackUp("After the restore");
  await until("the alarm", () => hasAlarm("restore_unconfirmed"));
  desk = await (await signedIn(browser, token, { patienceMs: 30_000 })).newPage();
  await desk.goto(`${machine.url}/admin/backups`);
  await button(desk, words.replacement.open).click();
  await says(desk, words.replacement.text);
  await look(desk, "replacement");
  await button(desk, words.replacement.confirm).click();
  await until("the end of the alarm", async () => !(await hasAlarm("restore_unconfirmed")));
});
