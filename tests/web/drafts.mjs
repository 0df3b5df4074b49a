// What one person writes and decides on one device, on another one: drafts and threads, with a keyboard and an input method, offline, and
// over the failure of the server. And links to messages, for those who may read them.
//
// HOLDFAST_URL           origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK    its one-time set-up link (the server must not be set up yet)
// HOLDFAST_RESTART_FILE  making this file kills the server and starts it again
// HOLDFAST_CHROMIUM      the browser (default /usr/bin/chromium)
// HOLDFAST_SCREENS       where pictures of the pages go (none if absent)
//
// run: node --test tests/web/drafts.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { existsSync, writeFileSync } from "node:fs";
import { after, before } from "node:test";
import { audit } from "./audit.mjs";
import { fill, launch, patience, screen, steps, texts } from "./browser.mjs";
import { URL_BASE, ask, call, gather, http, signedIn } from "./people.mjs";
import { PLACES, createPlace } from "./places.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const PARTS = ["chat", "marks", "threads"];
const [en, zh] = [texts("en", ...PARTS), texts("zh-CN", ...PARTS)];

let browser;
let people;
let channel;
let other;
/** The desk and the phone of 林晓雨, and the desk of Olivia. */
let desk;
let phone;
let olivia;

const say = async (who, where, body) =>
  ask(people[who].token, "POST", `/channels/${where}/messages`, { client_id: randomUUID(), body });
const field = (page) => page.locator("#messages .ch-composer textarea");
const text = (page) => field(page).inputValue();
const row = (page, words) => page.locator("#messages").getByRole("log").locator("article[data-seq]").filter({ hasText: words });
const inList = (page, id) => page.locator(`[data-row="${id}"]`);
const drafts = async () => (await ask(people.xiaoyu.token, "GET", "/drafts")).items;

/** What a page has shown by the system's windows, which nobody sees here. */
const notices = (page) => page.evaluate(() => globalThis.shownNotices);

async function open(who, options) {
  const context = await signedIn(browser, people[who].token, { patienceMs: WAIT_MS, ...options });
  await context.addInitScript(() => {
    localStorage.setItem("holdfast.notices", JSON.stringify({ popups: true }));
    globalThis.shownNotices = [];
    const Real = globalThis.Notification;
    globalThis.Notification = class extends Real {
      constructor(title, options) {
        super(title, options);
        globalThis.shownNotices.push(options.body);
      }
    };
  });
  const page = await context.newPage();
  await page.goto(`${URL_BASE}/c/${channel}`);
  await row(page, "tea").first().waitFor();
  return page;
}

const step = steps(async () => {
  await Promise.all([desk, phone, olivia].map((page, index) => page && screen(page, `drafts-failed-${index}`)));
});

before(async () => {
  browser = await launch({ whole: true });
  people = await gather("en", [["olivia", "Olivia Stone"], ["xiaoyu", "林晓雨"]]);
  await call(people.xiaoyu.token, "PATCH", "/me", { locale: "zh-CN" }, { "if-match": '"1"' });
  const room = (name, ...members) => ({ kind: "private", name, member_ids: members.map((who) => people[who].user.id) });
  channel = (await ask(people.olivia.token, "POST", "/channels", room("茶水间", "xiaoyu"))).channel.id;
  other = (await ask(people.olivia.token, "POST", "/channels", room("kitchen", "xiaoyu"))).channel.id;
  await say("olivia", channel, "Who brings tea?");
  await say("olivia", other, "The oven is broken");
  desk = await open("xiaoyu", { locale: "zh-CN", permissions: ["notifications"] });
  phone = await open("xiaoyu", { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true, locale: "zh-CN" });
  olivia = await open("olivia");
});

after(async () => {
  await http?.dispose();
  await browser?.close();
});

