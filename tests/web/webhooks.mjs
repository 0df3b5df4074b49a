// Webhooks: a manager makes one in a channel's details, an administrator in the console, and what a program posts is read by everybody.
//
// HOLDFAST_URL         origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK  its one-time set-up link (the server must not be set up yet)
// HOLDFAST_CHROMIUM    the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_SCREENS     where pictures of the pages go (none if absent)
//
// run: node --test tests/web/webhooks.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { audit } from "./audit.mjs";
import { fill, launch, patience, screen, steps, texts } from "./browser.mjs";
import { URL_BASE, ask, call, gather, http, signedIn } from "./people.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const parts = ["chat", "console", "webhooks"];
const [en, zh] = [texts("en", ...parts), texts("zh-CN", ...parts)];
const PHONE = { locale: "zh-CN", hasTouch: true, isMobile: true, viewport: { width: 390, height: 800 } };

let browser;
let people;
/** Olivia's, with 林晓雨 in it, who manages `own`. */
let channel;
let own;
let olivia;
let xiaoyu;

const row = (page, text) => page.getByRole("log").locator("article[data-seq]").filter({ hasText: text });

const nameField = (page, words) => page.getByRole("dialog").getByRole("textbox", { name: words.webhooks.name });
const addButton = (page, words) =>
  page.getByRole("heading", { name: words.webhooks.title, exact: true }).locator("..").getByRole("button");

async function open(who, place, options) {
  const context = await signedIn(browser, people[who].token, { patienceMs: WAIT_MS, ...options });
  const page = await context.newPage();
  await page.goto(`${URL_BASE}${place}`);
  return page;
}

/** Posts as a program does, to the address that the page shows. */
async function post(page, words, data) {
  const address = await page.getByRole("figure", { name: words.webhooks.address, exact: true }).locator("pre").textContent();
  const answer = await http.fetch(`${URL_BASE}${new URL(address).pathname}`, { method: "POST", data });
  assert.equal(answer.status(), 200);
  return answer.text();
}

const step = steps(async () => {
  await Promise.all([olivia, xiaoyu].map((page, index) => page && screen(page, `webhooks-failed-${index}`)));
});

before(async () => {
  browser = await launch();
  people = await gather("en", [["olivia", "Olivia Stone"], ["xiaoyu", "林晓雨"]]);
  await call(people.xiaoyu.token, "PATCH", "/me", { locale: "zh-CN" }, { "if-match": '"1"' });
  const room = { kind: "announcement", name: "alerts", member_ids: [people.xiaoyu.user.id] };
  channel = (await ask(people.olivia.token, "POST", "/channels", room)).channel.id;
  own = (await ask(people.xiaoyu.token, "POST", "/channels", { kind: "private", name: "运维", member_ids: [] })).channel.id;
});

after(async () => {
  await http?.dispose();
  await browser?.close();
});

step("a manager makes one in the details, and what is posted is read at once", async () => {
  olivia = await open("olivia", `/c/${channel}`);
  xiaoyu = await open("xiaoyu", `/c/${channel}`, PHONE);
  await olivia.getByRole("button", { name: en.chat.details }).click();
  await olivia.getByText(en.webhooks.none).waitFor();
  await addButton(olivia, en).click();
  await nameField(olivia, en).fill("Alertmanager");
  await olivia.keyboard.press("Enter");
  await olivia.getByText(en.webhooks.once).waitFor();
  await audit(olivia, "webhooks-address", until);
  const alert = { status: "firing", labels: { alertname: "DiskFull", instance: "db1" }, annotations: { summary: "磁盘已用 95%" } };
  assert.equal(await post(olivia, en, { alerts: [alert] }), "ok");
  await row(xiaoyu, "磁盘已用 95%").getByText("Alertmanager").waitFor();
  await audit(xiaoyu, "webhooks-message-phone", until);
});

step("each program has its own steps", async () => {
  for (const [tool, { name, steps }] of Object.entries(en.webhooks.tools)) {
    await olivia.getByLabel(en.webhooks.tool).selectOption(tool);
    await olivia.getByRole("region", { name: en.webhooks.steps }).getByText(steps.split("\n")[0]).waitFor();
    assert.ok(name);
  }
  await olivia.getByLabel(en.webhooks.tool).selectOption("zabbix");
  await screen(olivia, "webhooks-zabbix");
  await olivia.getByRole("button", { name: en.webhooks.done }).click();
});

