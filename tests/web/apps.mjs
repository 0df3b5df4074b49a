// Apps and the bots' switch in the console, and how the chat and the audit log show their results.
//
// HOLDFAST_URL         origin of the server
// HOLDFAST_SETUP_LINK  its one-time setup link (the server must not be set up yet)
// HOLDFAST_SCREENS     where screenshots go (none if absent)
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { audit, fits } from "./audit.mjs";
import { fill, launch, patience, screen, steps, texts } from "./browser.mjs";
import { examples, newTicket, provision, row, write } from "./intranet.mjs";
import { URL_BASE, ask, call, gather, http, send, signedIn } from "./people.mjs";

const WAIT_MS = 60_000;
const until = patience(WAIT_MS);
const [en, zh] = ["en", "zh-CN"].map((locale) => texts(locale, "chat", "console", "webhooks", "programs", "security"));
const PHONE = { hasTouch: true, isMobile: true, viewport: { width: 390, height: 800 } };

let browser, people, admin, phone, key;

const step = steps(async (t) => {
  for (const page of browser.contexts().flatMap((context) => context.pages())) t.diagnostic(await page.locator("body").innerText());
});

async function open(token, path, options) {
  const page = await (await signedIn(browser, token, { patienceMs: WAIT_MS, ...options })).newPage();
  await page.goto(URL_BASE + path);
  return page;
}

const button = (where, name) => where.getByRole("button", { name, exact: true });
const dialog = (page) => page.getByRole("dialog");
const card = (page, t) => page.getByRole("region", { name: t.apps.title, exact: true });
const shown = (page, name) => page.getByRole("figure", { name }).locator("pre").textContent();
const works = async (appKey) => (await send(appKey, "PUT", "/app/users/ada", { display_name: "Ada Byron" })).ok();

async function changeUser({ user }, change) {
  const { version } = await ask(people.olivia.token, "GET", `/users/${user.id}`);
  await call(people.olivia.token, "PATCH", `/users/${user.id}`, change, { "if-match": `"${version}"` });
}

async function choose(name) {
  await button(admin, fill(en.webhooks.actions, { name: "Orders" })).click();
  await admin.getByRole("menuitem", { name }).click();
}

before(async () => {
  browser = await launch();
  people = await gather("en", [["olivia", "Olivia Stone"], ["xiaoyu", "林晓雨"], ["marc", "Marc Weber"]]);
  await call(people.xiaoyu.token, "PATCH", "/me", { locale: "zh-CN" }, { "if-match": '"1"' });
  await changeUser(people.xiaoyu, { role: "admin" });
});

after(async () => {
  await http.dispose();
  await browser?.close();
});

step("an admin creates an app on a phone, and gets its key and the manual's script tag", async () => {
  phone = await open(people.xiaoyu.token, "/admin/integrations", PHONE);
  await button(phone, zh.apps.new).click();
  await dialog(phone).getByLabel(zh.webhooks.name).fill("Orders");
  await phone.getByLabel(zh.apps.origins).fill("https://*.example.lan");
  await button(phone, zh.programs.create).click();
  await phone.getByText(zh.apps.errors.invalid_origin).waitFor();
  await audit(phone, "apps-form.zh", until);
  await phone.getByLabel(zh.apps.origins).fill("https://a.example.lan/orders?id=17");
  await button(phone, zh.programs.create).click();
  key = await shown(phone, zh.apps.key);
  assert.equal(await shown(phone, zh.apps.tag), examples(URL_BASE, "CHANNEL_ID").inline);
  await phone.getByText(zh.apps.certificate).waitFor();
  await audit(phone, "apps-key.zh", until);
  assert.ok(await works(key));
});

step("the app pauses when that admin becomes an auditor, who can only read it", async () => {
  await changeUser(people.xiaoyu, { role: "auditor" });
  await phone.reload();
  await phone.getByText(zh.apps.paused_hint).scrollIntoViewIfNeeded();
  assert.equal(await card(phone, zh).getByRole("button").count(), 0);
  await fits(phone, "the list", until);
  await screen(phone, "apps-paused.zh");
});

step("another admin takes it over with a new key, and edits it", async () => {
  admin = await open(people.olivia.token, "/admin/integrations");
  await card(admin, en).getByText("https://a.example.lan", { exact: true }).waitFor();
  await choose(en.apps.new_key);
  await button(dialog(admin), en.apps.new_key).click();
  const old = key;
  key = await shown(admin, en.apps.key);
  assert.deepEqual([await works(old), await works(key)], [false, true]);
  await button(admin, en.webhooks.done).click();
  await choose(en.programs.edit);
  await admin.getByLabel(en.apps.origins).fill("https://a.example.lan\nhttps://b.example.lan:8080");
  await admin.getByRole("radio", { name: en.role.member }).check();
  await button(dialog(admin), en.common.save).click();
  await admin.getByRole("row", { name: /b\.example\.lan:8080 Member Active/ }).waitFor();
  await choose(en.apps.tag);
  await shown(admin, en.apps.tag);
  assert.ok(!(await admin.content()).includes(key));
  await button(admin, en.webhooks.done).click();
});

