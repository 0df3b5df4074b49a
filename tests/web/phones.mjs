// Phones and mail: an administrator turns them on at a desk, in English; a member connects a phone, in Chinese. The script listens
// in the place of the app.
//
// HOLDFAST_URL         origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK  its one-time set-up link (the server must not be set up yet)
// HOLDFAST_CHROMIUM    the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_SCREENS     where pictures of the pages go (none if absent)
//
// run: node --test tests/web/phones.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { randomBytes, randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { get } from "node:https";
import { createInterface } from "node:readline";
import { after, before } from "node:test";
import { audit } from "./audit.mjs";
import { fill, launch, patience, screen, steps, texts } from "./browser.mjs";
import { URL_BASE, ask, call, gather, http, signedIn } from "./people.mjs";

const WAIT_MS = 45_000;
const until = patience(WAIT_MS);
const [en, zh] = [texts("en", "phones", "reach"), texts("zh-CN", "chat", "phones")];
const PHONE = {
  locale: "zh-CN",
  hasTouch: true,
  isMobile: true,
  viewport: { width: 390, height: 800 },
  userAgent: "Mozilla/5.0 (Linux; Android 14; Redmi Note 13) AppleWebKit/537.36 Chrome/140.0.0.0 Mobile Safari/537.36",
};
const APP = { name: "ntfy.apk", mimeType: "application/octet-stream", buffer: randomBytes(20_000) };
/** Nothing listens there, and no other test can be given it. */
const CLOSED_PORT = 1;

let browser;
let people;
let olivia;
let xiaoyu;
/** The app's connection, and what came through it. */
let stream;
const heard = [];

const step = steps(async () => {
  await Promise.all([olivia, xiaoyu].map((page, index) => page && screen(page, `phones-failed-${index}`)));
});

async function open(who, place, options) {
  const context = await signedIn(browser, people[who].token, { patienceMs: WAIT_MS, reducedMotion: "reduce", ...options });
  const page = await context.newPage();
  await page.goto(`${URL_BASE}${place}`);
  return page;
}

const named = (role) => (where, name) => where.getByRole(role, { name, exact: true });
const [button, card, checkbox, tab] = ["button", "region", "checkbox", "tab"].map(named);
const field = (where, name) => where.getByLabel(name, { exact: true });

async function save(where, words) {
  await button(where, words.common.save).click();
  await where.getByText(words.common.saved, { exact: true }).waitFor();
}

async function listen(link) {
  const { protocol, pathname } = new URL(link);
  assert.equal(protocol, "ntfy:");
  [stream] = await once(get(`${URL_BASE}${pathname}/json`, { rejectUnauthorized: false, agent: false }), "response");
  assert.equal(stream.statusCode, 200);
  createInterface({ input: stream })
    .on("line", (line) => line && heard.push(JSON.parse(line)))
    // Being cut off is one way to end.
    .on("error", () => undefined);
}

/** Olivia writes. Gives the message, and where a tap on its notification leads. */
async function ring(channel, body) {
  const sent = await ask(people.olivia.token, "POST", `/channels/${channel}/messages`, { client_id: randomUUID(), body });
  const { click } = await until(`the notification of ${body}`, () => heard.find(({ message }) => message?.includes(body)));
  const { pathname, search } = new URL(click);
  return { ...sent, click: `${URL_BASE}${pathname}${search}` };
}

before(async () => {
  browser = await launch();
  people = await gather("en", [["olivia", "Olivia Stone"], ["xiaoyu", "林晓雨"]]);
  await call(people.xiaoyu.token, "PATCH", "/me", { locale: "zh-CN" }, { "if-match": '"1"' });
});

after(async () => {
  stream?.destroy();
  await http?.dispose();
  await browser?.close();
});

step("phones are off until an administrator turns them on, and uploads the app", async () => {
  olivia = await open("olivia", "/phones");
  await olivia.getByRole("link", { name: en.phones.to_console }).click();
  await checkbox(olivia, en.reach.phones.on).check();
  await olivia.getByRole("radio", { name: en.reach.shows.text }).check();
  await save(olivia, en);
  const app = card(olivia, en.reach.app.title);
  await app.locator("input[type=file]").setInputFiles({ ...APP, name: "ntfy.zip" });
  await app.getByText(en.reach.errors.not_an_app).waitFor();
  await app.locator("input[type=file]").setInputFiles(APP);
  await app.getByText(APP.name).waitFor();
});

