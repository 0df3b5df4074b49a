// The console's Assistants page, with a scripted model server.
//
// HOLDFAST_URL         origin of the server
// HOLDFAST_SETUP_LINK  its one-time setup link (the server must not be set up yet)
// HOLDFAST_SCREENS     where screenshots go (none if absent)
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before } from "node:test";
import { CHAT_MODEL, DIMENSIONS, EMBEDDING_MODEL, FAILURES, ScriptedModel } from "../assistants/scripted-model.mjs";
import { audit, fits } from "./audit.mjs";
import { fill, launch, patience, screen, steps, texts } from "./browser.mjs";
import { openFromMenu } from "./console-menu.mjs";
import { URL_BASE, ask, call, gather, http, signedIn } from "./people.mjs";

const WAIT_MS = 60_000;
const until = patience(WAIT_MS);
const [en, zh] = ["en", "zh-CN"].map((locale) => texts(locale, "chat", "console", "models", "replies", "security"));
const PHONE = { hasTouch: true, isMobile: true, viewport: { width: 390, height: 800 } };

let browser, model, people, admin, phone, handbook;

const step = steps(async (t) => {
  for (const page of browser.contexts().flatMap((context) => context.pages())) t.diagnostic(await page.locator("body").innerText());
});

async function open({ token }, path, options) {
  const page = await (await signedIn(browser, token, { patienceMs: WAIT_MS, reducedMotion: "reduce", ...options })).newPage();
  await page.goto(URL_BASE + path);
  return page;
}

const read = (path) => ask(people.olivia.token, "GET", path);
const press = (where, name) => where.getByRole("button", { name, exact: true }).click();
const dialog = (page) => page.getByRole("dialog");
const field = (page, label) => dialog(page).getByLabel(label, { exact: true });
const card = (page, name) => page.getByRole("region", { name, exact: true });
const openTab = (page, name) => page.getByRole("tab", { name, exact: true }).click();
const shown = (page, name) => page.getByRole("figure", { name }).locator("pre").textContent();

async function submit(page, name) {
  await press(dialog(page), name);
  await dialog(page).waitFor({ state: "detached" });
}

async function pick(page, label, name) {
  await field(page, label).fill(name.slice(0, 4));
  await page.getByRole("option", { name }).click();
  await field(page, label).blur();
}

async function setRole({ user }, role) {
  const { version } = await read(`/users/${user.id}`);
  await call(people.olivia.token, "PATCH", `/users/${user.id}`, { role }, { "if-match": `"${version}"` });
}

before(async () => {
  [browser, model] = await Promise.all([launch(), new ScriptedModel().start()]);
  people = await gather("en", [["olivia", "Olivia Stone"], ["xiaoyu", "林晓雨"]]);
  await call(people.xiaoyu.token, "PATCH", "/me", { locale: "zh-CN" }, { "if-match": '"1"' });
  await setRole(people.xiaoyu, "admin");
  handbook = (await ask(people.olivia.token, "POST", "/channels", { kind: "private", name: "handbook" })).channel;
  const message = { client_id: crypto.randomUUID(), body: "The canteen opens at noon on every working day." };
  await call(people.olivia.token, "POST", `/channels/${handbook.id}/messages`, message);
});

after(async () => {
  model?.stop();
  await http.dispose();
  await browser?.close();
});

step("a mistyped address leads to the overview, whose navigation has the page", async () => {
  admin = await open(people.olivia, "/admin/assistant");
  await admin.getByRole("heading", { name: en.console.page.overview, level: 1 }).waitFor();
  await openFromMenu(admin, en.console.page.assistants);
});