step("what is typed on one device is there on the other, and gone from both when it is sent", async () => {
  await field(desk).pressSequentially("我带绿茶");
  await until("the text on the phone", async () => (await text(phone)) === "我带绿茶");
  await field(phone).press("End");
  await field(phone).pressSequentially("和杯子");
  await until("the rest at the desk", async () => (await text(desk)) === "我带绿茶和杯子");
  await field(desk).press("Enter");
  await row(phone, "我带绿茶和杯子").waitFor();
  await until("both fields empty", async () => (await text(desk)) === "" && (await text(phone)) === "");
  assert.deepEqual(await drafts(), []);
});

step("whoever leaves a conversation finds its draft in the list, on both devices", async () => {
  await field(desk).pressSequentially("明天 **下午茶**");
  await inList(desk, other).click();
  await inList(desk, channel).getByText(zh.nav.draft).waitFor();
  await phone.getByRole("button", { name: zh.nav.back }).click();
  await inList(phone, channel).getByText("明天 下午茶").waitFor();
  await audit(desk, "drafts-list", until);
  await audit(phone, "drafts-list-phone", until);
  await inList(phone, channel).click();
  await until("the text on the phone", async () => (await text(phone)) === "明天 **下午茶**");
  await field(phone).fill("");
  await until("no sign of it at the desk", async () => (await inList(desk, channel).getByText(zh.nav.draft).count()) === 0);
  assert.deepEqual(await drafts(), []);
  await inList(desk, channel).click();
  assert.equal(await text(desk), "");
});

step("two devices that are written on at once lose nothing, and somebody decides", async () => {
  const typing = await desk.context().newCDPSession(desk);
  await field(desk).click();
  await typing.send("Input.imeSetComposition", { text: "xiaoyu", selectionStart: 6, selectionEnd: 6 });
  await field(phone).pressSequentially("另一句话");
  await until("the phone's text on the server", async () => (await drafts())[0]?.body === "另一句话");
  // Nothing happens under the hands of an input method.
  await new Promise((resolve) => setTimeout(resolve, 6_000));
  assert.equal(await text(desk), "xiaoyu");
  await typing.send("Input.insertText", { text: "小雨" });
  const told = desk.getByRole("status").filter({ hasText: zh.drafts.other });
  await told.getByText("另一句话").waitFor();
  assert.deepEqual([await text(desk), await text(phone)], ["小雨", "另一句话"]);
  await audit(desk, "drafts-both", until);
  await told.getByRole("button", { name: zh.drafts.add }).press("Enter");
  await until("both texts on the phone", async () => (await text(phone)) === "小雨\n另一句话");
  assert.equal(await told.count(), 0);
  assert.ok(await field(desk).evaluate((box) => box === document.activeElement), "the cursor is in the field again");
});

step("what is typed without a connection or while the server fails arrives later", async () => {
  const failed = desk.waitForEvent("requestfailed", (request) => request.url().endsWith("/draft"));
  await desk.context().setOffline(true);
  await field(desk).fill("离线写的");
  await failed;
  await desk.context().setOffline(false);
  await until("the text on the phone", async () => (await text(phone)) === "离线写的");
  const file = process.env.HOLDFAST_RESTART_FILE;
  writeFileSync(file, "");
  await field(desk).fill("重启时写的");
  await until("the server to be killed", async () => !existsSync(file));
  const answers = () => http.get(`${URL_BASE}/healthz`).then((answer) => answer.ok(), () => false);
  await until("the server to be back", answers);
  await desk.reload();
  await until("the text after the reload", async () => (await text(desk)) === "重启时写的");
  await until("the text on the phone", async () => (await text(phone)) === "重启时写的");
  await field(desk).fill("");
  await until("the phone's field empty", async () => (await text(phone)) === "");
});

