// Cards of people and what they do just now: opened by mouse, keyboard and finger, filled in by oneself and by an administrator.
//
// HOLDFAST_URL         origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK  its one-time set-up link (the server must not be set up yet)
// HOLDFAST_CHROMIUM    the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_SCREENS     where pictures of the pages go (none if absent)
//
// run: node --test tests/web/cards.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { after, before } from "node:test";
import { audit } from "./audit.mjs";
import { WEB, fill, launch, patience, screen, steps, texts } from "./browser.mjs";
import { URL_BASE, ask, call, gather, http, send, signedIn } from "./people.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const parts = ["chat", "cards", "search", "staff"];
const [en, zh] = [texts("en", ...parts), texts("zh-CN", ...parts)];
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true, locale: "zh-CN" };

let browser;
let people;
let channel;
let olivia;
let xiaoyu;

async function open(who, path, options) {
  const context = await signedIn(browser, people[who].token, { patienceMs: WAIT_MS, ...options });
  const page = await context.newPage();
  await page.goto(`${URL_BASE}${path}`);
  return page;
}
const card = (page, words, name) => page.getByRole("dialog", { name: fill(words.card.of, { name }) });
const nameIn = (page, text) =>
  page.getByRole("log").locator("article").filter({ hasText: text }).getByRole("button", { name: "林晓雨", exact: true });

const step = steps(async () => {
  await Promise.all([olivia, xiaoyu].map((page, index) => page && screen(page, `cards-failed-${index}`)));
});

before(async () => {
  browser = await launch();
  people = await gather("en", [["olivia", "Olivia Stone"], ["xiaoyu", "林晓雨"]]);
  await call(people.xiaoyu.token, "PATCH", "/me", { locale: "zh-CN" }, { "if-match": '"1"' });
  const room = { kind: "private", name: "harbour", member_ids: [people.xiaoyu.user.id] };
  channel = (await ask(people.olivia.token, "POST", "/channels", room)).channel.id;
  for (const [who, body] of [["olivia", "Who is on call?"], ["xiaoyu", "我今天值班"]])
    await ask(people[who].token, "POST", `/channels/${channel}/messages`, { client_id: randomUUID(), body });
  olivia = await open("olivia", `/c/${channel}`);
  xiaoyu = await open("xiaoyu", `/c/${channel}`, { locale: "zh-CN" });
});

after(async () => {
  await http?.dispose();
  await browser?.close();
});

step("an administrator names a field in the console, and keeps another one", async () => {
  const page = await open("olivia", "/admin/chat");
  const fields = page.getByRole("region", { name: en.staff.contact_fields });
  await fields.getByRole("button", { name: en.card.add_field }).click();
  await fields.getByRole("textbox", { name: en.card.field_name }).fill("Office");
  await fields.getByRole("checkbox", { name: fill(en.card.only_admins_of, { name: en.card.department }) }).check();
  await fields.getByRole("button", { name: en.common.save }).click();
  await until("the fields of cards", async () => {
    const rules = await ask(people.xiaoyu.token, "GET", "/settings/cards");
    return rules.kept.includes("department") && rules.more[0]?.name === "Office";
  });
  await audit(page, "cards-fields", until);
  await page.goto(`${URL_BASE}/admin/people?person=${people.xiaoyu.user.id}`);
  const contact = page.getByRole("region", { name: en.staff.contact, exact: true });
  await contact.getByRole("textbox", { name: en.card.department }).fill("港务部");
  await contact.getByRole("button", { name: en.common.save }).click();
  await contact.getByText(en.common.saved, { exact: true }).waitFor();
  await screen(page, "cards-console");
  await page.context().close();
});

step("everybody fills in the own card in the preferences", async () => {
  await xiaoyu.goto(`${URL_BASE}/c/${channel}?dialog=preferences`);
  const dialog = xiaoyu.getByRole("dialog");
  await dialog.getByRole("textbox", { name: zh.card.title }).fill("港口调度");
  await dialog.getByRole("textbox", { name: zh.card.phone }).fill("+86 21 5555 0100");
  await dialog.getByRole("textbox", { name: "Office" }).fill("B 204");
  assert.equal(await dialog.getByRole("textbox", { name: zh.card.department }).getAttribute("readonly"), "");
  await dialog.getByRole("combobox", { name: zh.card.time_zone }).selectOption("Atlantic/Reykjavik");
  const form = dialog.locator("form").filter({ has: xiaoyu.getByRole("textbox", { name: zh.card.title }) });
  await form.getByRole("button", { name: zh.common.save }).click();
  await form.getByText(zh.common.saved, { exact: true }).waitFor();
  await audit(xiaoyu, "cards-preferences", until);
  await xiaoyu.keyboard.press("Escape");
});

