// Pop-ups, badges, the tab title and the inbox follow the server's rule, in channels and in threads.
//
// HOLDFAST_URL, HOLDFAST_SETUP_LINK, HOLDFAST_CHROMIUM and HOLDFAST_SCREENS: as in threads.mjs
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { audit, fits } from "./audit.mjs";
import { launch, patience, screen, steps, texts } from "./browser.mjs";
import { URL_BASE, ask, call, gather, http, send, signedIn } from "./people.mjs";
import { PLACES, createPlace, say } from "./places.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const words = { en: texts("en", "chat", "marks"), "zh-CN": texts("zh-CN", "chat", "marks") };
const { en } = words;

let browser;
let olivia;
let xiaoyu;
let page;
let lobby;
const places = {};

const popups = () => page.evaluate(() => globalThis.popups);
const entries = (on = page, t = en) => on.getByRole("list", { name: t.inbox.tabs.inbox }).getByRole("listitem");
const titled = (pattern) => until(`the title ${pattern}`, async () => pattern.test(await page.title()));
const openInbox = (on = page, t = en) => on.getByRole("navigation").getByRole("button", { name: t.nav.inbox }).click();

/** Waits for the pop-up, and checks that no other came since the last one. */
async function popsUp(text) {
  await until(`the pop-up "${text}"`, async () => (await popups()).length > 0);
  assert.deepEqual(await page.evaluate(() => globalThis.popups.splice(0)), [text]);
}

async function visit(path) {
  await page.goto(`${URL_BASE}${path}`);
  await page.getByRole("button", { name: en.nav.menu }).locator("[data-online]").waitFor();
}

const step = steps(() => screen(page, "inbox-failed"));

before(async () => {
  browser = await launch({ whole: true });
  ({ olivia, xiaoyu } = await gather("en", [
    ["olivia", "Olivia Stone"],
    ["xiaoyu", "林晓雨"],
  ]));
  const members = { member_ids: [xiaoyu.user.id] };
  lobby = await createPlace("channel", olivia.token, { name: "lobby", ...members });
  for (const kind of PLACES) places[kind] = await createPlace(kind, olivia.token, { name: "sales", ...members });
  const context = await signedIn(browser, xiaoyu.token, { patienceMs: WAIT_MS, permissions: ["notifications"] });
  await context.addInitScript(() => {
    localStorage.setItem("holdfast.notices", JSON.stringify({ popups: true }));
    globalThis.popups = [];
    globalThis.Notification = class extends Notification {
      constructor(title, options) {
        super(title, options);
        globalThis.popups.push(options.body);
      }
    };
  });
  page = await context.newPage();
  await call(xiaoyu.token, "POST", `/channels/${places.thread.channel}/read`, { seq: 4 });
});

after(async () => {
  await http?.dispose();
  await browser?.close();
});

for (const kind of PLACES) {
  step(`${kind}: a mention pops up once, counts in the inbox, and ends when it is read`, async () => {
    const place = places[kind];
    await visit(lobby.path);
    await place.say(olivia.token, "not for her");
    await place.say(olivia.token, "@xiaoyu the invoices");
    await popsUp("@xiaoyu the invoices");
    await titled(/@1\)/);
    if (kind === "channel") {
      assert.deepEqual(await page.locator(`[data-row="${place.channel}"] .ch-badge`).allTextContents(), ["@1", "2"]);
    }
    await openInbox();
    await entries().getByText("the invoices").click();
    await place.pane(page).locator("article[data-marked]").filter({ hasText: "the invoices" }).waitFor();
    await titled(/^Northwind$/);
  });

  step(`${kind}: a request stays until it is confirmed, and a reminder until it is done`, async () => {
    const place = places[kind];
    // It is on the screen, so it makes no pop-up.
    const drill = await place.say(olivia.token, "Fire drill at ten", { receipt: true });
    await place.row(page, "Fire drill").waitFor();
    await titled(/^\(@1\)/);
    const remind = () => send(xiaoyu.token, "POST", `/channels/${place.id}/planned`, { at_ms: Date.now() + 2_000, seq: drill.seq, body: "" });
    await until("a time that has not passed", async () => (await remind()).ok());
    await popsUp("Fire drill at ten");
    await page.reload();
    await titled(/^\(@2\)/);
    await openInbox();
    await entries().filter({ hasText: en.inbox.reasons.reminder }).getByRole("button", { name: en.inbox.done }).click();
    await entries().getByText(en.inbox.reasons.confirm).click();
    await place.row(page, "Fire drill").getByRole("button", { name: en.marks.confirm, exact: true }).click();
    await titled(/^Northwind$/);
    assert.deepEqual(await popups(), [], "what waited before the reload does not pop up again");
  });
}

step("replies to one's message pop up while their channel is open, and share a row", async () => {
  const asked = await lobby.say(xiaoyu.token, "可以订购电缆吗？");
  const { id } = (await ask(olivia.token, "POST", `/channels/${lobby.id}/messages/${asked.seq}/thread`)).root.thread;
  await visit(lobby.path);
  for (const body of ["可以", "今天就订，数量按上个月的来"]) {
    await say(olivia.token, id, body);
    await popsUp(body);
  }
  await titled(/^\(@1\)/);
  await page.getByRole("button", { name: en.nav.threads }).getByText("1", { exact: true }).waitFor();
});