step("another name stands above what was written, also for others", async () => {
  await olivia.getByRole("button", { name: fill(en.webhooks.actions, { name: "Alertmanager" }) }).click();
  await olivia.getByRole("menuitem", { name: en.webhooks.rename }).click();
  await nameField(olivia, en).fill("值班告警");
  await olivia.keyboard.press("Enter");
  await row(xiaoyu, "磁盘已用 95%").getByText("值班告警").waitFor();
  await screen(olivia, "webhooks-details");
});

step("who does not manage the channel sees nothing of it", async () => {
  await xiaoyu.getByRole("button", { name: zh.chat.details }).tap();
  await xiaoyu.getByRole("heading", { name: fill(zh.details.members_count_other, { count: 2 }) }).waitFor();
  assert.equal(await xiaoyu.getByText(zh.webhooks.title, { exact: true }).count(), 0);
});

step("a manager of a private channel makes one on a phone, in Chinese", async () => {
  await xiaoyu.goto(`${URL_BASE}/c/${own}`);
  await xiaoyu.getByRole("button", { name: zh.chat.details }).tap();
  await addButton(xiaoyu, zh).tap();
  await nameField(xiaoyu, zh).fill("流水线");
  await xiaoyu.getByRole("button", { name: zh.webhooks.create }).tap();
  await xiaoyu.getByText(zh.webhooks.once).waitFor();
  await audit(xiaoyu, "webhooks-address-phone", until);
  const answer = await post(xiaoyu, zh, { msgtype: "markdown", markdown: { content: "构建 **成功**" } });
  assert.equal(JSON.parse(answer).errcode, 0);
  await xiaoyu.getByRole("button", { name: zh.webhooks.done }).tap();
});

step("the console has those of all channels that one manages, and ends one", async () => {
  await olivia.goto(`${URL_BASE}/admin/integrations`);
  const table = olivia.getByRole("table", { name: en.webhooks.title });
  await table.getByText("值班告警").waitFor();
  assert.equal(await table.getByText("流水线").count(), 0, "a private channel is its own managers' affair");
  await audit(olivia, "webhooks-console", until);
  await olivia.getByRole("button", { name: en.webhooks.new }).click();
  await nameField(olivia, en).fill("GitLab");
  await olivia.getByRole("dialog").getByRole("combobox").fill("alerts");
  await olivia.getByRole("option", { name: "alerts" }).click();
  await olivia.getByRole("button", { name: en.webhooks.create }).click();
  assert.equal(await post(olivia, en, { text: "Pushed" }), "ok");
  await olivia.getByRole("button", { name: en.webhooks.done }).click();
  await olivia.getByRole("button", { name: fill(en.webhooks.actions, { name: "GitLab" }) }).click();
  await olivia.getByRole("menuitem", { name: en.webhooks.end }).click();
  await olivia.getByRole("dialog").getByRole("button", { name: en.webhooks.end, exact: true }).click();
  await table.getByRole("row").filter({ hasText: "GitLab" }).getByText(en.webhooks.ended).waitFor();
  const bots = olivia.getByRole("region", { name: en.webhooks.bots.title });
  await bots.getByRole("button", { name: en.webhooks.bots.new }).click();
  await nameField(olivia, en).fill("Builder");
  await olivia.getByRole("dialog").getByRole("combobox").fill("alerts");
  await olivia.getByRole("option", { name: "alerts" }).click();
  await olivia.getByRole("button", { name: en.webhooks.bots.create }).click();
  const token = await olivia.getByRole("figure", { name: en.webhooks.bots.token }).locator("pre").textContent();
  await audit(olivia, "webhooks-bot", until);
  const seen = await ask(token, "GET", "/channels");
  assert.deepEqual(seen.items.map((entry) => entry.channel.name), ["alerts"]);
  await olivia.getByRole("button", { name: en.webhooks.done }).click();
  await bots.getByRole("table").getByText("Builder", { exact: true }).waitFor();
  await call(people.olivia.token, "PATCH", "/me", { locale: "zh-CN" }, { "if-match": '"1"' });
  const phone = await open("olivia", "/admin/integrations", PHONE);
  await phone.getByText("值班告警").waitFor();
  await audit(phone, "webhooks-console-phone", until);
});
