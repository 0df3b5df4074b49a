// Two officers, one in English and one in Chinese on a phone, each set a policy, place a hold, and get a deleted message back in an
// export that the other approves. Then a person is erased, and duties are separated.
//
// HOLDFAST_PROGRAM   the binary
// HOLDFAST_SCRATCH   an empty folder
// HOLDFAST_PORTS     two free ports of 127.0.0.1, separated by a space
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { renameSync, writeFileSync } from "node:fs";
import { after } from "node:test";
import { pathToFileURL } from "node:url";
import { audit, fits } from "./audit.mjs";
import { fill, launch, screen, steps, texts } from "./browser.mjs";
import { Machine, stopAll, until } from "./machines.mjs";
import { ask, call, gather, signedIn, useServer } from "./people.mjs";

const { HOLDFAST_PROGRAM: program, HOLDFAST_SCRATCH: folder, HOLDFAST_PORTS = "" } = process.env;
const [port, pairPort] = HOLDFAST_PORTS.split(" ");
const PASSWORD = "granite meadow copper 17";
const DELETED = '=1+1,"合同" <img src=x onerror="document.title=1"><script>document.title=1</script> &amp;';
const DISCARDS = /Records: [1-9]| [1-9]\d* 条记录/;
const READ_CSV = "import csv, json, sys; print(json.dumps(list(csv.reader(open(sys.argv[1], encoding='utf-8-sig', newline='')))))";
const [en, zh] = ["en", "zh-CN"].map((locale) => texts(locale, "chat", "console", "compliance", "exports", "security", "threads", "marks", "moderation"));
const olivia = { t: en, locale: "en", channelName: "trading", viewport: { width: 1440, height: 900 } };
const zhou = { t: zh, locale: "zh-CN", channelName: "交易", viewport: { width: 390, height: 844 } };
const PAIRS = [[olivia, zhou], [zhou, olivia]];
const machine = new Machine({ folder, program, port, pairPort }).configure();
const browser = await launch();
const errors = [];
let people;
const step = steps(async (test) => {
  for (const page of browser.contexts().flatMap((context) => context.pages())) test.diagnostic((await page.locator("body").innerText()).slice(-2_000));
});
after(async () => {
  await browser.close();
  stopAll();
});

const run = (file, args, input) => execFileSync(file, args, { cwd: folder, env: { PATH: process.env.PATH }, input, encoding: "utf8", stdio: "pipe" });
const button = (where, name) => where.getByRole("button", { name, exact: true });
const sees = (where, text) => where.getByText(text).filter({ visible: true }).first().waitFor();
const post = (channelId, body, more) => ask(people.sam.token, "POST", `/channels/${channelId}/messages`, { client_id: randomUUID(), body, ...more });
const tab = ({ page, t }, name) => page.getByRole("tab", { name: t.compliance.tab[name] }).click();

function setClock(days) {
  writeFileSync(`${folder}/clock.new`, String(days));
  renameSync(`${folder}/clock.new`, `${folder}/clock`);
}

/** An admin whom the owner created would not count as a second person. */
async function addUser(username, role) {
  run("./holdfast", ["user", "add", username, "--role", role, "--password-stdin"], PASSWORD);
  people[username] = await ask(null, "POST", "/login", { username, password: PASSWORD });
  await call(people[username].token, "POST", "/me/password", { current_password: PASSWORD, new_password: `new ${PASSWORD}` });
  return people[username];
}

async function open({ token }, path, { locale, viewport }) {
  const page = await (await signedIn(browser, token, { patienceMs: 45_000, locale, viewport, reducedMotion: "reduce" })).newPage();
  page.on("pageerror", (error) => errors.push(error));
  await page.goto(machine.url + path);
  return page;
}

async function look({ page, locale }, name) {
  await fits(page, name, until);
  await screen(page, `compliance-${name}.${locale}`);
}

async function openDialog({ page }, name, where = page) {
  await button(where, name).press("Enter");
  await page.locator('[role="dialog"]:focus-within').waitFor();
  return page.getByRole("dialog");
}

async function submit(dialog, name) {
  await button(dialog, name).click();
  await dialog.waitFor({ state: "hidden" });
}

async function pick(dialog, label, name) {
  const field = dialog.getByLabel(label, { exact: true }).and(dialog.locator("input"));
  await field.fill(name);
  await dialog.page().getByRole("option", { name }).waitFor();
  await field.press("ArrowDown");
  await field.press("Enter");
}

async function request({ t }, dialog) {
  await dialog.getByLabel(t.compliance.approval.reason).fill("Case 2027-14 监管检查");
  await submit(dialog, t.compliance.request);
}