step("an admin allows the model server's address with one click, and chooses a model from its list", async () => {
  await admin.getByText(en.models.sees).waitFor();
  await press(card(admin, en.models.chat.title), en.models.connect);
  await field(admin, en.models.url).fill(model.origin);
  await press(admin, en.models.list);
  await admin.getByText(en.models.failure.model_not_allowed).waitFor();
  await screen(admin, "ai-connect.en");
  const address = new URL(model.origin).host;
  await press(admin, fill(en.models.allow, { address }));
  await pick(admin, en.models.model, CHAT_MODEL);
  await field(admin, en.models.extra).fill("{top_k: 20}");
  await admin.getByText(en.models.extra_invalid).waitFor();
  await field(admin, en.models.extra).fill('{"top_k": 20}');
  await submit(admin, en.common.save);
  const { chat } = await read("/admin/ai");
  assert.deepEqual([chat.url, chat.model, chat.context_tokens, chat.extra], [model.url, CHAT_MODEL, 8192, { top_k: 20 }]);
  assert.deepEqual((await read("/settings/addresses")).allowed, [address]);
});

step("the test explains a missing key and a silently cut prompt", async () => {
  for (const code of Object.keys(FAILURES)) assert.ok(en.models.failure[code] && en.models.remedy[code], code);
  model.key = "test-key";
  await press(admin, en.models.test.start);
  await admin.getByText(en.models.remedy.model_key).waitFor();
  await press(card(admin, en.models.chat.title), en.console.edit);
  await field(admin, en.models.key).fill(model.key);
  await submit(admin, en.common.save);
  model.script = (request) => request.write("Good ", "morning.").finish("stop", Math.min(request.promptTokens, 512));
  await press(admin, en.models.test.start);
  await admin.getByRole("listitem").filter({ hasText: en.models.test.step.context }).getByText(en.models.remedy.model_truncated).waitFor();
  await audit(admin, "ai-test.en", until);
  model.release();
});

step("embeddings, limits and the switches are saved without losing the key", async () => {
  await press(admin, en.models.connect);
  await field(admin, en.models.url).fill(model.url);
  await field(admin, en.models.key).fill(model.key);
  await field(admin, en.models.model).fill(EMBEDDING_MODEL);
  await pick(admin, en.models.embeddings.channels, "handbook");
  await submit(admin, en.common.save);
  await press(card(admin, en.models.limits.title), en.console.edit);
  await field(admin, en.models.limits.quota).fill("50");
  await submit(admin, en.common.save);
  await press(admin, en.models.ai.turn_on);
  await submit(admin, en.models.ai.turn_on);
  await press(admin, en.models.test.start);
  await admin.getByText(en.models.test.passed, { exact: true }).waitFor();
  await admin.getByText(fill(en.models.test.dimensions, { value: DIMENSIONS })).waitFor();
  await admin.getByText(fill(en.models.activity.complete, { value: 1 })).scrollIntoViewIfNeeded();
  await screen(admin, "ai-model.en");
  for (const state of ["on", "off"]) {
    await press(admin, en.models.expansion[`turn_${state}`]);
    await submit(admin, en.models.expansion[`turn_${state}`]);
    await admin.getByText(en.models.expansion[`is_${state}`]).waitFor();
    assert.equal((await read("/admin/ai")).query_expansion, state === "on");
  }
  await openTab(admin, en.models.tab.mcp);
  await press(admin, en.models.mcp.turn_on);
  await submit(admin, en.models.mcp.turn_on);
  assert.equal(await shown(admin, en.models.mcp.url), `${URL_BASE}/api/v1/mcp`);
  await screen(admin, "ai-mcp.en");
  const settings = await read("/admin/ai");
  assert.deepEqual([settings.enabled, settings.mcp_enabled, settings.daily_quota], [true, true, 50]);
});

step("a new assistant publishes its knowledge channel after a warning", async () => {
  await openTab(admin, en.models.tab.assistants);
  await press(admin, en.models.assistant.new);
  await field(admin, en.models.name).fill("Sage");
  await field(admin, en.models.username).fill("sage");
  await admin.getByText(en.models.publishes).waitFor();
  await pick(admin, en.models.knowledge, "handbook");
  await screen(admin, "ai-assistant.en");
  await submit(admin, en.common.save);
  assert.deepEqual((await read(`/channels/${handbook.id}/ai`)).published_to, ["Sage"]);
});

