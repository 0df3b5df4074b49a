// What keeps data safe and private, as administrators meet it: paused integrations, missing files, syslog, codes that work once, the
// last copy of a file, the checklist after a restore, and a full disk. One works in English at a desk, one in Chinese on a phone.
//
// HOLDFAST_PROGRAM   the program
// HOLDFAST_SCRATCH   an empty folder for two machines and their backups
// HOLDFAST_PORTS     four free ports, separated by spaces
// HOLDFAST_CHROMIUM  the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_SCREENS   where pictures of the pages go (none if absent)
//
// run: node --test tests/web/data-safety.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHmac, randomBytes } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { after, before } from "node:test";
import { createServer } from "node:tls";
import { audit, fits } from "./audit.mjs";
import { fill, launch, screen, steps, texts } from "./browser.mjs";
import { Machine, stopAll, until } from "./machines.mjs";

const { HOLDFAST_PROGRAM: program, HOLDFAST_SCRATCH: SCRATCH, HOLDFAST_PORTS = "" } = process.env;
const ports = HOLDFAST_PORTS.split(" ").map(Number);
assert.ok(program && SCRATCH && ports.length === 4, "the variables must be set");
const [first, second] = ["first", "second"].map((name, at) =>
  new Machine({ folder: `${SCRATCH}/${name}`, program, port: ports[2 * at], pairPort: ports[2 * at + 1] }).configure(),
);
await first.serve();
// `people.mjs` reads these when it is loaded.
Object.assign(process.env, { HOLDFAST_URL: first.url, HOLDFAST_SETUP_LINK: first.setupLink() });
const { ask, call, gather, http, send, signedIn } = await import("./people.mjs");

const parts = "chat console overview pairing backups system security webhooks moderation setup entry".split(" ");
const [en, zh] = [texts("en", ...parts), texts("zh-CN", ...parts)];
const PHONE = { locale: "zh-CN", hasTouch: true, isMobile: true, viewport: { width: 390, height: 800 } };
const PASSWORD = "harbour lantern violet 42";
const NEW_PASSWORD = "meadow compass amber 77";
const SHARE = `${SCRATCH}/share`;

let browser;
let people;
let desk;
let phone;
let releases;
let board;
let recoveryCodes;
/** The id of each file that was sent, by its name. */
const stored = {};

const step = steps(async (t) => {
  await Promise.all([desk, phone].map((page, index) => page && screen(page, `safety-failed-${index}`)));
  t.diagnostic(await desk?.locator("body").innerText());
});

const button = (where, name) => where.getByRole("button", { name, exact: true });
const card = (page, name) => page.getByRole("region", { name, exact: true });
const dialog = (page) => page.getByRole("dialog");
const field = (where, name) => where.getByLabel(name, { exact: true }).and(where.locator("input, textarea"));
const says = (where, text) => where.getByText(text).filter({ visible: true }).first().waitFor();
const command = (machine, ...words) => execFileSync("./holdfast", words, { cwd: machine.folder, stdio: "pipe" });
const pairStatus = async () => (await ask(people.olivia.token, "GET", "/admin/pair")).status;

async function open(token, options) {
  return (await signedIn(browser, token, { patienceMs: 30_000, ...options })).newPage();
}

async function look(page, name) {
  await fits(page, name, until);
  await audit(page, `safety-${name}.${page === phone ? "zh" : "en"}`, until);
}

/** Opens a page at the desk and on the phone, waits for a text of it, and looks for barriers. */
async function visit(path, name, textOf) {
  for (const [page, t] of [[phone, zh], [desk, en]]) {
    await page.goto(`${first.url}${path}`);
    await says(page, textOf(t));
    await look(page, name);
  }
}

