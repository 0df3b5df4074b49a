// A site is killed, rebuilt and paused, and its pages go on at the other site and return. Nothing is lost or sent twice.
//
// HOLDFAST_PROGRAM   the program
// HOLDFAST_SCRATCH   an empty folder for the machines
// HOLDFAST_PORTS     nine free ports of 127.0.0.1, with spaces between them
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { after, before } from "node:test";
import { attach, fill, launch, patience, screen, steps, texts } from "./browser.mjs";
import { checkPage } from "./cluster-page.mjs";
import { stopAll } from "./machines.mjs";
import { gather, http, send, useServer } from "./people.mjs";
import { SiteMachine, startBalancer } from "./site-machines.mjs";

const { HOLDFAST_PROGRAM: program, HOLDFAST_SCRATCH, HOLDFAST_PORTS = "" } = process.env;
const ports = HOLDFAST_PORTS.split(" ").map(Number);
const machine = (name, folder, at) =>
  new SiteMachine({ name, program, folder: `${HOLDFAST_SCRATCH}/${folder}`, ports: ports.slice(3 * at) });
const [lost, south, rebuilt] = [machine("Beijing", "lost", 0), machine("Guangzhou", "south", 1), machine("Beijing", "rebuilt", 0)];
const LARGE = Buffer.alloc(2 << 20, 7);
const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const [en, zh] = ["en", "zh-CN"].map((locale) => texts(locale, "chat", "marks", "forward"));

let browser;
let olivia;
let anna;
/** Two tabs of Anna's browser. */
let page;
let tab;
const ids = {};
const errors = [];
const step = steps(async (t) => {
  t.diagnostic(errors.join("\n"));
  for (const one of browser.contexts().flatMap((context) => context.pages())) {
    t.diagnostic(`${one.url()} says:\n${await one.locator("body").innerText()}`);
  }
});

const field = (where, area = "#messages") => where.locator(`${area} .ch-composer textarea`);
const row = (where, text) => where.locator("article[data-seq]", { has: where.locator(".ch-body").getByText(text, { exact: true }) }).first();
const say = (site, id, body) => site.ask(olivia, "POST", `/channels/${id}/messages`, { client_id: randomUUID(), body });
const messages = async (site, id) => (await site.ask(anna, "GET", `/channels/${id}/messages`)).items;
const bodies = async (site, id) => (await messages(site, id)).map(({ body }) => body);
const isAt = (where, { name }, text = en.link.moved) => where.getByText(fill(text, { name })).waitFor();
const create = async (site, kind, name) => (await site.ask(olivia, "POST", "/channels", { kind, name, member_ids: [anna.user.id] })).channel.id;

/** The token is stored only once, so that a reload shows whether the page has signed out. */
async function newBrowser(origin, stored = { "holdfast.token": anna.token }) {
  const localStorage = Object.entries(stored).map(([name, value]) => ({ name, value }));
  const storageState = { cookies: [], origins: [{ origin, localStorage }] };
  const context = await browser.newContext({ ignoreHTTPSErrors: true, viewport: { width: 1440, height: 1100 }, storageState });
  context.setDefaultTimeout(WAIT_MS);
  context.on("weberror", (error) => errors.push(error.error().stack));
  return context;
}

async function open(origin, id) {
  const opened = await (await newBrowser(origin)).newPage();
  await opened.goto(`${origin}/c/${id}`);
  await field(opened).waitFor();
  return opened;
}

async function goTo(where, id) {
  await where.locator(`[data-row="${id}"]`).click();
  await where.locator(`textarea[data-draft="${id}"]`).waitFor();
}

async function write(where, text, area) {
  await field(where, area).fill(text);
  await field(where, area).press("Enter");
  await row(where, text).waitFor();
}

async function act(where, text, name) {
  const toolbar = row(where, text).getByRole("toolbar");
  // A row may move away from under the pointer while the timeline settles.
  await until("the toolbar", async () => {
    await row(where, text).hover();
    await row(where, text).focus();
    return toolbar.isVisible();
  });
  const button = toolbar.getByRole("button", { name });
  if (await button.count()) return button.click();
  await toolbar.getByRole("button").last().click();
  await where.getByRole("menuitem", { name }).click();
}

async function edit(text, next) {
  await act(page, text, en.chat.edit);
  await page.locator(".ch-edit textarea").fill(next);
  await page.keyboard.press("Enter");
  await row(page, next).waitFor();
}

async function remove(text) {
  await act(page, text, en.chat.delete);
  await page.getByRole("dialog").getByRole("button", { name: en.chat.delete }).click();
  await row(page, text).waitFor({ state: "detached" });
}