step("a thread is followed quietly: unread on both devices, and nobody is notified", async () => {
  const root = await say("xiaoyu", channel, "谁去买牛奶？");
  const { root: found } = await ask(people.olivia.token, "POST", `/channels/${channel}/messages/${root.seq}/thread`);
  const { id } = found.thread;
  await say("olivia", id, "I do");
  await row(desk, "牛奶").getByRole("button", { name: fill(zh.threads.answers_one, { count: 1 }) }).click();
  const pane = desk.getByRole("complementary", { name: zh.chat.thread });
  const level = pane.getByRole("button", { name: zh.threads.followed });
  await level.press("Enter");
  await desk.getByRole("menuitemradio", { name: zh.threads.quiet }).waitFor();
  await audit(desk, "threads-menu", until);
  await desk.getByRole("menuitemradio", { name: zh.threads.quiet }).press("Enter");
  await pane.getByRole("button", { name: zh.threads.quiet }).waitFor();
  await phone.goto(`${URL_BASE}/?dialog=threads`);
  const line = phone.getByRole("dialog").getByRole("listitem").filter({ hasText: "牛奶" });
  await line.getByRole("button", { name: zh.threads.quiet }).waitFor();
  await audit(phone, "threads-list-phone", until);
  await desk.goto(`${URL_BASE}/c/${other}`);
  await say("olivia", id, "Two bottles");
  await line.getByText(zh.threads.new, { exact: true }).waitFor();
  await desk.getByRole("button", { name: fill(zh.nav.unread_threads_one, { count: 1 }) }).waitFor();
  const choose = async (from, to) => {
    await line.getByRole("button", { name: from }).click();
    await phone.getByRole("menuitemradio", { name: to }).click();
    await line.getByRole("button", { name: to }).waitFor();
  };
  await choose(zh.threads.quiet, zh.threads.followed);
  await say("olivia", id, "Oat milk");
  await until("a notification", async () => (await notices(desk)).length > 0);
  assert.deepEqual(await notices(desk), ["Oat milk"]);
  await choose(zh.threads.followed, zh.threads.not_followed);
  await until("nothing to read there any more", async () => (await desk.getByRole("button", { name: zh.nav.threads }).count()) === 0);
});

for (const kind of PLACES) {
  step(`${kind}: a link to a message shows it to whoever may read it, as it is now, and leads there`, async () => {
    const { token } = people.olivia;
    const member_ids = [people.xiaoyu.user.id];
    const place = await createPlace(kind, token, { name: "oven", member_ids });
    const secret = await createPlace(kind, token, { name: "safe" });
    const links = await createPlace("channel", token, { name: `links-${kind}`, member_ids });
    await place.say(token, "The oven is broken");
    await secret.say(token, "the code is 1234");
    await Promise.all([links.open(desk), links.open(olivia)]);
    await links.say(token, `See ${place.link(1)} and ${secret.link(1)}`);
    const preview = (page, words, shown) => row(page, words).getByRole("button").filter({ hasText: shown });
    await preview(desk, "See ", "The oven is broken").waitFor();
    await preview(olivia, "See ", "1234").waitFor();
    assert.equal(await row(desk, "See ").getByText("1234").count(), 0);
    assert.equal(await row(desk, "See ").getByText("safe").count(), 0);
    await place.audit(desk, "links", until);
    await call(token, "PATCH", `/channels/${place.id}/messages/1`, { body: "The oven works" }, { "if-match": '"1"' });
    await preview(desk, "See ", "The oven works").waitFor();

    // A page with many links asks once.
    for (let number = 1; number <= 10; number += 1) await links.say(token, `Link ${number}: ${place.link(1)}&x=${number}`);
    const asked = [];
    desk.on("request", (request) => request.url().includes("/linked") && asked.push(request.url()));
    await desk.reload();
    await preview(desk, "Link 10: ", "The oven works").waitFor();
    assert.equal(asked.length, 1, asked.join("\n"));
    await preview(desk, "Link 10: ", "The oven works").press("Enter");
    await desk.waitForURL(`**/c/${place.channel}**`);
    await place.row(desk, "The oven works").waitFor();
    await call(token, "DELETE", `/channels/${place.id}/messages/1`, undefined, { "if-match": '"2"' });
    await desk.goBack();
    await preview(desk, "Link 10: ", zh.chat.deleted).waitFor();
    assert.equal(await row(desk, "Link 10: ").getByText("The oven works").count(), 0);
  });
}
