// What keeps conversations decent: messages are reported and decided about, people are kept out for a time, channels have slow mode.
//
// HOLDFAST_URL         origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK  its one-time set-up link (the server must not be set up yet)
// HOLDFAST_CHROMIUM    the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_SCREENS     where pictures of the pages go (none if absent)
//
// run: node --test tests/web/moderation.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before } from "node:test";
import { fill, launch, patience, screen, steps, texts } from "./browser.mjs";
import { URL_BASE, ask, call, gather, http, send, signedIn } from "./people.mjs";
import { PLACES, createPlace } from "./places.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const [en, zh] = [texts("en", "chat", "marks", "moderation"), texts("zh-CN", "chat", "marks", "moderation")];
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true, locale: "zh-CN", colorScheme: "dark" };
const RUDE = "你真是个傻瓜。You are a fool.";

let browser;
let people;
let place;
let channel;
/** The pages of Olivia, who manages the channel, of 林晓雨, on a phone, and of Ben, who is rude. */
let olivia;
let xiaoyu;
let ben;

const step = steps(async () => {
  await Promise.all([olivia, xiaoyu, ben].map((page, index) => page && screen(page, `moderation-failed-${index}`)));
});
const say = (who, body) => place.say(people[who].token, body);
const message = (page, text) => place.row(page, text);

before(async () => {
  browser = await launch();
  people = await gather("en", [["olivia", "Olivia Stone"], ["xiaoyu", "林晓雨"], ["ben", "Ben Carter"]]);
  await call(people.xiaoyu.token, "PATCH", "/me", { locale: "zh-CN" }, { "if-match": '"1"' });
  const open = async (who, options) => (await signedIn(browser, people[who].token, { patienceMs: WAIT_MS, ...options })).newPage();
  [olivia, xiaoyu, ben] = [await open("olivia"), await open("xiaoyu", PHONE), await open("ben")];
});

after(async () => {
  await http?.dispose();
  await browser?.close();
});

