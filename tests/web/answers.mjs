// Quotes, mentions, receipts and earlier texts: by keyboard, in both languages and themes, at a desk and on a phone.
//
// HOLDFAST_URL         origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK  its one-time set-up link (the server must not be set up yet)
// HOLDFAST_CHROMIUM    the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_SCREENS     where pictures of the pages go (none if absent)
//
// run: node --test tests/web/answers.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before } from "node:test";
import { audit, fits } from "./audit.mjs";
import { fill, launch, patience, screen, steps, texts } from "./browser.mjs";
import { URL_BASE, ask, call, gather, http, signedIn } from "./people.mjs";
import { PLACES, createPlace } from "./places.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const PARTS = ["chat", "marks", "planned", "writing", "threads", "files", "search"];
const [en, zh] = [texts("en", ...PARTS), texts("zh-CN", ...PARTS)];

let browser;
let people;
let channel;
let olivia;
let xiaoyu;

const say = (who, body) =>
  ask(people[who].token, "POST", `/channels/${channel}/messages`, { client_id: randomUUID(), body });
const row = (page, text) => page.getByRole("log").locator("article[data-seq]").filter({ hasText: text });
const field = (page) => page.locator(".ch-composer textarea");

async function open(who, options) {
  const context = await signedIn(browser, people[who].token, { patienceMs: WAIT_MS, ...options });
  const page = await context.newPage();
  await page.goto(`${URL_BASE}/c/${channel}`);
  await row(page, "Lunch").first().waitFor();
  return page;
}

/** Presses a button of a message whose tools show while it has the focus. */
async function act(page, text, name) {
  await until("the tools of the message", async () => {
    await row(page, text).first().focus();
    return (await row(page, text).first().getByRole("toolbar").count()) === 1;
  });
  await row(page, text).first().getByRole("button", { name, exact: true }).press("Enter");
}

const step = steps(async () => {
  await Promise.all([olivia, xiaoyu].map((page, index) => page && screen(page, `answers-failed-${index}`)));
});

before(async () => {
  browser = await launch();
  people = await gather("en", [["olivia", "Olivia Stone"], ["xiaoyu", "林晓雨"]]);
  await call(people.xiaoyu.token, "PATCH", "/me", { locale: "zh-CN" }, { "if-match": '"1"' });
  const room = (name) => ({ kind: "private", name, member_ids: [people.xiaoyu.user.id] });
  channel = (await ask(people.olivia.token, "POST", "/channels", room("canteen"))).channel.id;
  await say("olivia", "Lunch at noon?");
  olivia = await open("olivia");
  xiaoyu = await open("xiaoyu", { locale: "zh-CN" });
});

after(async () => {
  await http?.dispose();
  await browser?.close();
});

step("the initials of a name are enough to call somebody, who finds it in a list", async () => {
  await field(olivia).pressSequentially("hello @lxy");
  await olivia.getByRole("option").filter({ hasText: "林晓雨" }).waitFor();
  await olivia.keyboard.press("Enter");
  assert.equal(await field(olivia).inputValue(), "hello @林晓雨 ");
  await field(olivia).pressSequentially("please look");
  await olivia.keyboard.press("Enter");
  await row(xiaoyu, "please look").locator('mark[data-call="me"]').getByText("@林晓雨").waitFor();
  assert.equal(await row(olivia, "please look").locator('mark[data-call="me"]').count(), 0);
  await xiaoyu.goto(`${URL_BASE}/c/${channel}?dialog=mentions`);
  const list = xiaoyu.getByRole("list", { name: zh.nav.mentions });
  await list.getByText("please look").waitFor();
  await audit(xiaoyu, "answers-mentions", until);
  await screen(xiaoyu, "answers-mentions");
  await list.getByRole("button").first().press("Escape");
  await list.waitFor({ state: "detached" });
});

step("an edited message says what it said", async () => {
  await act(olivia, "Lunch", en.chat.edit);
  await olivia.getByRole("textbox", { name: en.composer.edit_label }).fill("Lunch at one?");
  await olivia.keyboard.press("Enter");
  await row(xiaoyu, "Lunch at one?").first().waitFor();
  await act(xiaoyu, "Lunch at one?", zh.marks.more);
  await xiaoyu.getByRole("menuitem", { name: zh.marks.earlier }).click();
  const earlier = xiaoyu.getByRole("dialog", { name: zh.marks.earlier });
  await earlier.getByText("Lunch at noon?").waitFor();
  await xiaoyu.keyboard.press("Escape");
  await earlier.waitFor({ state: "detached" });
});

step("a day in the calendar is a place in the conversation", async () => {
  await olivia.locator(".ch-day input").first().fill("2020-01-01");
  await olivia.waitForURL((url) => url.searchParams.get("m") === "1");
});

