// The list of conversations as one arranges it: by mouse, by keyboard and on a phone, the same on all devices; and what is to be read again.
//
// HOLDFAST_URL         origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK  its one-time set-up link (the server must not be set up yet)
// HOLDFAST_CHROMIUM    the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_SCREENS     where pictures of the pages go (none if absent)
//
// run: node --test tests/web/sidebar.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { audit } from "./audit.mjs";
import { fill, launch, patience, screen, steps, texts } from "./browser.mjs";
import { URL_BASE, ask, call, gather, http, signedIn } from "./people.mjs";
import { PLACES, createPlace, say } from "./places.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const [en, zh] = [texts("en", "chat", "marks", "sidebar"), texts("zh-CN", "chat", "marks", "sidebar")];
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true, locale: "zh-CN" };

let browser;
let people;
const channels = {};
/** Two devices of Olivia's. */
let desk;
let laptop;

async function open(path, options) {
  const page = await (await signedIn(browser, people.olivia.token, { patienceMs: WAIT_MS, ...options })).newPage();
  await page.goto(`${URL_BASE}${path}`);
  return page;
}
const row = (page, name) => page.locator(`.ch-rows a[data-row="${channels[name]}"]`);
/** The headings and conversations of the list, from above. */
const shown = (page) =>
  page.locator(".ch-rows li").evaluateAll((items) =>
    items
      .sort((a, b) => a.getBoundingClientRect().top - b.getBoundingClientRect().top)
      .map((item) => (item.querySelector("h2") ?? item.querySelector(".ch-row-name > span") ?? item).textContent),
  );
const both = (what, wanted) =>
  until(what, async () => {
    const lists = await Promise.all([shown(desk), shown(laptop)]);
    return lists.every((list) => JSON.stringify(list).includes(JSON.stringify(wanted).slice(1, -1)));
  });
const choose = (page, name) => page.getByRole("menuitem", { name, exact: true }).click();

const step = steps(async () => {
  await Promise.all([desk, laptop].map((page, index) => page && screen(page, `sidebar-failed-${index}`)));
});

before(async () => {
  browser = await launch();
  people = await gather("en", [["olivia", "Olivia Stone"], ["xiaoyu", "林晓雨"]]);
  for (const name of ["harbour", "canteen", "潮汐"]) {
    const made = { kind: "private", name, member_ids: [people.xiaoyu.user.id] };
    channels[name] = (await ask(people.olivia.token, "POST", "/channels", made)).channel.id;
  }
  [desk, laptop] = [await open("/"), await open("/")];
  await Promise.all([desk, laptop].map((page) => row(page, "harbour").waitFor()));
});

after(async () => {
  await http?.dispose();
  await browser?.close();
});

step("a favourite stands above all others, on all devices", async () => {
  await row(desk, "canteen").click({ button: "right" });
  await audit(desk, "sidebar-menu", until);
  await choose(desk, en.sidebar.favourite);
  await both("the favourite", [en.nav.favourites, "canteen", en.nav.direct]);
});

step("a section is made by keyboard, and takes the conversation", async () => {
  await row(desk, "潮汐").focus();
  await desk.keyboard.press("Shift+F10");
  await desk.locator('[role="menu"]:focus-within').waitFor();
  const name = desk.getByRole("textbox", { name: en.sidebar.name });
  // A menu that has just opened takes the focus a second time, which can undo the first key.
  await until("the focus to stay on the last item", async () => {
    await desk.keyboard.press("End");
    return desk.getByRole("menuitem").last().evaluate(async (item) => {
      for (const _ of [1, 2]) await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
      return item === document.activeElement;
    });
  });
  await desk.keyboard.press("Enter");
  await name.fill("Ships 船");
  await desk.keyboard.press("Enter");
  await both("the section", ["canteen", "Ships 船", "潮汐", en.nav.direct]);
});

