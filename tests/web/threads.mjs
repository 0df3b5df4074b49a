// Threads: replied to by keyboard alone, heard by who follows them, in both languages and themes, on a desk and on a phone.
//
// HOLDFAST_URL         origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK  its one-time set-up link (the server must not be set up yet)
// HOLDFAST_CHROMIUM    the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_SCREENS     where pictures of the pages go (none if absent)
//
// run: node --test tests/web/threads.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before } from "node:test";
import { audit } from "./audit.mjs";
import { fill, launch, patience, screen, steps, texts } from "./browser.mjs";
import { URL_BASE, ask, call, gather, http, signedIn } from "./people.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const [en, zh] = [texts("en", "chat", "marks", "threads"), texts("zh-CN", "chat", "marks", "threads")];

let browser;
let people;
let channel;
/** The pages of Olivia and of 林晓雨. */
let olivia;
let xiaoyu;

const say = (who, where, body) =>
  ask(people[who].token, "POST", `/channels/${where}/messages`, { client_id: randomUUID(), body });
const inChannel = (page, text) => page.locator("#messages").getByRole("log").locator("article[data-seq]").filter({ hasText: text });
const replies = (words, count) => fill(words.threads[count === 1 ? "answers_one" : "answers_other"], { count });

async function open(who, options) {
  const context = await signedIn(browser, people[who].token, { patienceMs: WAIT_MS, ...options });
  const page = await context.newPage();
  await page.goto(`${URL_BASE}/c/${channel}`);
  await inChannel(page, "tea").first().waitFor();
  return page;
}

/** Opens the thread of a message by keyboard; gives where it is shown. */
async function reply(page, words, text) {
  await until("the keyboard on the message", async () => {
    await inChannel(page, text).focus();
    return (await inChannel(page, text).getByRole("toolbar").count()) === 1;
  });
  for (let presses = 0; presses < 20; presses += 1) {
    if ((await page.evaluate(() => document.activeElement?.getAttribute("aria-label"))) === words.chat.reply) break;
    await page.keyboard.press("Tab");
  }
  await page.keyboard.press("Enter");
  const pane = page.getByRole("complementary", { name: words.chat.thread });
  await pane.getByRole("textbox").waitFor();
  return pane;
}

const step = steps(async () => {
  await Promise.all([olivia, xiaoyu].map((page, index) => page && screen(page, `threads-failed-${index}`)));
});

before(async () => {
  browser = await launch();
  people = await gather("en", [["olivia", "Olivia Stone"], ["xiaoyu", "林晓雨"]]);
  await call(people.xiaoyu.token, "PATCH", "/me", { locale: "zh-CN" }, { "if-match": '"1"' });
  const room = { kind: "private", name: "canteen", member_ids: [people.xiaoyu.user.id] };
  channel = (await ask(people.olivia.token, "POST", "/channels", room)).channel.id;
  await say("olivia", channel, "Who brings tea?");
  await say("xiaoyu", channel, "The room is booked until five");
  olivia = await open("olivia");
  xiaoyu = await open("xiaoyu", { locale: "zh-CN" });
});

after(async () => {
  await http?.dispose();
  await browser?.close();
});

step("a reply is written by keyboard alone; the message tells of it to everybody", async () => {
  const pane = await reply(xiaoyu, zh, "tea");
  await until("the cursor in the field of the thread", () =>
    pane.getByRole("textbox").evaluate((field) => field === document.activeElement),
  );
  await xiaoyu.keyboard.type("我带绿茶");
  await xiaoyu.keyboard.press("Enter");
  await pane.locator("article[data-seq]").filter({ hasText: "我带绿茶" }).waitFor();
  const told = inChannel(olivia, "tea").getByRole("button", { name: replies(en, 1) });
  await told.waitFor();
  assert.equal(await inChannel(olivia, "绿茶").count(), 0, "it stands in the thread only");
  // Olivia wrote the message, so she follows its thread: the list leads to what is new.
  const way = olivia.getByRole("button", { name: fill(en.nav.unread_threads_one, { count: 1 }) });
  await way.waitFor();
  await audit(olivia, "threads-told", until);
  await way.click();
  const list = olivia.getByRole("dialog").getByRole("list", { name: en.nav.threads });
  await list.getByText("Who brings tea?").waitFor();
  await audit(olivia, "threads-list", until);
  await list.getByText("Who brings tea?").click();
  const own = olivia.getByRole("complementary", { name: en.chat.thread });
  await own.locator("article[data-seq]").filter({ hasText: "我带绿茶" }).waitFor();
  await until("it counts as read", async () => (await way.count()) === 0);
  await audit(olivia, "threads-open", until);
});