/** Approves the one pending request, whose dialog must show `terms`. */
async function approve(officer, name, terms) {
  await tab(officer, "approvals");
  const dialog = await openDialog(officer, officer.t.compliance.approval.approve);
  for (const text of terms) await sees(dialog, text);
  await look(officer, `approve-${name}`);
  await submit(dialog, officer.t.compliance.approval.approve);
}

step("the only administrator shortens a period alone, and cancels the change", async () => {
  setClock(0);
  machine.run('HOLDFAST_TEST_CLOCK_FILE="$PWD/clock" ./holdfast serve');
  await machine.listening();
  useServer(machine.url, machine.setupLink());
  people = await gather("en", [["olivia", "Olivia Stone"], ["sam", "Sam <b>Reed</b>"], ["xiaoyu", "林晓雨"]]);
  olivia.page = await open(people.olivia, "/admin/compliance", olivia);
  const { retention, approval, errors } = en.compliance;
  const row = olivia.page.getByRole("table", { name: retention.title }).getByRole("row", { name: retention.kind.direct });
  const dialog = await openDialog(olivia, en.console.edit, row);
  await dialog.getByLabel(retention.delete_after_days).fill("99999");
  await sees(dialog, errors.retention_period_invalid);
  await dialog.getByLabel(retention.delete_after_days).fill("7y");
  await sees(dialog, retention.not_days);
  assert.ok(await button(dialog, en.common.save).isDisabled());
  await dialog.getByLabel(retention.delete_after_days).fill("30");
  await sees(dialog, retention.needs_self);
  await request(olivia, dialog);
  await row.locator("button:focus").waitFor();
  await openDialog(olivia, approval.approve);
  assert.ok(await button(dialog, approval.approve).isDisabled());
  await dialog.getByLabel(approval.alone).check();
  await audit(olivia.page, "compliance-alone", until);
  await submit(dialog, approval.approve);
  await sees(row, fill(retention.deletes_other, { count: 30 }));
  await submit(await openDialog(olivia, retention.cancel), retention.cancel);
  await sees(row, en.console.none);
  zhou.page = await open(await addUser("zhou", "admin"), "/admin/compliance", zhou);
});

for (const [officer, other] of PAIRS) {
  step(`a policy is set and a hold is placed (${officer.locale})`, async () => {
    const { retention, holds, scope, name } = officer.t.compliance;
    const { id } = (await ask(people.sam.token, "POST", "/channels", { kind: "public", name: officer.channelName })).channel;
    officer.channelId = id;
    await call(people.sam.token, "PUT", `/channels/${id}/members/${people.xiaoyu.user.id}`, {});
    await post(id, "marigold question");
    await post(id, "marigold notice");
    const evidence = await post(id, DELETED);
    await tab(officer, "retention");
    const dialog = await openDialog(officer, retention.add);
    await pick(dialog, retention.kind.channel, officer.channelName);
    await dialog.getByLabel(retention.delete_after_days).fill("5");
    await sees(dialog, /Messages: 3 | 3 条消息/);
    await look(officer, "policy");
    await request(officer, dialog);
    assert.equal(await button(officer.page, officer.t.compliance.approval.approve).count(), 0);
    await look(officer, "retention");
    await approve(other, "policy", [officer.channelName, fill(other.t.compliance.retention.deletes_other, { count: 5 }), /Messages: 3 | 3 条消息/]);

    await tab(officer, "holds");
    await openDialog(officer, holds.place);
    await dialog.getByLabel(name).fill(`Inquiry ${officer.locale}`);
    await pick(dialog, scope.channels, officer === zhou ? id : officer.channelName);
    const person = dialog.getByLabel(scope.people, { exact: true }).and(dialog.locator("input"));
    await person.fill("@sam");
    await officer.page.getByRole("option", { name: "(sam)" }).waitFor();
    await dialog.getByLabel(name).press("Enter");
    await sees(dialog, scope.not_chosen);
    await look(officer, "hold-invalid");
    assert.equal(await dialog.locator("form:invalid").count(), 1);
    await person.clear();
    await person.blur();
    await look(officer, "hold");
    await submit(dialog, holds.place);
    await sees(officer.page.getByRole("region", { name: `Inquiry ${officer.locale}` }), officer.channelName);
    await look(officer, "holds");
    await call(people.sam.token, "DELETE", `/channels/${id}/messages/${evidence.seq}`, undefined, { "If-Match": `"${evidence.version}"` });
  });
}