async function sendFile(channel, name, bytes) {
  const { token } = people.olivia;
  const head = { "upload-length": String(bytes), "upload-metadata": `filename ${Buffer.from(name).toString("base64")}` };
  const { id } = await ask(token, "POST", "/files/uploads", undefined, head);
  const part = { "upload-offset": "0", "content-type": "application/offset+octet-stream" };
  await call(token, "PATCH", `/files/uploads/${id}`, randomBytes(bytes), part);
  await call(token, "POST", `/channels/${channel}/messages`, { client_id: crypto.randomUUID(), body: "", files: [id] });
  stored[name] = (await ask(token, "GET", "/admin/files")).largest.find((file) => file.bytes === bytes).id;
}

const pathsOf = (machine, ending) =>
  readdirSync(`${machine.folder}/data`, { recursive: true })
    .filter((path) => path.endsWith(ending))
    .map((path) => `${machine.folder}/data/${path}`);
const lose = (machine, name) => rmSync(pathsOf(machine, stored[name])[0]);

async function removeFile(where, name) {
  await where.getByRole("checkbox", { name }).check();
  await button(where, en.system.stored.remove).click();
  await button(dialog(desk), en.system.stored.remove).waitFor();
  await look(desk, "removal");
  await button(dialog(desk), en.system.stored.remove).click();
  await where.getByRole("checkbox", { name }).waitFor({ state: "hidden" });
}

/** What an authenticator app shows now. */
function codeOf(secret) {
  const bits = secret.match(/\w/g).map((letter) => "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567".indexOf(letter).toString(2).padStart(5, "0"));
  const key = Buffer.from(bits.join("").match(/.{8}/g).map((byte) => Number.parseInt(byte, 2)));
  const hash = createHmac("sha1", key).update(Math.floor(Date.now() / 30_000).toString(16).padStart(16, "0"), "hex").digest();
  return String((hash.readUInt32BE(hash[19] & 15) & 0x7fffffff) % 1e6).padStart(6, "0");
}

before(async () => {
  browser = await launch();
  people = await gather("en", [["olivia", "Olivia Stone"], ["xiaoyu", "林晓雨"], ["marc", "Marc Dubois"]]);
  const { token } = people.olivia;
  for (const { user } of [people.xiaoyu, people.marc])
    await call(token, "PATCH", `/users/${user.id}`, { role: "admin" }, { "if-match": '"1"' });
  await call(people.xiaoyu.token, "PATCH", "/me", { locale: "zh-CN" }, { "if-match": '"2"' });
  const create = async (kind, name, member_ids) => (await ask(token, "POST", "/channels", { kind, name, member_ids })).channel.id;
  releases = await create("public", "releases", [people.xiaoyu.user.id, people.marc.user.id]);
  board = await create("private", "board", [people.marc.user.id]);
  await send(null, "POST", "/login", { username: "marc", password: "not his password", device: "test" });
  desk = await open(token);
  phone = await open(people.xiaoyu.token, PHONE);
});

after(async () => {
  await http.dispose();
  await browser?.close();
  stopAll();
});

step("a suspended member is removed from a private channel for good", async () => {
  await call(people.olivia.token, "PUT", `/channels/${board}/suspensions/${people.marc.user.id}`, { seconds: 3600 });
  await desk.goto(`${first.url}/c/${board}`);
  await desk.getByRole("button", { name: en.chat.details }).click();
  const remove = button(desk, fill(en.moderation.remove_name, { name: "Marc Dubois" }));
  await remove.scrollIntoViewIfNeeded();
  await look(desk, "suspended");
  await remove.click();
  await button(dialog(desk), en.moderation.remove).click();
  await remove.waitFor({ state: "hidden" });
});

