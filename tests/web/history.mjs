// A company imports its Mattermost history in the console, an imported person finds it, and it is exported again.
//
// HOLDFAST_PROGRAM   the binary
// HOLDFAST_SCRATCH   an empty folder
// HOLDFAST_PORTS     two free ports of 127.0.0.1, separated by a space
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { after } from "node:test";
import { audit, fits } from "./audit.mjs";
import { fill, launch, screen, steps, texts } from "./browser.mjs";
import { FILE, writeExport } from "./history-fixture.mjs";
import { Machine, stopAll, until } from "./machines.mjs";
import { ask, call, gather, signedIn, useServer } from "./people.mjs";

const { HOLDFAST_PROGRAM: program, HOLDFAST_SCRATCH: folder, HOLDFAST_PORTS = "" } = process.env;
const [port, pairPort] = HOLDFAST_PORTS.split(" ");
const PASSWORD = "granite meadow copper 17";
const PHONE = { width: 390, height: 844 };
const [en, zh] = ["en", "zh-CN"].map((locale) => texts(locale, "chat", "staff", "transfer", "compliance", "exports", "files", "threads", "writing", "security"));
const t = en.transfer;
const machine = new Machine({ folder, program, port, pairPort }).configure();
const base = machine.url;
const browser = await launch();
const errors = [];
let people;
let admin;
let phone;
let chat;
const step = steps(async (test) => {
  for (const page of browser.contexts().flatMap((context) => context.pages())) test.diagnostic((await page.locator("body").innerText()).slice(-2_000));
});
after(async () => {
  await browser.close();
  stopAll();
});

const api = (...request) => ask(people.olivia.token, ...request);
const cli = (args, input) => execFileSync("./holdfast", args, { cwd: folder, env: {}, input, stdio: "pipe" });
const button = (name, where = admin) => where.getByRole("button", { name, exact: true });
const sees = (text, where = admin) => where.getByText(text).first().waitFor();
const choose = (file) => admin.locator("input[type=file]").setInputFiles(file);
const decide = (name, decision) => admin.getByRole("radiogroup", { name }).getByLabel(decision).press("Space");
const message = (text) => chat.locator("#messages article[data-seq]").filter({ hasText: text });

async function open(token, path, options) {
  const context = token ? await signedIn(browser, token, { patienceMs: 45_000, ...options }) : await browser.newContext({ ignoreHTTPSErrors: true, locale: "en", timezoneId: "UTC" });
  const page = await context.newPage();
  page.on("pageerror", (error) => errors.push(error));
  await page.goto(base + path);
  return page;
}

async function confirm(name, page = admin) {
  await button(name, page).click();
  await button(name, page.getByRole("dialog")).click();
  await page.getByRole("dialog").waitFor({ state: "hidden" });
}

async function look(page, name) {
  await fits(page, name, until);
  await audit(page, `history-${name}`, until);
}

async function download(control) {
  const [file] = await Promise.all([control.page().waitForEvent("download"), control.click()]);
  return file.path();
}

/** Downloads and verifies the page's export, and checks its number of messages. */
async function checkExport(page, scope, messages, options = []) {
  await sees(fill(en.exports.state.done, { scope: en.exports.scope[scope] }), page);
  await sees(`Messages: ${messages} ·`, page);
  cli(["export", "verify", await download(page.getByRole("link", { name: /^Download/ })), ...options]);
}

step("a truncated archive is refused by name", async () => {
  await machine.serve();
  useServer(machine.url, machine.setupLink());
  people = await gather("en", [["olivia", "Olivia Stone"], ["sam", "Sam Reed"], ["xiaoyu", "林晓雨"]]);
  const { channel } = await api("POST", "/channels/direct", { user_id: people.xiaoyu.user.id });
  await api("POST", `/channels/${channel.id}/messages`, { client_id: randomUUID(), body: "Sent during the pilot" });
  // An admin whom the owner created could not approve the owner's export.
  cli(["user", "add", "zhou", "--role", "admin", "--password-stdin"], PASSWORD);
  people.zhou = await ask(null, "POST", "/login", { username: "zhou", password: PASSWORD });
  await call(people.zhou.token, "POST", "/me/password", { current_password: PASSWORD, new_password: `new ${PASSWORD}` });
  admin = await open(people.olivia.token, "/admin/transfer");
  const buffer = readFileSync(writeExport(`${folder}/first`, { later: false })).subarray(0, 50_000);
  await choose({ name: "cut.zip", mimeType: "application/zip", buffer });
  await sees(t.errors.archive_truncated);
  await screen(admin, "history-refused");
});

