// Reactions, pins and saved messages: by keyboard alone, seen by others at once, in both languages and themes,
// in a channel and in a thread.
//
// HOLDFAST_URL         origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK  its one-time set-up link (the server must not be set up yet)
// HOLDFAST_CHROMIUM    the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_SCREENS     where pictures of the pages go (none if absent)
//
// run: node --test tests/web/reactions.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { fill, launch, patience, screen, steps, texts } from "./browser.mjs";
import { URL_BASE, ask, call, gather, http, signedIn } from "./people.mjs";
import { PLACES, createPlace } from "./places.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const [en, zh] = [texts("en", "chat", "marks", "files", "search"), texts("zh-CN", "chat", "marks", "files", "search")];

let browser;
let people;
let place;
/** The pages of Olivia, who manages the channel, and of 林晓雨, who is in it. */
let olivia;
let xiaoyu;

const row = (page, text) => place.row(page, text);
const chip = (page, text, words, emoji, count) => {
  const name = fill(words.marks[count === 1 ? "chip_one" : "chip_other"], { emoji, count });
  return row(page, text).getByRole("button", { name, exact: true });
};

async function open(who, options) {
  const context = await signedIn(browser, people[who].token, { patienceMs: WAIT_MS, ...options });
  return context.newPage();
}

/** Puts the keyboard on a message; what can be done with it shows. */
async function enter(page, text) {
  await until("the keyboard on the message", async () => {
    await row(page, text).focus();
    const tools = await row(page, text).getByRole("toolbar").count();
    return tools === 1 && row(page, text).evaluate((found) => found === document.activeElement);
  });
}

/** Presses Tab until a button with this name has the focus. */
async function tabTo(page, name) {
  const seen = [];
  for (let presses = 0; presses < 40; presses += 1) {
    const found = await page.evaluate(() => document.activeElement?.getAttribute("aria-label") ?? document.activeElement?.textContent);
    if (found === name) return;
    seen.push(found?.slice(0, 40));
    await page.keyboard.press("Tab");
  }
  assert.fail(`no way by Tab to ${name}: ${seen.join(" | ")}`);
}

const step = steps(async () => {
  await Promise.all([olivia, xiaoyu].map((page, index) => page && screen(page, `reactions-failed-${index}`)));
});

before(async () => {
  browser = await launch();
  people = await gather("en", [["olivia", "Olivia Stone"], ["xiaoyu", "林晓雨"]]);
  await call(people.xiaoyu.token, "PATCH", "/me", { locale: "zh-CN" }, { "if-match": '"1"' });
  olivia = await open("olivia");
  xiaoyu = await open("xiaoyu", { locale: "zh-CN" });
});

after(async () => {
  await http?.dispose();
  await browser?.close();
});