/** Ends the site, and types until the page is at the other one. Returns what was typed. */
async function typeThrough(t, end) {
  const startMs = Date.now();
  end();
  let typed = "";
  while (!(await page.getByText(fill(en.link.moved, south)).isVisible()) && Date.now() - startMs < WAIT_MS) {
    typed += typed.length % 10;
    await page.keyboard.type(typed.at(-1), { delay: 60 });
  }
  const tookMs = Date.now() - startMs;
  t.diagnostic(`the page went on after ${(tookMs / 1000).toFixed(1)} s`);
  assert.ok(tookMs > 8_000, "a failover within the site gets its time");
  return typed;
}

before(async () => {
  [browser] = await Promise.all([launch(), lost.serve(), south.serve()]);
  useServer(lost.url, lost.setupLink());
  ({ olivia, anna } = await gather("en", [
    ["olivia", "Olivia Park"],
    ["anna", "Anna Li"],
  ]));
  await lost.site("init", lost.name);
  await south.join(lost);
  await south.dial(lost, "--files-up-to", "1");
  for (const name of ["team", "news", "seen"]) ids[name] = await create(lost, name === "team" ? "private" : "public", name);
  await until("both sites to be known", async () => (await lost.ask(anna, "GET", "/me/sites")).items[1]?.addresses.length);
});
after(async () => {
  await Promise.all([browser.close(), http.dispose()]);
  stopAll();
});

step("a site acknowledges messages that do not leave it", async () => {
  page = await open(lost.url, ids.team);
  // Too large for the link, so only its message arrives.
  await attach(page, { name: "large.bin", mimeType: "application/octet-stream", buffer: LARGE });
  await page.locator(".fi-tray li").waitFor();
  for (const text of ["arrived", "typo", "regret"]) await write(page, text);
  for (const id of [ids.news, ids.seen]) await say(lost, id, "bulletin");
  await lost.flushTo(south);
  await lost.site("link", south.name, "--off");
  await south.site("link", lost.name, "--off");
  // From here on, the same number names different messages at the two sites.
  await say(south, ids.team, "from the south");
  await edit("typo", "corrected");
  await remove("regret");
  for (const text of ["root", "rough", "withdrawn"]) await write(page, text);
  await edit("rough", "polished");
  await remove("withdrawn");
  await act(page, "polished", en.marks.quote);
  await write(page, "quoting");
  const buffer = readFileSync(new URL("../fixtures/media/held.png", import.meta.url));
  await attach(page, { name: "photo.png", mimeType: "image/png", buffer });
  await page.locator(".fi-tray li").waitFor();
  await write(page, "picture");
  await act(page, "polished", /^Forward/);
  await page.getByRole("dialog").getByRole("combobox").fill("news");
  await page.getByRole("option", { name: "news" }).click();
  await page.getByRole("dialog").getByRole("button", { name: en.forward.send, exact: true }).click();
  await page.getByRole("dialog").waitFor({ state: "detached" });
  await say(south, ids.news, "unseen");
  // What was sent an hour ago and before a reload counts too. A file above the link's limit is kept only for a minute.
  await page.evaluate(() => {
    for (const key of Object.keys(localStorage).filter((one) => one.startsWith("holdfast.recent."))) {
      const record = JSON.parse(localStorage[key]);
      if (record.message.body !== "arrived") localStorage[key] = JSON.stringify({ ...record, at_ms: record.at_ms - 3_600_000 });
    }
  });
  await page.reload();
  for (const [locale, words] of Object.entries({ "zh-CN": zh, en })) {
    const { user } = await lost.ask(anna, "GET", "/me");
    await lost.ask(anna, "PATCH", "/me", { locale }, { "if-match": `"${user.version}"` });
    await page.locator(".site-unreachable", { hasText: south.name }).getByText(words.link.site_unreachable.split("}}").at(-1)).waitFor();
    await checkPage(page, `site-unreachable.${locale}`, until);
  }
  await page.setViewportSize({ width: 1440, height: 1100 });
  await act(page, "root", en.chat.reply);
  await write(page, "reply", ".th-page");

  ids.doomed = await create(lost, "public", "doomed");
  ids.direct = (await lost.ask(anna, "POST", "/channels/direct", { user_id: olivia.user.id })).channel.id;
  tab = await page.context().newPage();
  await tab.goto(`${lost.url}/c/${ids.direct}`);
  await write(tab, "just opened");
  await goTo(tab, ids.doomed);
  await write(tab, "stranded");
  await goTo(tab, ids.seen);
  await tab.locator(`[data-row="${ids.seen}"]:not([data-unread])`).waitFor();
  await field(tab).fill("a draft elsewhere");
  await goTo(tab, ids.direct);
  await act(page, "root", en.marks.quote);
});