step("what a disabled administrator set up is paused, and another one takes it over", async () => {
  const { token, user } = people.marc;
  await call(token, "POST", "/bots", { name: "Deploy bot", channel_ids: [releases] });
  await call(token, "POST", `/channels/${releases}/webhooks`, { name: "值班告警" });
  await call(token, "POST", "/outgoing", { name: "Archive", url: `${first.url}/unused`, channel_ids: [releases], hears: ["changes"] });
  await call(people.olivia.token, "PATCH", `/users/${user.id}`, { disabled: true }, { "if-match": '"2"' });
  await visit("/admin/integrations", "paused", (t) => t.webhooks.bots.paused_hint);
  await until("three paused integrations", async () => (await desk.getByText(en.webhooks.paused, { exact: true }).count()) === 3);
  await button(desk, fill(en.webhooks.actions, { name: "Deploy bot" })).click();
  await desk.getByRole("menuitem", { name: en.webhooks.bots.new_token }).click();
  await button(dialog(desk), en.webhooks.bots.new_token).click();
  await says(desk, en.webhooks.bots.once);
  for (const [page, t] of [[desk, en], [phone, zh]]) {
    await page.goto(`${first.url}/c/${releases}`);
    await page.getByRole("button", { name: t.chat.details }).click();
    const readers = card(page, t.webhooks.readers.title).getByRole("listitem");
    await says(readers.filter({ hasText: "Deploy bot" }), "Olivia Stone");
    await says(readers.filter({ hasText: "Archive" }), t.webhooks.readers.paused);
    await readers.last().scrollIntoViewIfNeeded();
    await look(page, "readers");
  }
});

step("a check finds a missing file, the backup says that it lacks it, and the file is removed", async () => {
  await sendFile(releases, "installer.iso", 900_000);
  await sendFile(releases, "第三季度 报告（终稿）.pdf", 300_000);
  await sendFile(releases, "notes.bin", 20_000);
  await sendFile(board, "salaries.bin", 500_000);
  lose(first, "notes.bin");
  await desk.goto(`${first.url}/admin/files`);
  await button(desk, en.system.file_check.start).click();
  await says(card(desk, en.system.stored.missing), "notes.bin");
  mkdirSync(SHARE);
  command(first, "backup", "target", "add", "share", "--directory", SHARE);
  await call(people.olivia.token, "POST", "/admin/backups/jobs", { work: { kind: "backup", full: true } });
  await until("the backup's alarm", async () =>
    (await ask(people.olivia.token, "GET", "/admin/overview")).findings.some(({ code }) => code === "backup_files_missing"),
  );
  await visit("/admin/backups", "backup-alarm", (t) => t.backups.alarm.backup_files_missing.do);
  await visit("/admin/backups", "restore-time", (t) => t.backups.restore_time.assumed);
  await visit("/admin", "files-missing", (t) => t.overview.finding.files_missing.title);
  await visit("/admin/files", "files", (t) => t.system.room.private);
  assert.equal(await desk.getByText("salaries").count(), 0, "the name of a private file");
  await removeFile(card(desk, en.system.stored.missing), "notes.bin");
});

step("a restore of its message says that the file does not come back", async () => {
  const { token } = people.olivia;
  const { last_ms } = (await ask(token, "GET", "/admin/overview")).backups;
  await call(token, "POST", "/admin/restore/messages", { target: "share", channel_id: releases, as_of_ms: last_ms, dry_run: true });
  await visit("/admin/backups?tab=restore&what=messages", "restore-problems", (t) => t.backups.texts.problem_code.file_missing);
});