step("a member sees the rule, and expiry clears the open page and its storage", async () => {
  const id = olivia.channelId;
  const { thread } = (await ask(people.sam.token, "POST", `/channels/${id}/messages/1/thread`)).root;
  await post(thread.id, "marigold reply");
  const chat = await open(people.xiaoyu, `/c/${id}?panel=details`, olivia);
  await sees(chat, fill(en.retention.deletes_other, { count: 5 }));
  await screen(chat, "compliance-rule");
  setClock(8);
  await until("the clock to jump", async () => (await ask(people.olivia.token, "GET", "/admin/retention")).paused === "clock");
  await post(thread.id, "a recent reply");
  await post(id, "a recent quote", { quote_seq: 2 });
  await sees(chat.locator("#messages .mk-quote"), "marigold notice");
  const notice = chat.locator('#messages article[data-seq="2"]');
  await notice.hover();
  await button(notice, en.marks.quote).click();
  await chat.getByText(fill(en.threads.answers_other, { count: 2 })).click();
  await sees(chat, "marigold reply");
  const stored = () => chat.evaluate(() => JSON.stringify([localStorage, sessionStorage]));
  assert.match(await stored(), /marigold/);
  const unread = chat.locator(`[data-row="${zhou.channelId}"][data-unread]`);
  await unread.waitFor();

  await tab(zhou, "retention");
  await submit(await openDialog(zhou, zh.compliance.retention.resume), zh.compliance.retention.resume);
  await until("no expired text", async () => !/marigold/.test((await chat.content()) + (await stored())));
  await unread.waitFor({ state: "hidden" });
  for (const text of [en.retention.older_expired, en.retention.expired, "a recent quote"]) await sees(chat.locator("#messages"), text);
  await chat.reload();
  for (const text of [en.retention.expired, "a recent reply"]) await sees(chat.locator(".th-page"), text);
  await screen(chat, "compliance-expired");

  await chat.locator(`[data-row="${zhou.channelId}"]`).click();
  await sees(chat.getByRole("log", { name: zhou.channelName }), en.retention.older_expired);
  await post(zhou.channelId, "a new start");
  await sees(chat.locator("#messages"), "a new start");
  await chat.context().close();
});

for (const [officer, other] of PAIRS) {
  step(`an approved export has the deleted message, as text (${officer.locale})`, async () => {
    const { page, t, locale, channelId } = officer;
    const { public_key } = JSON.parse(machine.command("hold", "keygen", "--out", `${locale}.key`, "--json"));
    await tab(officer, "discovery");
    const dialog = await openDialog(officer, t.compliance.discovery.request);
    await pick(dialog, t.compliance.scope.channels, officer.channelName);
    await dialog.getByLabel(t.compliance.discovery.recipient).fill(public_key);
    await look(officer, "discovery-request");
    await request(officer, dialog);
    await approve(other, "discovery", [officer.channelName, public_key]);
    await submit(await openDialog(officer, t.exports.start.discovery), t.exports.start.discovery);
    const command = await page.getByText("holdfast hold decrypt").innerText();
    const [file] = await Promise.all([page.waitForEvent("download"), page.locator("a[download]").click()]);
    await file.saveAs(`${folder}/${file.suggestedFilename()}`);
    await look(officer, "discovery");
    machine.command(...command.replace("KEYFILE", `${locale}.key`).split(" ").slice(1), "--output", `${locale}.zip`);
    run("python3", ["-m", "zipfile", "-e", `${locale}.zip`, locale]);

    const reader = await browser.newPage({ viewport: officer.viewport });
    await reader.goto(pathToFileURL(`${folder}/${locale}/index.html`).href);
    await reader.locator(`a[href="html/${channelId}-1.html"]`).first().click();
    for (const text of [DELETED, "marigold notice", people.sam.user.display_name]) await sees(reader, text);
    assert.equal(await reader.locator("script, img").count(), 0);
    await screen(reader, `compliance-export.${locale}`);
    await reader.close();
    const cells = JSON.parse(run("python3", ["-c", READ_CSV, `${locale}/csv/${channelId}.csv`])).flat();
    assert.ok(cells.includes(`'${DELETED}`), cells.join("|"));
    assert.deepEqual(cells.filter((cell) => /^[=+@]/.test(cell)), []);
  });
}