step("a name in a message opens the card, by mouse and by keyboard", async () => {
  await nameIn(olivia, "我今天值班").click();
  const shown = card(olivia, en, "林晓雨");
  for (const text of ["港口调度", "港务部", "+86 21 5555 0100", "B 204", "8 hours behind you"]) {
    await shown.getByText(text, { exact: false }).waitFor();
  }
  await audit(olivia, "card", until);
  // One card takes the place of another. The open one may cover all of a longer name but its beginning.
  const other = olivia.getByRole("log").getByRole("button", { name: "Olivia Stone", exact: true });
  await other.click({ position: { x: 4, y: 8 } });
  await card(olivia, en, "Olivia Stone").waitFor();
  await nameIn(olivia, "我今天值班").click();
  await shown.waitFor();
  await olivia.keyboard.press("Escape");
  await shown.waitFor({ state: "detached" });
  // The name is reached from its message.
  await olivia.getByRole("log").locator("article").filter({ hasText: "我今天值班" }).focus();
  await olivia.keyboard.press("Tab");
  assert.equal(await olivia.evaluate(() => document.activeElement.textContent), "林晓雨");
  await olivia.keyboard.press("Enter");
  await shown.getByRole("button", { name: en.card.messages }).click();
  const found = olivia.getByRole("dialog", { name: en.nav.search });
  await found.getByText("我今天值班").waitFor();
  await olivia.keyboard.press("Escape");
  await found.waitFor({ state: "detached" });
  assert.equal(await shown.count(), 0);
});

step("what somebody does just now stands beside the name, and ends by itself", async () => {
  await xiaoyu.locator(".ch-me").click();
  await xiaoyu.getByRole("menuitem", { name: zh.nav.status }).click();
  const dialog = xiaoyu.getByRole("dialog", { name: zh.nav.status });
  await dialog.getByRole("button", { name: zh.status.usual.meeting }).click();
  await audit(xiaoyu, "status", until);
  await dialog.getByRole("button", { name: zh.common.save }).click();
  await dialog.waitFor({ state: "detached" });
  const sign = olivia.getByRole("log").getByRole("img", { name: zh.status.usual.meeting });
  await sign.waitFor();
  assert.equal(await sign.textContent(), "📅");
  await screen(olivia, "status-beside-name");
  const soup = { emoji: "🍜", text: "Soup" };
  await call(people.xiaoyu.token, "PUT", "/me/status", soup);
  await olivia.getByRole("log").getByRole("img", { name: "Soup" }).waitFor();
  const endSoon = () => send(people.xiaoyu.token, "PUT", "/me/status", { ...soup, until_ms: Date.now() + 3_000 });
  await until("a time that has not passed", async () => (await endSoon()).ok());
  await olivia.getByRole("log").getByRole("img", { name: "Soup" }).waitFor({ state: "detached" });
});

step("the card leads to a conversation, whose header says what the other one does", async () => {
  await call(people.xiaoyu.token, "PUT", "/me/status", { emoji: "🌴", text: "On leave" });
  await olivia.locator(".ch-gutter[data-person]").last().click();
  const shown = card(olivia, en, "林晓雨");
  await shown.getByText("On leave").waitFor();
  await shown.getByRole("button", { name: en.chat.write, exact: true }).click();
  const header = olivia.locator(".ch-header");
  await header.getByRole("heading", { name: "林晓雨" }).waitFor();
  await header.getByRole("button", { name: /On leave/ }).click();
  await shown.waitFor();
  await screen(olivia, "card-of-header");
  await olivia.keyboard.press("Escape");
});

step("on a phone the card comes from below, and going back closes it", async () => {
  const phone = await open("olivia", `/c/${channel}`, PHONE);
  await nameIn(phone, "我今天值班").tap();
  const shown = phone.getByRole("dialog").filter({ hasText: "港口调度" });
  await shown.waitFor();
  await until("the sheet to stand still", () =>
    shown.evaluate((sheet) => Math.abs(sheet.getBoundingClientRect().bottom - window.innerHeight) < 1),
  );
  await audit(phone, "card-phone", until);
  await phone.goBack();
  await shown.waitFor({ state: "detached" });
  assert.equal(new URL(phone.url()).pathname, `/c/${channel}`);
});

step("a name that is clicked before the card's script has loaded opens the card", async () => {
  const context = await signedIn(browser, people.olivia.token, { patienceMs: WAIT_MS, serviceWorkers: "block" });
  const page = await context.newPage();
  let [isHeld, release] = [false, undefined];
  const clicked = new Promise((resolve) => (release = resolve));
  await page.route("**/*.js", async (route) => {
    const script = readFileSync(new URL(`dist${new URL(route.request().url()).pathname}`, WEB), "utf8");
    if (script.includes("pp-sheet")) {
      isHeld = true;
      await clicked;
    }
    await route.continue();
  });
  await page.goto(`${URL_BASE}/c/${channel}`, { waitUntil: "commit" });
  await until("the request for the card's script", () => isHeld);
  await nameIn(page, "我今天值班").click();
  release();
  await card(page, en, "林晓雨").waitFor();
});
