// What programs hear and answer: an administrator sets it up in the console, a member types a command, and a real program on this machine
// takes it all.
//
// HOLDFAST_URL         origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK  its one-time set-up link (the server must not be set up yet)
// HOLDFAST_CHROMIUM    the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_SCREENS     where pictures of the pages go (none if absent)
//
// run: node --test tests/web/programs.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { createServer } from "node:http";
import { after, before } from "node:test";
import { audit } from "./audit.mjs";
import { fill, launch, patience, screen, steps, texts } from "./browser.mjs";
import { URL_BASE, ask, call, gather, http, signedIn } from "./people.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const parts = ["chat", "console", "webhooks", "programs", "slash", "writing", "staff"];
const [en, zh] = [texts("en", ...parts), texts("zh-CN", ...parts)];
const PHONE = { locale: "zh-CN", hasTouch: true, isMobile: true, viewport: { width: 390, height: 800 } };

/** What was posted to the program, and what it says to that. */
const got = [];
let says = { status: 200, text: "" };
const program = createServer((request, response) => {
  let body = "";
  request.on("data", (piece) => (body += piece));
  request.on("end", () => {
    got.push(JSON.parse(body));
    response.writeHead(says.status, { "content-type": "application/json" });
    response.end(says.text);
  });
});

let browser;
let people;
let channel;
let address;
let olivia;
let xiaoyu;

const step = steps(async () => {
  await Promise.all([olivia, xiaoyu].map((page, index) => page && screen(page, `programs-failed-${index}`)));
});

async function open(who, place, options) {
  const context = await signedIn(browser, people[who].token, { patienceMs: WAIT_MS, ...options });
  const page = await context.newPage();
  await page.goto(`${URL_BASE}${place}`);
  return page;
}

const card = (page, title) => page.getByRole("region", { name: title, exact: true });
const dialog = (page) => page.getByRole("dialog");
const field = (page, name) => dialog(page).getByRole("textbox", { name, exact: true });

before(async () => {
  await new Promise((resolve) => program.listen(0, "127.0.0.1", resolve));
  address = `127.0.0.1:${program.address().port}`;
  browser = await launch();
  people = await gather("en", [["olivia", "Olivia Stone"], ["xiaoyu", "林晓雨"]]);
  await call(people.xiaoyu.token, "PATCH", "/me", { locale: "zh-CN" }, { "if-match": '"1"' });
  const room = { kind: "public", name: "releases", member_ids: [people.xiaoyu.user.id] };
  channel = (await ask(people.olivia.token, "POST", "/channels", room)).channel.id;
});

after(async () => {
  program.closeAllConnections();
  program.close();
  await http?.dispose();
  await browser?.close();
});

step("an administrator has a program hear what happens", async () => {
  olivia = await open("olivia", "/admin/integrations");
  const outgoing = card(olivia, en.programs.outgoing);
  await outgoing.getByText(en.programs.no_outgoing).waitFor();
  await outgoing.getByRole("button", { name: en.programs.new_outgoing }).click();
  await field(olivia, en.webhooks.name).fill("Deployer");
  await field(olivia, en.programs.url).fill(`http://${address}/events`);
  await dialog(olivia).getByRole("combobox", { name: en.staff.find_channel }).fill("releases");
  await olivia.getByRole("option", { name: "releases" }).click();
  await audit(olivia, "programs-outgoing-form", until);
  await dialog(olivia).getByRole("button", { name: en.programs.create }).click();
  await dialog(olivia).getByText(en.programs.once).waitFor();
  const secret = await olivia.getByRole("figure", { name: en.programs.secret }).locator("pre").textContent();
  assert.match(secret, /^whsec_/);
  await audit(olivia, "programs-secret", until);
  await olivia.getByRole("button", { name: en.webhooks.done }).click();
});

step("nothing is sent until its address is allowed", async () => {
  await ask(people.xiaoyu.token, "POST", `/channels/${channel}/messages`, { client_id: crypto.randomUUID(), body: "第一条" });
  const row = card(olivia, en.programs.outgoing).getByRole("row").filter({ hasText: "Deployer" });
  await row.getByText(en.programs.answer.not_allowed).waitFor();
  await audit(olivia, "programs-failing", until);
  assert.equal(got.length, 0);
  const addresses = card(olivia, en.programs.addresses);
  await addresses.getByRole("textbox", { name: en.programs.allowed }).fill(`https://${address}/`);
  await addresses.getByRole("button", { name: en.common.save }).click();
  await addresses.getByText(en.programs.errors.invalid_allowed_address).waitFor();
  await addresses.getByRole("textbox", { name: en.programs.allowed }).fill(address);
  await addresses.getByRole("button", { name: "Save" }).click();
  await until("the message arrives", () => got.some((one) => one.data.message?.body === "第一条"));
  await row.getByText(en.webhooks.active).waitFor();
  await row.getByRole("button", { name: fill(en.webhooks.actions, { name: "Deployer" }) }).click();
  await olivia.getByRole("menuitem", { name: en.programs.test }).click();
  await dialog(olivia).getByText(en.programs.taken).waitFor();
  await screen(olivia, "programs-test");
  await dialog(olivia).getByRole("button", { name: en.webhooks.done }).click();
});