step("the ordinary client shows an app's channel and users by their names", async () => {
  const channelId = await provision(key);
  const ada = await ask(null, "POST", "/embed/sessions", { ticket: (await newTicket(key, "ada")).ticket });
  const page = await open(ada.token, `/c/${channelId}?panel=details`);
  await write(page, "Where is my parcel?");
  await row(page, "parcel").getByText("Ada Byron").waitFor();
  await page.getByRole("navigation").getByText("Order 17").waitFor();
  await page.getByRole("complementary").getByText("王磊").first().waitFor();
  await screen(page, "apps-client.en");
  await page.close();
  const { channel } = await ask(people.marc.token, "POST", "/channels/direct", { user_id: ada.user_id });
  await ask(ada.token, "POST", `/channels/${channel.id}/messages`, { client_id: crypto.randomUUID(), body: "Any news?" });
  const staff = await open(people.marc.token, `/c/${channel.id}`, PHONE);
  await row(staff, "Any news").getByText("Orders").waitFor();
  await screen(staff, "apps-staff.en");
  await staff.close();
  const account = await open(people.olivia.token, `/admin/people?person=${ada.user_id}`);
  const record = account.getByRole("listitem").filter({ hasText: en.security.act.app.redeem_ticket });
  await record.getByText(fill(en.security.by_app, { name: "Orders" })).waitFor();
  assert.equal(await account.getByRole("radio").count(), 0);
  await screen(account, "apps-account.en");
  await account.close();
});

step("a member finds an open bot, writes to it and adds it to a private channel", async () => {
  await button(admin, en.webhooks.bots.new).click();
  await dialog(admin).getByLabel(en.webhooks.name, { exact: true }).fill("Helpdesk");
  await dialog(admin).getByRole("switch").press("Space");
  await button(admin, en.webhooks.bots.create).click();
  const botToken = await shown(admin, en.webhooks.bots.token);
  await button(admin, en.webhooks.done).click();
  const marc = await open(people.marc.token, "/?dialog=direct");
  await marc.getByLabel(en.people.search).first().fill("Help");
  // The option moves when the list is filtered, and a click at that moment misses it.
  await until("the filtered list", async () => (await marc.getByRole("option").count()) === 1);
  await marc.getByRole("option", { name: "Helpdesk" }).click();
  await marc.getByRole("heading", { name: "Helpdesk", level: 1 }).waitFor();
  await write(marc, "My printer is stuck");
  const direct = new URL(marc.url()).pathname.split("/")[2];
  assert.equal((await ask(botToken, "GET", `/channels/${direct}/messages`)).items[0].body, "My printer is stuck");
  const { channel } = await ask(people.marc.token, "POST", "/channels", { kind: "private", name: "printers" });
  await marc.goto(`${URL_BASE}/c/${channel.id}?panel=details`);
  await button(marc.getByRole("complementary"), en.details.add).click();
  await marc.getByRole("option", { name: "Helpdesk" }).click();
  await button(dialog(marc), en.details.add_confirm).click();
  await until("the bot's access", async () => (await send(botToken, "GET", `/channels/${channel.id}/messages`)).ok());
  await marc.close();
  await audit(admin, "apps-list.en", until);
  await admin.getByRole("switch", { name: "Helpdesk", checked: true }).press("Space");
  await until("a closed bot", async () => !(await ask(people.olivia.token, "GET", "/bots")).items[0].open);
  await admin.getByRole("switch", { name: en.webhooks.bots.writes_to_anyone }).press("Space");
  await until("its wider reach", async () => (await ask(people.olivia.token, "GET", "/bots")).items[0].writes_to_anyone);
});

step("revoking ends the key, and the audit log names the app as the actor", async () => {
  await call(key, "POST", "/app/users/lei/sessions", {});
  for (const path of ["users/lei/sessions", "channels/order-17/members/lei", "users/lei"]) await call(key, "DELETE", `/app/${path}`);
  await choose(en.webhooks.end);
  await button(dialog(admin), en.webhooks.end).click();
  await card(admin, en).getByText(en.webhooks.ended).waitFor();
  assert.equal(await works(key), false);
  for (const [page, { security }] of [[admin, en], [phone, zh]]) {
    await page.goto(`${URL_BASE}/admin/audit`);
    const record = (text) => page.getByRole("row").filter({ hasText: text }).first();
    await record(fill(security.did.bot.close, { person: "Helpdesk" })).waitFor();
    for (const [action, sentence] of Object.entries(security.did.app)) {
      const person = action.endsWith("ticket") ? "Ada Byron" : "王磊";
      const found = record(fill(sentence, { name: "Orders", person, channel: security.hidden_name, fields: "" }));
      const isByAdmin = sentence.includes("{{name}}");
      await (isByAdmin ? found : found.getByText(fill(security.by_app, { name: "Orders" }))).waitFor();
    }
    await screen(page, `apps-audit.${page === phone ? "zh" : "en"}`);
  }
});