step("an upload survives a lost response, and resumes after a reload", async () => {
  const offsets = [];
  let isCut = true;
  await admin.route("**/import/upload/parts*", async (route) => {
    offsets.push(Number(new URL(route.request().url()).searchParams.get("offset")));
    if (!isCut || offsets.length === 2) return route.continue();
    if (offsets.length === 1) await route.fetch();
    await route.abort();
  });
  await choose(`${folder}/first/export.zip`);
  await until("the third part", () => offsets.length >= 3);
  await sees(t.upload.retrying);
  await screen(admin, "history-upload");
  await admin.reload();
  await sees("Choose the same file to resume.");
  isCut = false;
  await choose(`${folder}/first/export.zip`);
  await sees(t.outcome.dry_run);
  assert.equal(offsets.lastIndexOf(0), 0);
  await admin.unrouteAll();
});

step("the preview adds up and explains losses, also on a phone in Chinese", async () => {
  const counts = await admin.getByRole("row", { name: t.kind.messages }).getByRole("cell").allInnerTexts();
  assert.deepEqual(counts.slice(1), ["105", "104", "1", "0"]);
  await admin.getByText(t.rule.file_missing).click();
  await sees("lost_draft.pdf");
  await sees(t.matches.was_guest);
  assert.ok(await button(t.run.start).isDisabled());
  await look(admin, "preview");
  phone = await open(people.zhou.token, "/admin/transfer", { locale: "zh-CN", viewport: PHONE });
  await sees(zh.transfer.rule.admin_role, phone);
  await look(phone, "preview-phone");
});

step("matches are rejected, confirmed and added, and the import runs", async () => {
  await decide("sam", t.matches.rejected);
  await confirm(fill(t.matches.confirm_undecided, { number: 1 }));
  await sees(t.run.outdated);
  await admin.getByText(t.manual.title).click();
  for (const [account, result] of [["nobody", t.errors.import_invalid_match], ["xiaoyu", t.rule.separate_conversation]]) {
    await admin.getByLabel(t.manual.person).fill("lin");
    await admin.getByLabel(t.manual.account).fill(account);
    await admin.keyboard.press("Enter");
    await sees(result);
    await screen(admin, `history-match-${account}`);
  }
  await confirm(t.run.start);
  await sees(t.outcome.import);
  const report = JSON.parse(readFileSync(await download(button(t.report.download))));
  assert.deepEqual([report.is_preview, report.ledger.messages.imported, report.additions.accounts], [false, 104, 2]);
  await look(admin, "report");
});

step("an open conversation is read-only, shows a later run, and opens at the finish", async () => {
  const channels = (await api("GET", "/channels")).items.map(({ channel }) => channel);
  chat = await open(people.olivia.token, `/c/${channels.find(({ name }) => name === "harbour").id}?panel=details`);
  await message("We move on Monday").waitFor();
  await sees(en.chat.importing, chat);
  await button(en.details.leave, chat).waitFor();
  assert.equal(await button(en.details.unarchive, chat).count(), 0);
  await screen(chat, "history-importing");
  await choose(writeExport(`${folder}/later`, { later: true }));
  await decide("port", t.renamed.confirmed);
  await sees(t.rule.missing_in_export);
  await admin.getByLabel(t.options.complete).click();
  await sees(t.rule.removed_as_missing);
  await look(admin, "complete");
  await confirm(t.run.start);
  await sees(t.outcome.import);
  await message("The last day in the old chat").waitFor();
  await message("We move on Friday").waitFor();
  assert.equal(await message("Daily note 99").count(), 0);
  await confirm(t.finish.action);
  await sees(t.outcome.finish);
  await chat.locator(".ch-composer textarea").waitFor();
  await chat.getByLabel(en.chat.jump_day).and(chat.locator("input")).first().fill("2016-02-07", { force: true });
  await message("lighthouse").waitFor();
  await chat.goto(`${base}/c/${channels.find(({ group }) => group).id}?panel=details`);
  await message("Between us").waitFor();
  await sees(en.chat.archived_history, chat);
  await screen(chat, "history-separate");
  await chat.context().close();
});