step("and makes a command", async () => {
  await card(olivia, en.programs.commands).getByRole("button", { name: en.programs.new_command }).click();
  await field(olivia, en.programs.command).fill("deploy");
  await field(olivia, en.programs.description).fill("部署服务");
  await field(olivia, en.programs.hint).fill("[服务]");
  await field(olivia, en.programs.url).fill(`http://${address}/deploy`);
  await olivia.keyboard.press("Enter");
  await dialog(olivia).getByText(en.programs.once).waitFor();
  await olivia.getByRole("button", { name: en.webhooks.done }).click();
  await card(olivia, en.programs.commands).getByText("/deploy [服务]").waitFor();
  await audit(olivia, "programs-console", until);
});

step("a member completes the command by keyboard, and alone sees the answer", async () => {
  says = { status: 200, text: JSON.stringify({ text: "*web* is being deployed" }) };
  await olivia.goto(`${URL_BASE}/c/${channel}`);
  const box = olivia.getByRole("textbox", { name: fill(en.composer.label, { name: "releases" }) });
  await box.click();
  await olivia.keyboard.type("/de");
  await olivia.getByRole("listbox", { name: en.writing.commands }).getByRole("option", { name: /deploy/ }).waitFor();
  await audit(olivia, "programs-offers", until);
  await olivia.keyboard.press("Tab");
  assert.equal(await box.inputValue(), "/deploy ");
  await olivia.keyboard.type("web");
  await olivia.keyboard.press("Enter");
  const answers = olivia.getByRole("log", { name: en.slash.answers });
  await answers.getByText("web is being deployed").waitFor();
  await answers.getByText(en.slash.only_you).waitFor();
  assert.equal(await box.inputValue(), "");
  await audit(olivia, "programs-answer", until);
  const asked = got.find((one) => one.type === "command");
  assert.deepEqual([asked.data.command, asked.data.text, asked.data.user.username], ["/deploy", "web", "olivia"]);
  const later = await http.fetch(asked.data.response_url, { method: "POST", data: { text: "web is up" } });
  assert.equal(later.status(), 200);
  await answers.getByText("web is up").waitFor();
  for (const name of ["/deploy web", "/deploy"])
    await answers.getByRole("button", { name: fill(en.slash.close, { command: name }), exact: true }).click();
  await answers.waitFor({ state: "hidden" });
  const said = await ask(people.olivia.token, "GET", `/channels/${channel}/messages`);
  assert.deepEqual(said.items.map((message) => message.body), ["第一条"], "it was no message");
});

step("on a phone an answer is for all, and an error can be tried again", async () => {
  says = { status: 500, text: "" };
  xiaoyu = await open("xiaoyu", `/c/${channel}`, PHONE);
  const box = xiaoyu.getByRole("textbox", { name: fill(zh.composer.label, { name: "releases" }) });
  await box.fill("/deploy db");
  await xiaoyu.getByRole("button", { name: zh.composer.send, exact: true }).tap();
  const answers = xiaoyu.getByRole("log", { name: zh.slash.answers });
  await answers.getByText(zh.slash.errors.command_unanswered).waitFor();
  await answers.getByText(fill(zh.slash.cause.status, { status: 500 })).waitFor();
  await audit(xiaoyu, "programs-away-phone", until);
  says = { status: 200, text: JSON.stringify({ response_type: "in_channel", text: "db 已上线" }) };
  await answers.getByRole("button", { name: zh.common.retry }).tap();
  const message = (page) => page.getByRole("log").locator("article[data-seq]").filter({ hasText: "db 已上线" });
  await message(xiaoyu).getByText("/deploy", { exact: true }).waitFor();
  await message(olivia).getByText("/deploy db").waitFor();
  await answers.waitFor({ state: "hidden" });
  await audit(xiaoyu, "programs-answer-phone", until);
  await box.fill("/etc/hosts 有误");
  await xiaoyu.getByRole("button", { name: zh.composer.send, exact: true }).tap();
  await olivia.getByRole("log").getByText("/etc/hosts 有误").waitFor();
});

step("the console on a phone, in Chinese", async () => {
  await call(people.olivia.token, "PATCH", "/me", { locale: "zh-CN" }, { "if-match": '"1"' });
  const phone = await open("olivia", "/admin/integrations", PHONE);
  await card(phone, zh.programs.outgoing).getByText("Deployer").waitFor();
  await audit(phone, "programs-console-phone", until);
});

step("the language that is chosen in the console lasts", async () => {
  const page = await open("olivia", "/admin/integrations");
  const locale = async () => (await ask(people.olivia.token, "GET", "/me")).user.locale;
  assert.equal(await locale(), "zh-CN");
  await page.getByRole("combobox", { name: zh.language.label }).selectOption("en");
  await until("the account's language", async () => (await locale()) === "en");
  await page.reload();
  await card(page, en.programs.outgoing).waitFor();
});