step("quiet hours silence the page too, and the inbox still counts", async () => {
  const hour = (new Date().getUTCHours() + 8) % 24;
  await call(xiaoyu.token, "PUT", "/me/notices", { quiet_from: ((hour + 23) % 24) * 60, quiet_to: ((hour + 2) % 24) * 60 });
  await places.channel.say(olivia.token, "@xiaoyu 请在周五前核对第四季度的报价单");
  await titled(/@2\)/);
  await call(xiaoyu.token, "PUT", "/me/notices", {});
  await places.thread.say(olivia.token, "Please read the new travel policy", { receipt: true });
  await popsUp("[Please confirm] Please read the new travel policy");
});

step("the inbox fits a desk and a phone in both languages, and marks all as read", async () => {
  for (const [version, locale] of [[1, "zh-CN"], [2, "en"]]) {
    await call(xiaoyu.token, "PATCH", "/me", { locale }, { "if-match": `"${version}"` });
    for (const width of [390, 1440]) {
      await page.setViewportSize({ width, height: 844 });
      await page.goto(`${URL_BASE}${width === 390 ? "/" : lobby.path}`);
      await titled(/@3\)/);
      await screen(page, `inbox-sidebar.${locale}.${width}`);
      await openInbox(page, words[locale]);
      await entries(page, words[locale]).nth(2).waitFor();
      await fits(page, "the inbox", until);
      await screen(page, `inbox.${locale}.${width}`);
    }
  }
  await audit(page, "inbox", until);
  await page.getByRole("button", { name: en.inbox.read_all }).click();
  await until("only the request on the server", async () => {
    const { items } = await ask(xiaoyu.token, "GET", "/notifications");
    return items.map(({ reason }) => reason).join() === "confirm";
  });
  assert.equal(await entries().count(), 1);
});

step("the inbox stays open beside its messages, and on a phone leaves the hidden conversation unread", async () => {
  await page.setViewportSize({ width: 390, height: 844 });
  await visit(`${lobby.path}?dialog=inbox`);
  const { seq } = await lobby.say(olivia.token, "@xiaoyu behind the pane");
  await popsUp("@xiaoyu behind the pane");
  await places.channel.say(olivia.token, "@xiaoyu the next one");
  await entries().getByText("the next one").waitFor();
  const readSeq = async () => (await ask(xiaoyu.token, "GET", `/channels/${lobby.id}`)).member.read_seq;
  assert.equal(await page.getByRole("log").count(), 0);
  assert.ok((await readSeq()) < seq);
  await audit(page, "inbox-phone", until);
  await entries().getByText("travel policy").click();
  await places.thread.row(page, "travel policy").waitFor();
  await page.goBack();
  await entries().getByText("behind the pane").waitFor();

  await page.setViewportSize({ width: 1280, height: 844 });
  await until("the visible conversation is read", async () => (await readSeq()) === seq);
  for (const [place, text] of [[places.channel, "the next one"], [places.thread, "travel policy"]]) {
    await entries().getByText(text).click();
    await place.row(page, text).waitFor();
  }
  await screen(page, "inbox-thread");
  await page.getByRole("tab", { name: en.inbox.tabs.mentions }).click();
  const mentions = page.getByRole("list", { name: en.nav.mentions });
  await mentions.getByText("the next one").waitFor();
  await lobby.say(olivia.token, "@xiaoyu one more");
  await mentions.getByText("one more").waitFor();
});

step("@all in a thread says that it reaches the followers", async () => {
  await places.thread.open(page);
  await places.thread.field(page).fill("@all lunch");
  await page.keyboard.press("Enter");
  await page.getByRole("dialog").getByText(en.composer.thread_all_text).waitFor();
});

step("going to the newest mention leaves an earlier one waiting", async () => {
  const place = await createPlace("channel", olivia.token, { name: "backlog", member_ids: [xiaoyu.user.id] });
  for (const body of ["@xiaoyu earliest", ...Array(12).fill("a\nb\nc\nd"), "@xiaoyu latest"]) await place.say(olivia.token, body);
  await page.bringToFront();
  await page.goto(`${URL_BASE}${lobby.path}?pane=inbox`);
  await page.getByRole("listitem").filter({ has: page.locator(".ib-reason") }).getByText("latest").click();
  await place.row(page, "latest").waitFor();
  await page.locator(".ch-newest").waitFor();
  assert.equal(await page.getByRole("listitem").filter({ hasText: "earliest" }).count(), 1);
  await page.locator(".ch-newest").click();
  await page.getByRole("listitem").filter({ hasText: "earliest" }).waitFor({ state: "detached" });
});

step("a link to a later message leaves a mention waiting, although the inbox loads late", async () => {
  const place = await createPlace("channel", olivia.token, { name: "linked", member_ids: [xiaoyu.user.id] });
  for (const body of ["@xiaoyu above", ...Array(12).fill("a\nb\nc\nd"), "linked to"]) await place.say(olivia.token, body);
  await page.route("**/api/v1/notifications", async (route) => {
    await place.row(page, "linked to").waitFor();
    await route.continue();
  });
  await page.goto(`${URL_BASE}${place.path}?m=14&pane=inbox`);
  await page.locator(".ch-newest").waitFor();
  await page.getByRole("listitem").filter({ hasText: "above" }).waitFor();
  await page.unrouteAll({ behavior: "wait" });
});