step("an override starts from the inherited periods, and its preview counts preserved versions", async () => {
  await ask(people.olivia.token, "PUT", "/admin/retention/policies/channels", { periods: { delete_after_days: 0, preserve_days: 2555 } });
  const { id } = (await ask(people.xiaoyu.token, "POST", "/channels", { kind: "public", name: "ledger" })).channel;
  const { seq, version } = await ask(people.xiaoyu.token, "POST", `/channels/${id}/messages`, { client_id: randomUUID(), body: "only copy" });
  await call(people.xiaoyu.token, "DELETE", `/channels/${id}/messages/${seq}`, undefined, { "If-Match": `"${version}"` });
  for (const officer of [olivia, zhou]) {
    const { retention } = officer.t.compliance;
    await tab(officer, "retention");
    const dialog = await openDialog(officer, retention.add);
    await pick(dialog, retention.kind.channel, "ledger");
    await sees(dialog, retention.immediate);
    assert.equal(await dialog.getByLabel(retention.preserve_days).inputValue(), "2555");
    await dialog.getByLabel(retention.preserve_days).fill("0");
    await sees(dialog, DISCARDS);
    assert.doesNotMatch(await dialog.innerText(), /Messages: 0| 0 条消息/);
    await look(officer, "preserved");
    await submit(dialog, officer.t.common.cancel);
  }
});

step("a hold is extended and released, and an erasure says what remains", async () => {
  const { holds, erasure, scope, account } = en.compliance;
  const hold = olivia.page.getByRole("region", { name: "Inquiry en" });
  await tab(olivia, "holds");
  const dialog = await openDialog(olivia, holds.extend, hold);
  await pick(dialog, scope.people, "xiaoyu");
  await submit(dialog, holds.extend);
  const chat = await open(people.zhou, "/", zhou);
  await sees(await openDialog(olivia, holds.release, hold), DISCARDS);
  await look(olivia, "release");
  await request(olivia, dialog);
  const waiting = chat.getByRole("link", { name: zh.moderation.approvals });
  assert.equal(await waiting.getAttribute("href"), "/admin/compliance?tab=approvals");
  await screen(chat, "compliance-waiting");
  await approve(zhou, "release", ["Inquiry en", /林晓雨|xiaoyu/, DISCARDS]);
  await waiting.waitFor({ state: "hidden" });
  await chat.context().close();
  await tab(olivia, "approvals");
  await sees(await openDialog(olivia, en.console.details, olivia.page.getByRole("row", { name: "Inquiry en" })), en.security.value_of.through.operator);
  await look(olivia, "decided");
  await olivia.page.keyboard.press("Escape");
  await tab(olivia, "erasure");
  await openDialog(olivia, erasure.request);
  await pick(dialog, account, "sam");
  await request(olivia, dialog);
  await approve(zhou, "erasure", [people.sam.user.id]);
  await openDialog(olivia, erasure.remains);
  await sees(dialog, erasure.kind.legal_hold);
  await look(olivia, "remains");
  await olivia.page.keyboard.press("Escape");
});

step("with separate duties, the menu follows the duty and a change needs a second person", async () => {
  const { duties, account, second_person, approval } = en.compliance;
  for (const [duty, role] of [["system", "admin"], ["audit", "auditor"]])
    await call(people.olivia.token, "PUT", `/admin/duties/holders/${(await addUser(`${duty}-admin`, role)).user.id}`, { duty });
  await tab(olivia, "duties");
  const dialog = await openDialog(olivia, duties.assign);
  await pick(dialog, account, "zhou");
  await dialog.getByLabel(duties.duty).selectOption("security");
  await submit(dialog, en.common.save);
  await submit(await openDialog(olivia, duties.turn_on), duties.turn_on);
  await olivia.page.getByRole("tab", { name: en.compliance.tab.holds }).waitFor({ state: "hidden" });
  await look(olivia, "duties");
  await zhou.page.reload();
  await button(zhou.page, zh.console.menu).click();
  await sees(zhou.page, zh.console.group.access);
  assert.equal(await button(zhou.page, zh.console.group.operations).count(), 0);
  await button(zhou.page, zh.common.close).click();

  await tab(olivia, "sign_in");
  await openDialog(olivia, en.console.edit);
  await dialog.getByLabel(en.security.field.idle_minutes).fill("45");
  await button(dialog, en.common.save).click();
  const second = olivia.page.getByRole("dialog", { name: second_person.title });
  await second.getByLabel(approval.reason).fill("Assessment");
  await look(olivia, "second-person");
  await button(second, en.compliance.request).click();
  await submit(second, en.console.done);
  await approve(zhou, "change", ["PUT /admin/sign-in", '"idle_minutes":45']);
  let isReported = false;
  olivia.page.on("response", (response) => {
    isReported ||= response.url().endsWith("/me/activity") && response.ok();
  });
  await submit(dialog, en.common.save);
  await until("a key to count as activity", () => olivia.page.keyboard.press("Shift").then(() => isReported));
  await tab(zhou, "mlps");
  await sees(zhou.page.getByRole("row", { name: zh.compliance.mlps.check.separation }), zh.compliance.mlps.met);
  await look(zhou, "mlps");
  assert.deepEqual(errors, []);
});