step("an imported person gets a password and signs in", async () => {
  await button(t.passwords.create).click();
  await button(en.staff.import.start_passwords).click();
  const password = await admin.getByRole("row", { name: "王梅" }).locator("code").innerText();
  await screen(admin, "history-passwords");
  await confirm(en.staff.import.finish);
  chat = await open(null, "/");
  const field = (name) => chat.getByLabel(name, { exact: true });
  await field(en.login.username).fill("mei");
  await field(en.login.password).fill(password);
  await button(en.login.submit, chat).click();
  await field(en.password.new).fill(PASSWORD);
  await field(en.password.repeat).fill(PASSWORD);
  await field(en.password.current).fill(password);
  await chat.keyboard.press("Enter");
  await chat.getByRole("link", { name: "port" }).first().waitFor();
});

step("they find a message of 2016, and open its thread and its file", async () => {
  await until("the search index", async () => (await api("GET", "/search?q=lighthouse")).items.length === 1);
  await chat.keyboard.press("Control+K");
  await chat.locator(".se-box").getByRole("combobox").fill("lighthouse on:2016-02-07 ");
  await chat.locator('.se-row[data-kind="hit"]', { hasText: "2016" }).click();
  const found = message("lighthouse");
  assert.equal(await found.locator("s code").innerText(), "lost_draft.pdf");
  assert.ok(readFileSync(await download(button(fill(en.files.download, FILE), found))).equals(FILE.content));
  await found.getByText(fill(en.threads.answers_one, { count: 1 })).click();
  await sees("收到，thank you", chat.getByRole("complementary", { name: en.chat.thread }));
  await screen(chat, "history-found");
});

step("they find an archived channel, and read it", async () => {
  const { channel } = await api("POST", "/channels", { kind: "public", name: "launch-2019" });
  await api("POST", `/channels/${channel.id}/messages`, { client_id: randomUUID(), body: "The plan of the launch" });
  await call(people.olivia.token, "PATCH", `/channels/${channel.id}`, { archived: true }, { "if-match": `"${channel.version}"` });
  await chat.goto(`${base}/?dialog=browse`);
  await chat.getByLabel(en.browse.archived).check();
  await sees("launch-2019", chat.getByRole("dialog"));
  await look(chat, "archived");
  await chat.getByRole("dialog").getByText("launch-2019").click();
  await message("The plan of the launch").waitFor();
  await sees(en.chat.archived, chat);
});

step("they export their own messages", async () => {
  await chat.setViewportSize(PHONE);
  await chat.goto(`${base}/?dialog=preferences`);
  await chat.getByRole("tab", { name: en.writing.tab }).click();
  await button(en.exports.start.own, chat).click();
  await checkExport(chat, "own", 103);
  await look(chat, "own-export");
});

step("exporting everything takes a second admin's approval, and is audited", async () => {
  await admin.getByRole("tab", { name: t.tab.export }).click();
  await button(en.exports.start.public).click();
  await checkExport(admin, "public", 105);
  await admin.getByLabel(en.compliance.approval.reason).fill("Annual audit 年度审计");
  await button(t.export.request).click();
  await sees(t.export.pending);
  assert.equal(await button(en.compliance.approval.approve).or(button(en.exports.start.everything)).count(), 0);
  await phone.getByRole("tab", { name: zh.transfer.tab.export }).click();
  await sees("年度审计", phone);
  await look(phone, "approval-phone");
  await confirm(zh.compliance.approval.approve, phone);
  await button(en.exports.start.everything).click();
  const key = await admin.getByRole("region", { name: t.export.key }).locator("code").innerText();
  await checkExport(admin, "everything", 107, ["--key", key]);
  await admin.getByRole("cell", { name: en.compliance.approval.state.used }).waitFor();
  await look(admin, "export");
  await admin.goto(`${base}/admin/audit`);
  await sees(fill(en.security.did.approval.approve, { person: "Olivia Stone", purpose: en.security.purpose.export }));
  await sees(fill(en.security.did.export.download, { scope: en.security.scope.everything }));
  await sees(fill(en.security.did.history.import, { file: "export.zip" }));
  assert.deepEqual(errors, []);
});