step("the site is killed in mid-sentence, and the page goes on at the other", async (t) => {
  await field(tab).fill("from the outbox");
  await field(page).fill("half a  sentence");
  await field(page).evaluate((area) => area.setSelectionRange(7, 7));
  let sending;
  const typed = await typeThrough(t, () => {
    lost.kill();
    sending = field(tab).press("Enter");
  });
  await sending;
  await row(page, "reply").waitFor();
  await page.keyboard.type("!");
  assert.equal(await field(page).inputValue(), `half a ${typed}! sentence`);
  await screen(page, "site-moved");
  await write(page, "finished");
});

step("nothing is lost or doubled", async () => {
  const team = await messages(south, ids.team);
  const expected = ["arrived", "corrected", "", "from the south", "root", "polished", "quoting", "picture", "finished"];
  assert.deepEqual(await bodies(south, ids.team), expected);
  assert.deepEqual([team[6].quote.body, team[8].quote.body], ["polished", "root"]);
  assert.deepEqual(await bodies(south, team[4].thread.id), ["reply"]);
  assert.match(page.url(), /panel=thread-5&site=1/);
  await until("the picture", () => page.getByAltText("photo.png").evaluate((image) => image.naturalWidth > 0));
  await row(tab, "from the outbox").waitFor();
  assert.deepEqual(await bodies(south, ids.direct), ["just opened", "from the outbox"]);
  assert.deepEqual(await bodies(south, ids.news), ["bulletin", "unseen", "polished"]);
  await page.getByText(fill(en.link.not_resent_one, { count: 1 })).click();
  await page.locator(".site-unsent").getByText("stranded").waitFor();
});

step("drafts and unread state are kept, and parts that were never opened work", async () => {
  await page.locator(`[data-row="${ids.news}"][data-unread]`).waitFor();
  await page.locator(`[data-row="${ids.seen}"]:not([data-unread])`).waitFor();
  await goTo(tab, ids.seen);
  assert.equal(await field(tab).inputValue(), "a draft elsewhere");
  await tab.getByRole("button", { name: /emoji/i }).click();
  await tab.getByRole("dialog").getByText("😀").first().waitFor();
  await tab.close();
});

step("members see that private conversations are archived", async () => {
  assert.equal(await page.getByText(en.chat.exported).count(), 0);
  const { version, stream } = await south.ask(olivia, "GET", "/admin/feed/settings");
  const settings = { on: true, private: true, keep_days: 7, broker: null, stream };
  await south.ask(olivia, "PUT", "/admin/feed/settings", settings, { "if-match": `"${version}"` });
  await page.getByText(en.chat.exported).waitFor();
  await goTo(page, ids.seen);
  assert.equal(await page.getByText(en.chat.exported).count(), 0);
  await goTo(page, ids.direct);
  for (const [locale, words] of Object.entries({ "zh-CN": zh, en })) {
    const { user } = await south.ask(anna, "GET", "/me");
    await south.ask(anna, "PATCH", "/me", { locale }, { "if-match": `"${user.version}"` });
    await page.getByText(words.chat.exported).waitFor();
    await checkPage(page, `site-notices.${locale}`, until);
  }
  await page.locator(".site-unsent").getByRole("button", { name: en.chat.discard }).click();
});

step("a file that had not followed its message is uploaded again", async () => {
  const [{ files }] = await messages(south, ids.team);
  const download = () => send(anna.token, "GET", `/channels/${ids.team}/messages/1/files/${files[0].id}`, undefined, { "holdfast-site": "1" });
  await until("the file", async () => LARGE.equals(await (await download()).body()));
});

step("the page returns to its rebuilt site", async () => {
  await field(page).fill("for later");
  await south.site("lost", lost.name);
  await rebuilt.serve();
  // An empty server at the page's origin must not sign the browser out.
  tab = await page.context().newPage();
  await tab.goto(rebuilt.url);
  await tab.getByRole("heading").first().waitFor();
  await tab.close();
  await rebuilt.join(south, "--replace");
  await rebuilt.dial(south);
  await isAt(page, rebuilt, en.link.moved_home);
  assert.equal(await field(page).inputValue(), "for later");
  // Other tabs and devices may still be there.
  assert.match(JSON.stringify(await south.ask(anna, "GET", "/drafts")), /for later/);
  await page.keyboard.press("Enter");
  await row(page, "for later").waitFor();
  assert.deepEqual(await bodies(rebuilt, ids.direct), ["just opened", "from the outbox", "for later"]);
});