for (const kind of PLACES) {
  step(`${kind}: a conversation has two messages`, async () => {
    place = await createPlace(kind, people.olivia.token, { name: "canteen", member_ids: [people.xiaoyu.user.id] });
    await place.say(people.olivia.token, "Lunch at noon?");
    await place.say(people.olivia.token, "The menu: dumplings, noodles, soup");
    for (const page of [olivia, xiaoyu]) {
      await place.open(page);
      await row(page, "Lunch").waitFor();
    }
  });

  step(`${kind}: a reaction is given by keyboard alone, and the other one sees it at once`, async () => {
    await enter(xiaoyu, "Lunch at noon?");
    await tabTo(xiaoyu, zh.marks.react);
    await xiaoyu.keyboard.press("Enter");
    await tabTo(xiaoyu, fill(zh.marks.react_with, { emoji: "🎉" }));
    await xiaoyu.keyboard.press("Enter");
    await chip(xiaoyu, "Lunch", zh, "🎉", 1).waitFor();
    await until("the keyboard to go on at the message", () =>
      xiaoyu.evaluate(() => document.activeElement?.closest("article")?.textContent.includes("Lunch")),
    );
    const other = chip(olivia, "Lunch", en, "🎉", 1);
    await other.waitFor();
    assert.equal(await other.getAttribute("aria-pressed"), "false");
    // Whoever agrees presses what is there; again takes it back.
    await other.focus();
    await olivia.getByRole("tooltip").getByText("林晓雨").waitFor();
    await olivia.keyboard.press("Enter");
    await chip(olivia, "Lunch", en, "🎉", 2).waitFor();
    await chip(xiaoyu, "Lunch", zh, "🎉", 2).waitFor();
    await olivia.keyboard.press("Enter");
    await chip(xiaoyu, "Lunch", zh, "🎉", 1).waitFor();
    await olivia.keyboard.press("Enter");
    await chip(xiaoyu, "Lunch", zh, "🎉", 2).waitFor();
  });

  step(`${kind}: Escape leaves the choice, and nothing is chosen`, async () => {
    await enter(olivia, "menu");
    await tabTo(olivia, en.marks.react);
    await olivia.keyboard.press("Enter");
    await olivia.getByRole("dialog", { name: en.marks.react, exact: true }).waitFor();
    await olivia.keyboard.press("Escape");
    await olivia.getByRole("dialog", { name: en.marks.react, exact: true }).waitFor({ state: "detached" });
    assert.equal(await row(olivia, "menu").locator(".mk-chip").count(), 0);
    assert.ok(await olivia.evaluate(() => document.activeElement?.closest("article")?.textContent.includes("menu")));
  });

  step(`${kind}: everybody who reacted is in a list`, async () => {
    await enter(olivia, "Lunch");
    await tabTo(olivia, en.marks.who);
    await olivia.keyboard.press("Enter");
    const list = olivia.getByRole("dialog", { name: en.marks.who });
    for (const name of ["Olivia Stone", "林晓雨"]) await list.getByRole("listitem").filter({ hasText: name }).waitFor();
    await place.audit(olivia, "reactions-who", until);
    await olivia.keyboard.press("Escape");
    await list.waitFor({ state: "detached" });
  });

  step(`${kind}: an edit under way does not mind reactions, and keeps them`, async () => {
    await enter(olivia, "Lunch");
    await tabTo(olivia, en.chat.edit);
    await olivia.keyboard.press("Enter");
    await olivia.getByRole("textbox", { name: en.composer.edit_label }).fill("Lunch at one?");
    await row(xiaoyu, "Lunch").hover();
    await row(xiaoyu, "Lunch").getByRole("toolbar").getByRole("button", { name: zh.marks.react, exact: true }).click();
    await xiaoyu.getByRole("dialog").getByRole("button", { name: fill(zh.marks.react_with, { emoji: "👍" }) }).click();
    await place.pane(olivia).getByRole("button", { name: fill(en.marks.chip_one, { emoji: "👍", count: 1 }) }).waitFor();
    await olivia.keyboard.press("Enter");
    await row(olivia, "Lunch at one?").waitFor();
    await chip(olivia, "Lunch at one?", en, "🎉", 2).waitFor();
    await chip(xiaoyu, "Lunch at one?", zh, "👍", 1).waitFor();
  });

  step(`${kind}: a pinned message is found in the details, and only who may can pin`, async () => {
    await enter(olivia, "menu");
    await olivia.keyboard.press("p");
    await row(xiaoyu, "menu").getByText(zh.marks.pinned, { exact: true }).waitFor();
    await row(xiaoyu, "menu").hover();
    await row(xiaoyu, "menu").getByRole("button", { name: zh.marks.more }).click();
    await xiaoyu.getByRole("menuitem", { name: zh.marks.save }).waitFor();
    assert.equal(await xiaoyu.getByRole("menuitem", { name: zh.marks.unpin }).count(), 0);
    await xiaoyu.getByRole("button", { name: zh.chat.details }).click();
    await xiaoyu.getByRole("tab", { name: zh.marks.pins }).click();
    const list = xiaoyu.getByRole("list", { name: zh.marks.pins });
    await list.getByText(fill(zh.marks.pinned_by, { name: "Olivia Stone" })).waitFor();
    await place.audit(xiaoyu, "reactions-pins", until);
    await list.getByRole("button").first().click();
    await until("the message in its place", () => row(xiaoyu, "menu").getAttribute("data-marked"));
  });

  step(`${kind}: a saved message is one's own, on all devices, and leads to its place`, async () => {
    const second = await open("xiaoyu", { locale: "zh-CN", hasTouch: true, isMobile: true, viewport: { width: 390, height: 800 } });
    await place.open(second);
    await enter(xiaoyu, "Lunch");
    await xiaoyu.keyboard.press("s");
    await row(second, "Lunch").getByText(zh.marks.saved, { exact: true }).waitFor();
    assert.equal(await row(olivia, "Lunch").getByText(en.marks.saved, { exact: true }).count(), 0);
    await place.audit(second, "reactions-phone", until);
    await second.goto(`${URL_BASE}/?dialog=saved`);
    const list = second.getByRole("list", { name: zh.nav.saved });
    await list.getByText(`canteen-${kind}`).waitFor();
    await place.audit(second, "reactions-saved", until);
    await list.getByRole("button").first().tap();
    await until("the message in its place", () => row(second, "Lunch").getAttribute("data-marked"));
    // The search finds it, too.
    await until("the search to know it", async () => {
      const found = await ask(people.xiaoyu.token, "GET", "/search?q=is:saved");
      return found.items.some(({ message }) => message.channel_id === place.id && message.body === "Lunch at one?");
    });
    await second.context().close();
  });

  step(`${kind}: a page that is loaded anew has all of it`, async () => {
    await olivia.reload();
    await chip(olivia, "Lunch", en, "🎉", 2).waitFor();
    assert.equal(await chip(olivia, "Lunch", en, "🎉", 2).getAttribute("aria-pressed"), "true");
    await row(olivia, "menu").getByText(en.marks.pinned, { exact: true }).waitFor();
    await row(olivia, "Lunch").hover();
    await place.audit(olivia, "reactions-message", until);
  });

  step(`${kind}: in an archived channel the reactions stay as they are`, async () => {
    const { channel: now } = await ask(people.olivia.token, "GET", `/channels/${place.channel}`);
    await call(people.olivia.token, "PATCH", `/channels/${place.channel}`, { archived: true }, { "if-match": `"${now.version}"` });
    await until("the chip to be of no use", async () =>
      (await chip(xiaoyu, "Lunch", zh, "🎉", 2).getAttribute("aria-disabled")) === "true",
    );
  });
}