step("conversations and sections are dragged to their places", async () => {
  await row(laptop, "canteen").dragTo(laptop.locator('li[data-section="own Ships 船"]').first());
  await both("both in it", ["Ships 船", "canteen", "潮汐", en.nav.direct]);
  const heading = (key) => laptop.locator(`li[data-section="${key}"] h2`);
  await heading("channels").hover();
  await laptop.locator('li[data-section="channels"] .ch-dots').first().click();
  await choose(laptop, en.sidebar.up);
  await both("channels above people", ["潮汐", en.nav.channels, "harbour", en.nav.direct]);
});

step("a folded section shows its heading, and a removed one gives back what was in it", async () => {
  await desk.getByRole("button", { name: "Ships 船", exact: true }).click();
  await both("the fold", ["Ships 船", en.nav.channels]);
  await audit(desk, "sidebar", until);
  await desk.getByRole("button", { name: "Ships 船", exact: true }).click({ button: "right" });
  await choose(desk, en.sidebar.remove);
  await both("the channels", [en.nav.channels, "canteen", "harbour", "潮汐", en.nav.direct]);
});

for (const kind of PLACES) {
  step(`${kind}: a message marks where one wants to read again, on all devices, and the read mark stays`, async () => {
    const { olivia, xiaoyu } = people;
    const place = await createPlace(kind, olivia.token, { name: "unread", member_ids: [xiaoyu.user.id] });
    for (const body of ["one", "two", "three"]) await place.say(xiaoyu.token, body);
    const readSeq = async () =>
      (await ask(olivia.token, "GET", `/channels/${place.id}/read-marks`)).items.find(({ user_id }) => user_id === olivia.user.id)
        ?.read_seq;
    await place.open(desk);
    await until("all is read", async () => (await readSeq()) === 3);
    await laptop.goto(place.root ? `${URL_BASE}/c/${place.channel}` : `${URL_BASE}/c/${channels.canteen}`);
    await place.row(desk, "two").hover();
    await place.row(desk, "two").getByRole("button", { name: en.marks.more }).click();
    await choose(desk, en.sidebar.unread_from);
    await place.unread(laptop).filter({ hasText: place.root ? "" : fill(en.nav.unread_other, { count: 2 }) }).waitFor();
    // It stays so while the conversation is open here.
    await place.pane(desk).getByRole("log").hover();
    await place.unread(desk).waitFor();
    assert.equal(await readSeq(), 3);
    await row(desk, "canteen").click();
    await screen(desk, `sidebar-unread-${kind}`);
    await desk.locator(`[data-row="${place.channel}"]`).click();
    if (place.root) await place.unread(desk).click();
    await place.pane(desk).getByText(en.chat.new_messages).waitFor();
    await place.unread(laptop).waitFor({ state: "detached" });
  });
}

step("a row shows the last message and its time, and its menu mutes it", async () => {
  await say(people.xiaoyu.token, channels.harbour, "船到了");
  await desk.reload();
  for (const page of [desk, laptop]) await row(page, "harbour").getByText("林晓雨: 船到了").waitFor();
  await row(desk, "harbour").locator("time").waitFor();
  const level = async () => (await ask(people.olivia.token, "GET", `/channels/${channels.harbour}`)).member.notify;
  const usual = await level();
  for (const [item, state] of [[en.sidebar.mute, "attached"], [en.sidebar.unmute, "detached"]]) {
    await row(desk, "harbour").click({ button: "right" });
    await choose(desk, item);
    for (const page of [desk, laptop]) await row(page, "harbour").getByText(en.nav.muted).waitFor({ state });
  }
  assert.equal(await level(), usual);
});

step("on a phone the section is chosen in the details", async () => {
  const phone = await open(`/c/${channels["潮汐"]}?panel=details`, PHONE);
  const place = phone.getByRole("combobox", { name: zh.sidebar.place });
  const words = (await place.count()) > 0 ? zh : en;
  await phone.getByRole("combobox", { name: words.sidebar.place }).selectOption("favourites");
  await audit(phone, "sidebar-phone", until);
  await both("the favourite", [en.nav.favourites, "潮汐"]);
});