step("a site falls silent while a message is being edited", async (t) => {
  await rebuilt.flushTo(south);
  await act(page, "for later", en.chat.edit);
  await page.locator(".ch-edit textarea:focus").waitFor();
  const typed = await typeThrough(t, () => rebuilt.signal("SIGSTOP"));
  await page.locator(".ch-edit textarea:focus").press("Enter");
  await row(page, `for later${typed}`).waitFor();
  await page.context().close();
  rebuilt.signal("SIGCONT");
});

step("a page goes home only when its messages have arrived there", async () => {
  await south.site("link", rebuilt.name, "--off");
  await rebuilt.site("link", south.name, "--off");
  const context = await newBrowser(south.url);
  page = await context.newPage();
  // Until the message is written, the home site is out of reach.
  await page.route(`${rebuilt.url}/**`, (route) => route.abort());
  await page.goto(`${south.url}/c/${ids.seen}`);
  await write(page, "written abroad");
  await page.unrouteAll();
  await page.waitForResponse((answer) => answer.url().startsWith(rebuilt.url) && answer.status() === 404);
  assert.equal(await page.getByText(fill(en.link.moved_home, rebuilt)).count(), 0);
  await rebuilt.dial(south);
  await isAt(page, rebuilt, en.link.moved_home);
  assert.deepEqual(await bodies(rebuilt, ids.seen), ["bulletin", "written abroad"]);
  await context.close();
});

step("behind a balancer the page switches in place", async () => {
  await south.flushTo(rebuilt);
  const balancer = await startBalancer(rebuilt);
  page = await open(balancer.url, ids.news);
  await rebuilt.site("link", south.name, "--off");
  await write(page, "before the switch");
  await field(page).fill("after the switch");
  balancer.switchTo(south);
  await isAt(page, south);
  await field(page).press("Enter");
  await row(page, "after the switch").waitFor();
  await rebuilt.dial(south);
  await rebuilt.flushTo(south);
  assert.deepEqual((await bodies(south, ids.news)).slice(3).filter(Boolean).sort(), ["after the switch", "before the switch"]);
  await page.context().close();
});

step("a page from a site that lacks its session goes to one that has it", async () => {
  await rebuilt.site("link", south.name, "--off");
  await south.site("link", rebuilt.name, "--off");
  const session = await south.ask({}, "POST", "/login", { username: "anna", password: "harbour lantern violet 42" });
  const { items } = await south.ask(session, "GET", "/me/sites");
  const context = await newBrowser(rebuilt.url, { "holdfast.token": session.token, "holdfast.sites": JSON.stringify(items) });
  page = await context.newPage();
  await page.goto(rebuilt.url);
  await isAt(page, south, en.link.moved_home);
  await context.close();
});

step("a page resends what its site has lost with a snapshot, and names the other site while it cannot move", async () => {
  const shell = (script) => execFileSync("sh", ["-c", script], { cwd: rebuilt.folder });
  for (const site of [south, rebuilt]) site.kill();
  shell("cp -a data snapshot");
  await rebuilt.serve();
  page = await open(rebuilt.url, ids.direct);
  await write(page, "after the snapshot");
  rebuilt.kill();
  await page.getByRole("link", { name: south.url }).waitFor({ timeout: 2 * WAIT_MS });
  await screen(page, "site-stranded");
  shell("rm -r data && mv snapshot data");
  await rebuilt.serve();
  await until("the resend", async () => (await bodies(rebuilt, ids.direct)).at(-1) === "after the snapshot");
  await south.serve();
  await page.context().close();
});

step("a pair's failover moves no page to another site", async () => {
  const standby = machine(rebuilt.name, "standby", 2);
  await standby.json(["pair", "join", "--yes", (await rebuilt.json(["pair", "invite"])).invitation]);
  await standby.serve();
  await until("the pair", async () => (await rebuilt.json(["status"])).pair?.protected);
  page = await open(rebuilt.url, ids.direct);
  await write(page, "before the failover");
  const socket = page.waitForEvent("websocket", (opened) => !opened.url().includes(`:${rebuilt.port}/`));
  rebuilt.signal("SIGSTOP");
  assert.equal(new URL((await socket).url()).port, String(standby.port));
  await write(page, "after the failover");
  assert.equal((await bodies(standby, ids.direct)).at(-1), "after the failover");
});

step("a session that is ended still leads to the sign-in page", async () => {
  await send(anna.token, "POST", "/logout", undefined, { "holdfast-site": String(rebuilt.number) });
  await page.locator('input[type="password"]').waitFor();
  assert.deepEqual(errors, []);
});
