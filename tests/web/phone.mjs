// What is easily wrong on a small screen, in Chinese at 390 px: emoji alone, the way to a day, unread again, and details as pages.
//
// HOLDFAST_URL         origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK  its one-time set-up link (the server must not be set up yet)
// HOLDFAST_CHROMIUM    the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_SCREENS     where pictures of the pages go (none if absent)
//
// run: node --test tests/web/phone.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before } from "node:test";
import { audit, fits } from "./audit.mjs";
import { fill, launch, patience, screen, steps, texts } from "./browser.mjs";
import { URL_BASE, ask, gather, http, signedIn } from "./people.mjs";
import { PLACES, createPlace } from "./places.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const zh = texts("zh-CN", "chat", "marks", "sidebar", "files", "moderation", "webhooks");
const WIDTH = 390;

let browser;
let people;
let channel;
let page;

const say = (body) =>
  ask(people.olivia.token, "POST", `/channels/${channel}/messages`, { client_id: randomUUID(), body });
const row = (text) => page.getByRole("log").locator("article[data-seq]").filter({ hasText: text });

const step = steps(async () => page && screen(page, "phone-failed"));

before(async () => {
  browser = await launch();
  people = await gather("zh-CN", [["olivia", "Olivia Stone"], ["xiaoyu", "林晓雨"]]);
  const room = { kind: "private", name: "茶水间", member_ids: [people.xiaoyu.user.id] };
  channel = (await ask(people.olivia.token, "POST", "/channels", room)).channel.id;
  for (let number = 1; number <= 90; number += 1) await say(`第${number}句`);
  await say("👍🏽🎉");
  await say("好的👍");
  const phone = { viewport: { width: WIDTH, height: 844 }, hasTouch: true, isMobile: true, locale: "zh-CN" };
  page = await (await signedIn(browser, people.xiaoyu.token, { patienceMs: WAIT_MS, ...phone })).newPage();
  await page.goto(URL_BASE);
  await page.locator(`[data-row="${channel}"]`).click();
  await row("第1句").first().waitFor();
});

after(async () => {
  await http?.dispose();
  await browser?.close();
});

step("emoji alone are large, beside words they are not", async () => {
  await page.getByRole("button", { name: new RegExp(`${zh.chat.jump_newest}|新消息`) }).click();
  await row("🎉").waitFor();
  const size = (text) => row(text).locator(".ch-body").evaluate((body) => Number.parseFloat(getComputedStyle(body).fontSize));
  const [alone, beside] = [await size("🎉"), await size("好的")];
  assert.ok(alone >= 1.8 * beside, `${alone} and ${beside}`);
  await fits(page, "the conversation", until);
  await audit(page, "phone-emoji", until);
});

step("the heading of a day leads to any other day", async () => {
  const day = page.getByTitle(zh.chat.jump_day).first();
  // What is older is read while one scrolls, and moves it away again.
  const box = await until("the heading of today", async () => {
    await page.getByRole("log").evaluate((log) => log.scrollTo(0, 0));
    const found = (await day.count()) > 0 && (await day.boundingBox());
    return found && found.y > 0 && found;
  });
  assert.ok(box.height >= 24 && box.width >= 24, JSON.stringify(box));
  await screen(page, "phone-day");
  // The calendar of the browser fills in the field.
  const today = await page.evaluate(() => new Date().toLocaleDateString("sv"));
  await page.locator('.ch-day input[type="date"]').first().fill(today);
  await page.waitForURL("**?m=1");
  await page.locator('article[data-seq="1"][data-marked]').waitFor();
});

for (const kind of PLACES) {
  step(`${kind}: a message can be the first that is unread again, and the list says so`, async () => {
    const place = await createPlace(kind, people.xiaoyu.token, { name: "未读", member_ids: [people.olivia.user.id] });
    for (const number of [1, 2, 3]) await place.say(people.olivia.token, `第${number}条`);
    await page.goto(`${URL_BASE}/c/${place.channel}`);
    if (place.root) await page.locator(".th-told").tap();
    await place.row(page, "第2条").tap();
    await place.row(page, "第2条").getByRole("button", { name: zh.marks.more }).tap();
    await page.getByRole("menuitem", { name: zh.sidebar.unread_from }).waitFor();
    await fits(page, "the menu", until);
    await place.audit(page, "phone-menu", until);
    await page.getByRole("menuitem", { name: zh.sidebar.unread_from }).tap();
    await page.getByRole("menuitem").first().waitFor({ state: "detached" });
    await page.getByRole("button", { name: place.root ? zh.common.close : zh.nav.back }).tap();
    await place.unread(page).waitFor();
    if (!place.root) await place.unread(page).locator(".ch-badge").getByText("2", { exact: true }).waitFor();
    await place.audit(page, "phone-unread", until);
    await place.unread(page).tap();
    await place.pane(page).getByText(zh.chat.new_messages).waitFor();
  });
}

step("details are pages, and the browser's way back leads through them", async () => {
  await page.goto(URL_BASE);
  await page.locator(`[data-row="${channel}"]`).tap();
  await page.getByRole("button", { name: zh.chat.details }).tap();
  const details = page.getByRole("dialog", { name: zh.details.title });
  await details.getByRole("tab", { name: zh.files.about }).waitFor();
  await until("the page to be as wide as the screen", async () => {
    const box = await details.boundingBox();
    return box && box.x === 0 && box.width === WIDTH;
  });
  await fits(page, "the details", until);
  await audit(page, "phone-details", until);
  await details.getByRole("tab", { name: zh.files.tab }).tap();
  await screen(page, "phone-files");
  await page.goBack();
  await until("the conversation", async () => (await details.count()) === 0);
  await row("第89句").waitFor();
  await page.goBack();
  await page.locator(`[data-row="${channel}"]`).waitFor();
});

step("sections, members and webhooks are looked after", async () => {
  const button = (name, within = page) => within.getByRole("button", { name, exact: true });
  const look = async (name, shown) => {
    await shown.waitFor();
    await audit(page, `phone-${name}`, until);
    const { x, width } = await shown.boundingBox();
    assert.ok(x >= 0 && x + width <= WIDTH, `${name} sticks out`);
  };
  const dialog = (name) => page.getByRole("dialog", { name, exact: true });
  const room = { kind: "private", name: "值班室", member_ids: [people.olivia.user.id] };
  const own = page.locator(`[data-row="${(await ask(people.xiaoyu.token, "POST", "/channels", room)).channel.id}"]`);
  await own.click({ button: "right" });
  await look("list-menu", page.getByRole("menu"));
  await page.getByRole("menuitem", { name: zh.sidebar.new }).tap();
  await look("section", dialog(zh.sidebar.new));
  await button(zh.common.close, dialog(zh.sidebar.new)).tap();

  await own.tap();
  await button(zh.chat.details).tap();
  const who = { name: "Olivia Stone", channel: room.name };
  await button(fill(zh.details.member_actions, who)).tap();
  await look("members", page.getByRole("menu"));
  await page.getByRole("menuitem", { name: fill(zh.moderation.suspend, who) }).tap();
  await look("suspend", dialog(fill(zh.moderation.suspend_title, who)));
  await button(zh.moderation.suspend_confirm).tap();
  await button(fill(zh.moderation.readmit_name, who)).waitFor();

  await button(zh.webhooks.add).tap();
  await dialog(zh.webhooks.new).getByRole("textbox").fill("Zabbix");
  await page.keyboard.press("Enter");
  await look("webhook", dialog("Zabbix"));
});