step("in a channel with many open pages, the counts follow, and one's own reaction stays pressed", async () => {
  place = await createPlace(PLACES[0], people.olivia.token, { name: "hall", member_ids: [people.xiaoyu.user.id] });
  const { seq } = await place.say(people.olivia.token, "Party on Friday");
  await place.open(olivia);
  await row(olivia, "Party").waitFor();
  await xiaoyu.evaluate(async (token) => {
    const connect = (resolve) => {
      const socket = new WebSocket(`${location.origin.replace(/^http/, "ws")}/api/v1/ws`);
      socket.onopen = () => socket.send(JSON.stringify({ id: "1", op: "hello", token }));
      socket.onmessage = () => resolve(socket);
    };
    window.crowd = await Promise.all(Array.from({ length: 50 }, () => new Promise(connect)));
  }, people.xiaoyu.token);
  const react = (who, method) => call(people[who].token, method, `/channels/${place.id}/messages/${seq}/reactions/%F0%9F%8E%89`);
  await react("olivia", "PUT");
  await react("xiaoyu", "PUT");
  assert.equal(await chip(olivia, "Party", en, "🎉", 2).getAttribute("aria-pressed"), "true");
  await react("xiaoyu", "DELETE");
  assert.equal(await chip(olivia, "Party", en, "🎉", 1).getAttribute("aria-pressed"), "true");
});