step("a message is sent at its time, and a reminder comes", async () => {
  await olivia.goto(`${URL_BASE}/c/${channel}`);
  await field(olivia).fill("Good morning, later");
  await olivia.getByRole("button", { name: en.planned.later }).click();
  // As the clock of the page has it.
  const local = await olivia.evaluate(() => {
    const soon = Date.now() + 90_000;
    return new Date(soon - new Date(soon).getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
  });
  const dialog = olivia.getByRole("dialog", { name: en.planned.later });
  await audit(olivia, "answers-later", until);
  await dialog.locator("input").fill(local);
  await dialog.getByRole("button", { name: en.planned.choose }).click();
  await dialog.waitFor({ state: "detached" });
  assert.equal(await field(olivia).inputValue(), "");
  await olivia.goto(`${URL_BASE}/c/${channel}?dialog=planned`);
  await olivia.getByRole("list", { name: en.nav.planned }).getByText("Good morning, later").waitFor();
  await screen(olivia, "answers-planned");
  await olivia.getByRole("button", { name: en.planned.delete, exact: true }).click();
  await olivia.getByRole("dialog", { name: en.planned.delete_title }).getByRole("button", { name: en.planned.delete }).click();
  await olivia.getByText(en.planned.none).waitFor();
});

for (const kind of PLACES) {
  let place;
  /** The first message with this text: later ones quote it. */
  const first = (page, text) => place.pane(page).locator("article[data-seq]").filter({ hasText: text }).first();

  step(`${kind}: an answer quotes a message, and the quote leads back to it`, async () => {
    place = await createPlace(kind, people.olivia.token, { name: "office", member_ids: [people.xiaoyu.user.id] });
    await place.say(people.olivia.token, "Tea at three?");
    for (const page of [olivia, xiaoyu]) await place.open(page);
    await act(xiaoyu, "Tea", zh.marks.quote);
    await xiaoyu.getByRole("button", { name: zh.marks.no_quote }).waitFor();
    await place.field(xiaoyu).pressSequentially("好的，三点见");
    await xiaoyu.keyboard.press("Enter");
    const quote = place.row(olivia, "三点见").locator("button.mk-quote");
    await quote.getByText("Tea at three?").waitFor();
    await quote.press("Enter");
    await until("the quoted message is marked", () => first(olivia, "Tea").getAttribute("data-marked"));
    assert.equal(await xiaoyu.getByRole("button", { name: zh.marks.no_quote }).count(), 0);
  });

  step(`${kind}: whoever is asked confirms, and the sender sees who has not; a bot is not asked`, async () => {
    await call(people.olivia.token, "POST", "/bots", { name: `builder-${kind}`, channel_ids: [place.channel] });
    await place.pane(olivia).getByRole("button", { name: en.writing.receipt }).click();
    await olivia.getByText(en.marks.asks).waitFor();
    await place.field(olivia).fill("Fire drill at four");
    await olivia.keyboard.press("Enter");
    const told = (count) => first(olivia, "Fire drill").getByText(fill(en.marks.confirmed, { count, all: 1 }));
    await told(0).click();
    const dialog = olivia.getByRole("dialog", { name: en.marks.receipts });
    await dialog.getByRole("listitem").filter({ hasText: "林晓雨" }).getByText(en.marks.not_yet).waitFor();
    assert.equal(await dialog.getByRole("listitem").count(), 1);
    await dialog.getByRole("button", { name: en.marks.remind }).click();
    await place.row(xiaoyu, en.marks.reminder).locator('mark[data-call="me"]').waitFor();
    await screen(xiaoyu, `answers-receipt-${kind}`);
    await first(xiaoyu, "Fire drill").getByRole("button", { name: zh.marks.confirm, exact: true }).click();
    await told(1).waitFor();
    await place.audit(olivia, "answers", until);
  });

  step(`${kind}: one sees who has read a message`, async () => {
    await until("the read mark", async () => {
      const { items } = await ask(people.olivia.token, "GET", `/channels/${place.id}/read-marks`);
      return items.some(({ user_id, read_seq }) => user_id === people.xiaoyu.user.id && read_seq === 4);
    });
    await act(olivia, "Fire drill", en.marks.more);
    await olivia.getByRole("menuitem", { name: en.marks.who_read }).click();
    const dialog = olivia.getByRole("dialog", { name: en.marks.who_read });
    await dialog.getByText(fill(en.marks.have_read, { count: 1 }), { exact: true }).waitFor();
    await dialog.getByRole("list").first().getByText("林晓雨").waitFor();
    await olivia.keyboard.press("Escape");
    await dialog.waitFor({ state: "detached" });
    await place.row(olivia, en.marks.reminder).locator("button.mk-read").waitFor();
  });

  step(`${kind}: an edited message keeps what it said`, async () => {
    await act(olivia, "Tea", en.chat.edit);
    await olivia.getByText(en.composer.edit_note).waitFor();
    await olivia.getByRole("textbox", { name: en.composer.edit_label }).fill("Tea at five?");
    await olivia.keyboard.press("Enter");
    await first(xiaoyu, "Tea at five?").waitFor();
    await act(xiaoyu, "Tea at five?", zh.marks.more);
    await xiaoyu.getByRole("menuitem", { name: zh.marks.earlier }).click();
    await xiaoyu.getByRole("dialog", { name: zh.marks.earlier }).getByText("Tea at three?").waitFor();
  });

  step(`${kind}: on a phone all of it has room`, async () => {
    await olivia.setViewportSize({ width: 390, height: 844 });
    await place.row(olivia, "三点见").locator(".mk-quote").waitFor();
    await fits(olivia, "a quote", until);
    await place.audit(olivia, "answers-phone", until);
    await olivia.setViewportSize({ width: 1440, height: 900 });
  });
}