step("the audit log is sent to a syslog server, after a test", async (t) => {
  let received = "";
  // The server's own certificate is good for this address too.
  const pem = (name) => readFileSync(`${first.folder}/data/tls/${name}`, "utf8");
  const siem = createServer({ cert: pem("node.pem"), key: pem("node.pem") }, (socket) =>
    socket.on("data", (piece) => (received += piece)).on("error", () => undefined),
  );
  await new Promise((resolve) => siem.listen(0, "127.0.0.1", resolve));
  t.after(() => siem.close());
  const words = en.security.syslog;
  await desk.goto(`${first.url}/admin/audit`);
  await desk.getByRole("tab", { name: words.tab }).click();
  await field(desk, words.host).fill("tls://127.0.0.1");
  await button(desk, words.test).click();
  await says(desk, words.host_wrong);
  await field(desk, words.host).fill("127.0.0.1");
  await field(desk, words.port).fill(String(siem.address().port));
  await button(desk, words.test).click();
  await says(desk, en.security.errors.syslog_tls);
  await look(desk, "syslog-refused");
  await desk.getByRole("checkbox", { name: words.unencrypted }).check();
  await says(desk, words.unencrypted_warning);
  await look(desk, "syslog-unencrypted");
  await desk.getByRole("checkbox", { name: words.unencrypted }).uncheck();
  await field(desk, words.ca_pem).fill(pem("ca.pem"));
  await button(desk, words.test).click();
  await says(desk, words.test_good);
  await button(desk, en.common.save).click();
  await desk.getByText(words.state.sent).first().waitFor({ timeout: 90_000 });
  assert.match(received, /files\.remove/);
  await visit("/admin/audit?tab=syslog", "syslog", (t) => t.security.syslog.state.sent);
  await desk.getByRole("checkbox", { name: words.on }).uncheck();
  await button(desk, en.common.save).click();
  await says(card(desk, words.title), words.state.off);
});

step("with a second factor, a new password takes a code", async () => {
  const { token } = people.olivia;
  const { secret } = await ask(token, "POST", "/me/second-factor/secret");
  recoveryCodes = (await ask(token, "PUT", "/me/second-factor", { secret, code: codeOf(secret) })).recovery_codes;
  await desk.goto(first.url);
  await desk.getByRole("button", { name: en.nav.menu }).click();
  await desk.getByRole("menuitem", { name: en.nav.preferences }).click();
  await desk.getByRole("tab", { name: en.prefs.security }).click();
  await field(desk, en.password.current).fill(PASSWORD);
  for (const name of [en.password.new, en.password.repeat]) await field(desk, name).fill(NEW_PASSWORD);
  await button(desk, en.password.change).click();
  await says(desk, en.entry.errors.second_factor_required);
  await look(desk, "password");
  await button(desk, en.entry.use_recovery).click();
  await field(desk, en.entry.recovery).fill(recoveryCodes.pop());
  await button(desk, en.password.change).click();
  await says(desk, en.password.changed);
  await visit("/admin/audit", "audit", (t) => t.security.did.user.change_password);
  await says(phone, fill(zh.security.did.channel.create, { name: zh.security.hidden_name }));
});

step("the failed sign-in of the first minute is in the audit log", async () => {
  const failures = async () => (await ask(people.olivia.token, "GET", "/audit?action=session.failed")).items[0];
  const { index } = await until("the sum of the minute", failures);
  const attempt = { name: "Marc Dubois", address: "127.0.0.1", number: 1 };
  await visit(`/admin/audit?open=${index}`, "failed-sign-ins", (t) => fill(t.security.attempts_one, attempt));
});