step("an admin who cannot see that channel edits the assistant without removing it", async () => {
  phone = await open(people.xiaoyu, "/admin/assistants?tab=assistants", PHONE);
  await phone.getByText(zh.models.hidden_channel).waitFor();
  await press(phone, "Sage");
  await field(phone, zh.models.assistant.instructions).fill("请简短回答。");
  await submit(phone, zh.common.save);
  const [{ instructions, knowledge }] = (await read("/admin/assistants")).items;
  assert.deepEqual([instructions, knowledge], ["请简短回答。", [{ id: handbook.id, name: "handbook", active: true }]]);
});

step("a help desk gets one new staff channel despite a refusal, and shows the manual's widget tag", async () => {
  await openTab(phone, zh.models.tab.desks);
  await press(phone, zh.models.desk.new);
  await field(phone, zh.models.name).fill("IT 服务台");
  await field(phone, zh.models.username).fill("sage");
  await field(phone, zh.models.desk.channel_name).fill("IT 客服");
  await pick(phone, zh.models.desk.members, "Olivia Stone");
  await screen(phone, "ai-desk-staff.zh");
  await field(phone, zh.models.desk.assistant).selectOption("Sage");
  await press(phone, zh.hours_editor.add);
  await press(phone, zh.rules_editor.add);
  await field(phone, zh.rules_editor.keywords).fill("密码，VPN");
  await field(phone, zh.rules_editor.reply).fill("请拨打 8000。");
  await press(phone, zh.common.save);
  await dialog(phone).getByText(zh.errors.username_taken).waitFor();
  await audit(phone, "ai-desk.zh", until);
  await field(phone, zh.models.username).fill("it-desk");
  await submit(phone, zh.common.save);
  const [desk] = (await read("/admin/desks")).items;
  assert.deepEqual([desk.hours.length, desk.rules[0].keywords], [1, ["密码", "VPN"]]);
  const staffChannels = (await read("/channels")).items.filter(({ channel }) => channel.name === "IT 客服");
  assert.deepEqual(staffChannels.map(({ channel }) => channel.id), [desk.staff_channel_id]);
  await press(phone, zh.models.desk.show_tag);
  await phone.getByText(zh.models.desk.no_guests).waitFor();
  const [tag] = readFileSync(new URL("../../docs/HELP-DESK.md", import.meta.url), "utf8").match(/<script.*<\/script>/);
  assert.equal(await shown(phone, zh.models.desk.widget), tag.replace(/https:\/\/[^/]+/, URL_BASE).replace("DESK_ID", desk.id));
  await screen(phone, "ai-widget.zh");
});

step("an auditor reads the settings and their audit records, without controls", async () => {
  await setRole(people.xiaoyu, "auditor");
  await phone.reload();
  const tabs = [
    ["model", CHAT_MODEL, []],
    ["mcp", zh.models.mcp.is_on, [zh.common.copy]],
    ["assistants", "@sage", ["Sage"]],
    ["desks", "IT 客服", ["IT 服务台", zh.models.desk.show_tag]],
  ];
  for (const [tab, text, buttons] of tabs) {
    await openTab(phone, zh.models.tab[tab]);
    await phone.getByText(text).waitFor();
    assert.deepEqual(await phone.getByRole("tabpanel").getByRole("button").allTextContents(), buttons);
    await fits(phone, tab, until);
    await screen(phone, `ai-auditor-${tab}.zh`);
  }
  await press(phone, "IT 服务台");
  await field(phone, zh.rules_editor.reply).scrollIntoViewIfNeeded();
  assert.equal(await dialog(phone).locator("input:enabled, textarea:enabled, select:enabled, [type=submit]").count(), 0);
  await screen(phone, "ai-auditor-form.zh");
  await phone.goto(`${URL_BASE}/admin/audit`);
  const { ai, assistant, desk } = zh.security.did;
  for (const text of [ai.update, fill(assistant.update, { name: "Sage" }), fill(desk.create, { name: "IT 服务台" })]) {
    await phone.getByRole("row").filter({ hasText: text }).first().waitFor();
  }
});