step("both talk in it, react, and see who types", async () => {
  const [one, other] = [
    olivia.getByRole("complementary", { name: en.chat.thread }),
    xiaoyu.getByRole("complementary", { name: zh.chat.thread }),
  ];
  await one.getByRole("textbox").click();
  await olivia.keyboard.type("Lovely");
  await other.getByText(fill(zh.chat.typing_one, { name: "Olivia Stone" })).waitFor();
  await olivia.keyboard.press("Enter");
  const said = other.locator("article[data-seq]").filter({ hasText: "Lovely" });
  await said.waitFor();
  await inChannel(xiaoyu, "tea").getByRole("button", { name: replies(zh, 2) }).waitFor();
  await said.hover();
  await said.getByRole("button", { name: fill(zh.marks.react_with, { emoji: "👍" }) }).click();
  const chip = fill(en.marks.chip_one, { emoji: "👍", count: 1 });
  await one.locator("article[data-seq]").filter({ hasText: "Lovely" }).getByRole("button", { name: chip }).waitFor();
  await audit(xiaoyu, "threads-talk", until);
});

step("who does not follow it any more is not told, until the next reply of one's own", async () => {
  const pane = olivia.getByRole("complementary", { name: en.chat.thread });
  await pane.getByRole("button", { name: en.threads.followed }).click();
  await olivia.getByRole("menuitemradio", { name: en.threads.not_followed }).click();
  await pane.getByRole("button", { name: en.threads.not_followed }).waitFor();
  await olivia.goto(`${URL_BASE}/c/${channel}`);
  await inChannel(olivia, "tea").getByRole("button", { name: replies(en, 2) }).waitFor();
  await xiaoyu.getByRole("complementary", { name: zh.chat.thread }).getByRole("textbox").click();
  await xiaoyu.keyboard.type("还有杯子");
  await xiaoyu.keyboard.press("Enter");
  await inChannel(olivia, "tea").getByRole("button", { name: replies(en, 3) }).waitFor();
  assert.equal(await olivia.getByRole("button", { name: en.nav.threads }).count(), 0);
});

step("the search leads to a reply in its thread", async () => {
  const words = encodeURIComponent("绿茶");
  const hit = olivia.getByRole("option").filter({ hasText: "绿茶" });
  await until("the reply to be found", async () => {
    await olivia.goto(`${URL_BASE}/c/${channel}?dialog=search&q=${words}`);
    return hit.waitFor({ timeout: 3_000 }).then(
      () => true,
      () => false,
    );
  });
  await hit.click();
  const pane = olivia.getByRole("complementary", { name: en.chat.thread });
  await pane.locator("article[data-marked]").filter({ hasText: "绿茶" }).waitFor();
});

step("a phone shows the thread as a page, and the browser's way back leads to the conversation", async () => {
  const phone = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true, locale: "zh-CN" };
  const page = await open("xiaoyu", phone);
  await inChannel(page, "tea").getByRole("button", { name: replies(zh, 3) }).click();
  const pane = page.getByRole("dialog", { name: zh.chat.thread });
  await pane.locator("article[data-seq]").filter({ hasText: "还有杯子" }).waitFor();
  await until("the message box has slid into view", async () => {
    const box = await pane.getByRole("textbox").boundingBox();
    return box && box.y + box.height <= 844 && box.x >= 0 && box.x + box.width <= 390;
  });
  await audit(page, "threads-phone", until);
  await page.goBack();
  await until("the conversation again", async () => (await pane.count()) === 0);
  await inChannel(page, "booked").waitFor();
  await page.context().close();
});