step("a forced promotion asks for a new code each time", async () => {
  const { token } = people.olivia;
  const { invitation } = await ask(token, "POST", "/admin/pair/invitations", { kind: "standby" });
  second.run(`./holdfast pair join --yes '${invitation}' && ./holdfast serve`);
  await until("a protected pair", async () => (await pairStatus()).protected);
  const { settings } = await ask(token, "GET", "/admin/pair");
  await call(token, "PATCH", "/admin/pair", { auto_promote: false }, { "if-match": `"${settings.version}"` });
  await call(token, "POST", "/admin/backups/jobs", { work: { kind: "backup", full: true } });
  const { last_ms } = (await ask(token, "GET", "/admin/overview")).backups;
  await until("a backup of the pair", async () => (await ask(token, "GET", "/admin/overview")).backups.last_ms > last_ms);
  first.kill();
  lose(second, "installer.iso");
  // With a backup at hand the file would be repaired.
  execFileSync("mv", [SHARE, `${SHARE}-away`]);
  desk = await (await browser.newContext({ ignoreHTTPSErrors: true, locale: "en-US" })).newPage();
  desk.setDefaultTimeout(60_000);
  await desk.goto(`${second.url}/admin/files`);
  await field(desk, en.login.username).fill("olivia");
  await field(desk, en.login.password).fill(NEW_PASSWORD);
  await button(desk, en.login.submit).click();
  const code = field(desk, en.entry.code);
  await code.or(button(desk, en.rescue.look)).waitFor();
  await button(desk, en.rescue.look).click();
  for (const [next, answer] of [[en.rescue.look, en.rescue.new_code], [en.rescue.make, en.rescue.active]]) {
    await code.fill(recoveryCodes.pop());
    await button(desk, next).click();
    await says(desk, answer);
    assert.equal(await code.inputValue(), "");
    await look(desk, next === en.rescue.look ? "rescue" : "rescued");
  }
  await code.fill(recoveryCodes.pop());
  await button(desk, en.login.submit).click();
  await button(desk, en.system.file_check.start).click();
  await says(card(desk, en.system.stored.missing), "installer.iso");
});

step("the server with the last copy of a file is removed only after a second confirmation", async () => {
  await desk.goto(`${second.url}/admin/pair?do=remove&member=1`);
  const typed = dialog(desk).getByRole("textbox");
  await typed.fill(/“(.*)”/.exec(await dialog(desk).locator("label").innerText())[1]);
  await button(dialog(desk), en.pairing.remove.confirm).click();
  await says(dialog(desk), en.pairing.errors.pair_last_copy);
  await dialog(desk).getByRole("checkbox", { name: fill(en.pairing.remove.accept_loss_one, { files: 1 }) }).check();
  await look(desk, "last-copy");
  await button(dialog(desk), en.pairing.remove.confirm_force).click();
  await says(desk, en.pairing.does.alone);
});

step("a restore leaves a checklist", async () => {
  second.kill();
  rmSync(`${first.folder}/data`, { recursive: true });
  command(first, "restore", "--from", `${SHARE}-away`);
  rmSync(`${first.folder}/data/run/address`, { force: true });
  first.run(`exec ./holdfast serve --listen 127.0.0.1:${first.port}`);
  await first.listening();
  const signIn = async (proof) => (await ask(null, "POST", "/login", { ...proof, device: "test" })).token;
  desk = await open(await signIn({ username: "olivia", password: NEW_PASSWORD, code: recoveryCodes.pop() }));
  phone = await open(await signIn({ username: "xiaoyu", password: PASSWORD }), PHONE);
  await visit("/admin", "checklist", (t) => t.overview.checklist.dismiss);
  const checklist = card(desk, en.overview.checklist.title);
  await says(checklist, "Deploy bot");
  const task = en.overview.finding.restore_standby.title;
  await button(checklist, fill(en.overview.checklist.dismiss_named, { task })).click();
  await button(dialog(desk), en.overview.checklist.dismiss).click();
  await checklist.getByText(task).waitFor({ state: "hidden" });
});

step("a large file is removed while the disk is full", async () => {
  first.kill();
  await until("the server has ended", () => first.child.signalCode);
  rmSync(`${first.folder}/data/run/address`);
  const reserve = "HOLDFAST_STORAGE_DISK_RESERVE_MIB=1048576 HOLDFAST_STORAGE_DISK_RESERVE_PERCENT=50";
  first.run(`${reserve} ./holdfast serve --listen 127.0.0.1:${first.port}`);
  await first.listening();
  await desk.goto(`${first.url}/admin`);
  await says(desk, en.overview.finding.disk_full.title);
  await button(desk, en.overview.act.files).first().click();
  await removeFile(card(desk, en.system.stored.largest), "installer.iso");
  await says(desk, en.system.stored.freed.split("{{")[0]);
  assert.deepEqual(pathsOf(first, stored["installer.iso"]), []);
});