for (const kind of PLACES) {
  step(`${kind}: a message is reported on a phone, with a reason and a text`, async () => {
    const member_ids = [people.xiaoyu.user.id, people.ben.user.id];
    place = await createPlace(kind, people.olivia.token, { name: "canteen", member_ids });
    channel = place.channel;
    await say("xiaoyu", "Soup again?");
    await say("ben", RUDE);
    await place.open(xiaoyu);
    for (const page of [olivia, ben]) await page.goto(`${URL_BASE}/c/${channel}`);
    await message(xiaoyu, RUDE).getByRole("button", { name: zh.marks.more }).click();
    await xiaoyu.getByRole("menuitem", { name: zh.moderation.report_message }).click();
    await xiaoyu.getByRole("radio", { name: zh.moderation.reasons.abuse }).check();
    await xiaoyu.getByRole("textbox", { name: zh.moderation.more }).fill("他在骂人");
    await place.audit(xiaoyu, "moderation-report-phone", until);
    await xiaoyu.getByRole("button", { name: zh.moderation.report, exact: true }).click();
    await xiaoyu.getByText(zh.moderation.reported).waitFor();
    await xiaoyu.getByRole("dialog").getByRole("button", { name: zh.common.close }).last().click();
  });

  step(`${kind}: a report leads to its message, for the manager and for whoever reported it`, async () => {
    await olivia.getByRole("button", { name: en.moderation.waiting }).click();
    await olivia.getByRole("button", { name: en.moderation.show, exact: true }).click();
    await until("the manager is at the message", () => message(olivia, RUDE).getAttribute("data-marked"));
    await xiaoyu.goto(`${URL_BASE}/?dialog=moderation`);
    await xiaoyu.getByText(zh.moderation.answer_waits).click();
    await until("the reporter is at the message", () => message(xiaoyu, RUDE).getAttribute("data-marked"));
  });

  step(`${kind}: the manager deletes the message and keeps its author out for a day`, async () => {
    await olivia.getByRole("button", { name: en.moderation.waiting }).press("Enter");
    const dialog = olivia.getByRole("dialog");
    await dialog.getByText("他在骂人").waitFor();
    await dialog.getByText(fill(en.moderation.by, { name: "林晓雨" })).waitFor();
    await place.audit(olivia, "moderation-decide", until);
    await dialog.getByRole("checkbox", { name: en.moderation.delete }).press("Space");
    await dialog.getByRole("combobox", { name: fill(en.moderation.keep_out, { name: "Ben Carter" }) }).selectOption("86400");
    await dialog.getByRole("button", { name: en.moderation.do_it, exact: true }).press("Enter");
    await dialog.getByText(en.moderation.none_waiting).waitFor();
    await dialog.getByRole("button", { name: en.moderation.show_decided }).click();
    await dialog.getByText(en.moderation.was_deleted).first().waitFor();
    await screen(olivia, "moderation-decided");
    await olivia.keyboard.press("Escape");
    await message(olivia, en.chat.deleted).waitFor();
  });

  step(`${kind}: the author is out, and is told until when; it does not learn who reported it`, async () => {
    await ben.getByRole("button", { name: en.moderation.kept_out }).click();
    await ben.getByRole("dialog").getByText(/canteen/).waitFor();
    await place.audit(ben, "moderation-kept-out", until);
    assert.equal((await send(people.ben.token, "GET", `/channels/${channel}/messages`)).status(), 404);
    const back = await send(people.ben.token, "PUT", `/channels/${channel}/members/${people.ben.user.id}`, {});
    assert.equal((await back.json()).code, "suspended");
    assert.ok(!JSON.stringify(await ask(people.ben.token, "GET", "/moderation")).includes(people.xiaoyu.user.id));
    await ben.keyboard.press("Escape");
  });

  step(`${kind}: whoever reported it is told that it was looked at`, async () => {
    await xiaoyu.goto(URL_BASE);
    await xiaoyu.getByRole("button", { name: zh.moderation.answered }).click();
    await xiaoyu.getByText(zh.moderation.answer_deleted).waitFor();
    await place.audit(xiaoyu, "moderation-answer-phone", until);
    await xiaoyu.getByRole("button", { name: zh.moderation.seen }).click();
    await xiaoyu.getByText(zh.moderation.nothing).waitFor();
    await place.open(xiaoyu);
  });

  step(`${kind}: the manager lets the author back in before the time, and turns slow mode on`, async () => {
    await olivia.getByRole("button", { name: en.chat.details }).click();
    const details = olivia.getByRole("complementary", { name: en.details.title });
    await details.getByRole("button", { name: fill(en.moderation.readmit_name, { name: "Ben Carter" }) }).waitFor();
    await details.getByRole("combobox", { name: en.moderation.slow }).selectOption("30");
    await place.audit(olivia, "moderation-details", until);
    await details.getByRole("button", { name: fill(en.moderation.readmit_name, { name: "Ben Carter" }) }).click();
    await until("he may come back", async () => (await ask(people.ben.token, "GET", "/moderation")).suspensions.length === 0);
    await until("slow mode", async () => {
      const told = await ask(people.olivia.token, "GET", `/channels/${channel}`);
      return told.channel.slow_seconds === 30;
    });
  });

  step(`${kind}: in slow mode the composer says how long to wait, and keeps what is typed`, async () => {
    const field = place.field(xiaoyu);
    await field.fill("第一条");
    await place.pane(xiaoyu).getByRole("button", { name: zh.composer.send }).click();
    await message(xiaoyu, "第一条").waitFor();
    await field.fill("第二条");
    const told = place.pane(xiaoyu).getByText(/慢速模式：\d+ 秒/);
    await told.waitFor();
    assert.ok(await told.evaluate((line) => line.scrollWidth <= line.clientWidth), "all of it can be read");
    assert.ok(await place.pane(xiaoyu).getByRole("button", { name: zh.composer.send }).isDisabled());
    await place.audit(xiaoyu, "moderation-slow-phone", until);
    const refused = await send(people.xiaoyu.token, "POST", `/channels/${place.id}/messages`, { client_id: randomUUID(), body: "x" });
    const problem = await refused.json();
    assert.equal(problem.code, "slow_mode");
    assert.ok(problem.retry_after_seconds > 0 && problem.retry_after_seconds <= 30);
    await say("olivia", "Managers write as often as needed");
    await say("olivia", "They do");
  });
}
