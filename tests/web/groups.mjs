// Conversations of several people: begun where a direct one is begun, by keyboard alone and on a phone; seen by nobody else.
//
// HOLDFAST_URL         origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK  its one-time set-up link (the server must not be set up yet)
// HOLDFAST_CHROMIUM    the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_SCREENS     where pictures of the pages go (none if absent)
//
// run: node --test tests/web/groups.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { audit } from "./audit.mjs";
import { launch, patience, screen, steps, texts } from "./browser.mjs";
import { URL_BASE, ask, call, gather, http, send, signedIn } from "./people.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const [en, zh] = [texts("en", "chat"), texts("zh-CN", "chat")];
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true, locale: "zh-CN", colorScheme: "dark" };

let browser;
let people;
/** The pages of Olivia, at a desk, and of 林晓雨, on a phone. */
let olivia;
let xiaoyu;

const step = steps(async () => {
  await Promise.all([olivia, xiaoyu].map((page, index) => page && screen(page, `groups-failed-${index}`)));
});
const rows = (page) => page.locator(".ch-rows a[data-row]");
const channels = async (who) => (await ask(people[who].token, "GET", "/channels")).items.map((entry) => entry.channel);

before(async () => {
  browser = await launch();
  people = await gather("en", [["olivia", "Olivia Stone"], ["xiaoyu", "林晓雨"], ["ben", "Ben Carter"], ["li", "李雷"]]);
  await call(people.xiaoyu.token, "PATCH", "/me", { locale: "zh-CN" }, { "if-match": '"1"' });
  const open = async (who, options) => {
    const page = await (await signedIn(browser, people[who].token, { patienceMs: WAIT_MS, ...options })).newPage();
    await page.goto(URL_BASE);
    return page;
  };
  [olivia, xiaoyu] = [await open("olivia"), await open("xiaoyu", PHONE)];
});

after(async () => {
  await http?.dispose();
  await browser?.close();
});

step("several people are chosen by keyboard alone, and Enter begins the conversation", async () => {
  await olivia.getByRole("button", { name: en.nav.new_direct }).first().press("Enter");
  const field = olivia.getByRole("combobox", { name: en.people.search });
  await field.waitFor();
  await olivia.getByRole("button", { name: en.people.several }).press("Enter");
  for (const name of ["林晓雨", "Ben"]) {
    await field.focus();
    await olivia.keyboard.insertText(name);
    await olivia.keyboard.press("Enter");
    await olivia.getByRole("list", { name: en.people.chosen }).getByText(name).waitFor();
  }
  await audit(olivia, "groups-choosing", until);
  await until("the field is empty", async () => (await field.inputValue()) === "");
  await olivia.keyboard.press("Enter");
  await olivia.getByRole("heading", { name: "林晓雨, Ben Carter" }).first().waitFor();
  await until("the cursor in the message field", () =>
    olivia.locator(".ch-composer textarea").evaluate((element) => element === document.activeElement),
  );
  await olivia.keyboard.insertText("Dinner at seven?");
  await olivia.keyboard.press("Enter");
  await olivia.getByRole("log").getByText("Dinner at seven?").waitFor();
  // It stands among the people, not among the channels.
  assert.equal(await olivia.locator('li[data-section="direct"] a').filter({ hasText: "Ben Carter" }).count(), 1);
});

step("the others have it in their list by the names of the people, and nobody else has it", async () => {
  const row = rows(xiaoyu).filter({ hasText: "Olivia Stone、Ben Carter" });
  await row.filter({ hasText: "Dinner at seven?" }).waitFor();
  await audit(xiaoyu, "groups-phone-list", until);
  await row.click();
  await xiaoyu.getByRole("log").getByText("Dinner at seven?").waitFor();
  await audit(xiaoyu, "groups-phone", until);
  assert.deepEqual(await channels("li"), []);
  assert.equal((await send(people.li.token, "GET", `/channels/${(await channels("olivia"))[0].id}`)).status(), 404);
});

step("the same people lead to the same conversation, on a phone too", async () => {
  await xiaoyu.getByRole("button", { name: zh.nav.back }).click();
  await xiaoyu.getByRole("button", { name: zh.nav.add, exact: true }).click();
  await xiaoyu.getByRole("menuitem", { name: zh.nav.new_direct }).click();
  await xiaoyu.getByRole("button", { name: zh.people.several }).click();
  for (const name of ["Olivia Stone", "Ben Carter"])
    await xiaoyu.getByRole("option", { name }).click();
  await audit(xiaoyu, "groups-phone-choosing", until);
  await xiaoyu.getByRole("button", { name: zh.people.begin }).click();
  await xiaoyu.getByRole("log").getByText("Dinner at seven?").waitFor();
  assert.equal((await channels("xiaoyu")).length, 1);
});

step("whoever is in it names it; whoever leaves is gone for good", async () => {
  await olivia.getByRole("button", { name: en.chat.details }).click();
  await olivia.getByRole("button", { name: en.details.edit }).click();
  await olivia.getByRole("textbox", { name: en.details.name }).fill("Dinner 晚餐");
  await olivia.getByRole("button", { name: en.common.save, exact: true }).click();
  await xiaoyu.getByRole("heading", { name: "Dinner 晚餐" }).first().waitFor();
  await audit(olivia, "groups-details", until);
  await olivia.getByRole("button", { name: en.details.leave_group }).click();
  await olivia.getByRole("button", { name: en.details.leave_confirm, exact: true }).click();
  await until("it is gone", async () => (await channels("olivia")).length === 0);
  await until("the row is gone", async () => (await rows(olivia).count()) === 0);
  assert.equal((await channels("ben")).length, 1);
});