step("a member downloads the app and connects the phone", async () => {
  xiaoyu = await open("xiaoyu", "/", PHONE);
  await xiaoyu.getByRole("button", { name: zh.nav.menu }).tap();
  await xiaoyu.getByRole("menuitem", { name: zh.nav.phones }).tap();
  await xiaoyu.getByRole("radio", { name: zh.phones.make.xiaomi.name, checked: true }).waitFor();
  const [download] = await Promise.all([xiaoyu.waitForEvent("download"), xiaoyu.locator(`[href][download="${APP.name}"]`).tap()]);
  assert.equal(download.suggestedFilename(), APP.name);
  assert.ok(readFileSync(await download.path()).equals(APP.buffer));
  await button(xiaoyu, zh.phones.link.this).tap();
  await xiaoyu.getByText(zh.phones.link.waiting).waitFor();
  await audit(xiaoyu, "phones-link-phone", until);
  await listen(await xiaoyu.getByRole("link", { name: zh.phones.link.open }).getAttribute("href"));
  await xiaoyu.getByText(zh.phones.link.done).waitFor();
});

step("a notification leads to its message, also in a thread", async () => {
  const { token } = people.olivia;
  const { channel } = await ask(token, "POST", "/channels", { kind: "public", name: "shift", member_ids: [people.xiaoyu.user.id] });
  // Both before either is read: whoever has just read something is notified later.
  const first = await ring(channel.id, "@xiaoyu 请到 3 号门");
  const { root } = await ask(token, "POST", `/channels/${channel.id}/messages/${first.seq}/thread`);
  const reply = await ring(root.thread.id, "@xiaoyu 记得带钥匙");
  await xiaoyu.goto(first.click);
  await xiaoyu.locator("article[data-seq]").getByText("请到 3 号门").waitFor();
  await xiaoyu.goto(reply.click);
  await xiaoyu.locator(".th-page").locator("article[data-seq]").getByText("记得带钥匙").waitFor();
});

step("at a desk there is a code, and the console tells whose phone is silent", async () => {
  await olivia.getByRole("link", { name: en.reach.list.page }).click();
  await button(olivia, en.phones.link.other).click();
  await olivia.getByRole("img", { name: en.phones.link.code }).waitFor();
  await olivia.getByRole("radio", { name: en.phones.make.iphone.name }).check();
  await olivia.getByText(en.phones.make.iphone.cannot).waitFor();
  await olivia.goto(`${URL_BASE}/admin/phones`);
  await olivia.getByText(fill(en.reach.list.counts, { all: 2, silent: 1 })).waitFor();
  await olivia.getByRole("row", { name: "Olivia Stone" }).getByText(en.reach.list.silent).waitFor();
});

step("the mail form points at what is wrong, and tells why a test mail fails", async () => {
  await tab(olivia, en.reach.mail.tab).click();
  const words = en.reach.field;
  await checkbox(olivia, words.on).check();
  await field(olivia, words.host).fill("127.0.0.1");
  await field(olivia, words.port).fill(String(CLOSED_PORT));
  await field(olivia, words.ca_pem).fill(await (await call(null, "GET", "/tls/ca.pem")).text());
  await field(olivia, words.minutes).fill("30");
  await button(olivia, en.common.save).click();
  await olivia.getByText(words.from_wrong).waitFor();
  await field(olivia, words.from).fill("chat@example.lan");
  await field(olivia, en.reach.test.to).fill("olivia@example.lan");
  await button(olivia, en.reach.test.send).click();
  await olivia.getByText(en.reach.trouble.unreachable).waitFor();
  await audit(olivia, "phones-mail", until);
  await save(olivia, en);
});

step("the phone is ended among the devices", async () => {
  await xiaoyu.goto(`${URL_BASE}/?dialog=preferences`);
  await tab(xiaoyu, zh.prefs.sessions).tap();
  const row = xiaoyu.getByRole("listitem").filter({ hasText: zh.prefs.phone });
  await button(row, fill(zh.prefs.revoke_name, { device: zh.phones.make.xiaomi.name })).tap();
  await row.waitFor({ state: "detached" });
  await until("the end of the app's connection", () => stream.destroyed);
});

step("quiet hours and an address for mail are kept", async () => {
  await button(xiaoyu, zh.prefs.to_phones).tap();
  await xiaoyu.getByRole("dialog").waitFor({ state: "hidden" });
  const quiet = card(xiaoyu, zh.notices.quiet);
  await checkbox(quiet, zh.phones.quiet.on).check();
  await field(quiet, zh.notices.from).fill("22:30");
  await save(quiet, zh);
  const mail = card(xiaoyu, zh.phones.mail.title);
  await mail.getByText(fill(zh.phones.mail.hint_other, { count: 30 })).waitFor();
  await field(mail, zh.phones.mail.address).fill("lin@elsewhere.lan");
  await button(mail, zh.common.save).tap();
  await mail.getByText(zh.phones.errors.invalid_mail_address).waitFor();
  await field(mail, zh.phones.mail.address).fill("lin@example.lan");
  await save(mail, zh);
  const { wishes } = await ask(people.xiaoyu.token, "GET", "/me/notices");
  const hours = { quiet_from: 22 * 60 + 30, quiet_to: 8 * 60, time_zone: "Asia/Shanghai" };
  assert.deepEqual(wishes, { ...hours, mail_off: false, mail_address: "lin@example.lan" });
});
