// The reader's place holds whatever loads later, Back returns to it, and the page shows what is meant for the reader.
//
// HOLDFAST_URL         origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK  its one-time set-up link (the server must not be set up yet)
// HOLDFAST_CHROMIUM    the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_SCREENS     where pictures of the pages go (none if absent)
// HOLDFAST_SEED        the seed of the delays (default 1)
//
// run: node --test tests/web/reading.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { after, before, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { audit } from "./audit.mjs";
import { fill, launch, patience, texts } from "./browser.mjs";
import { URL_BASE, ask, call, gather, http, signedIn } from "./people.mjs";
import { PLACES, createPlace, say } from "./places.mjs";

const WAIT_MS = 30_000;
const DELAY_MS_MAX = 700;
const SEED = process.env.HOLDFAST_SEED ?? "1";
const PIXEL = Buffer.from("iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mP8z8BQDwAEhQGAhKmMIQAAAABJRU5ErkJggg==", "base64");
const until = patience(WAIT_MS);
const en = texts("en", "chat", "marks", "sidebar");

let browser;
/** Ben's screen is looked at. */
let ada;
let ben;
let others;
let page;

const newPage = async () => (await signedIn(browser, ben.token, { patienceMs: WAIT_MS, viewport: { width: 1366, height: 768 } })).newPage();
const create = (kind, name, people = [ben]) => createPlace(kind, ada.token, { name, member_ids: people.map(({ user }) => user.id) });
const listed = (place) => page.locator(`a[data-row="${place.channel}"]`);
const readSeq = async ({ id }) =>
  (await ask(ada.token, "GET", `/channels/${id}/read-marks`)).items.find(({ user_id }) => user_id === ben.user.id)?.read_seq;
async function markRead(place, seq) {
  await call(ben.token, "POST", `/channels/${place.id}/read`, { seq });
  await until("the read mark", async () => (await readSeq(place)) === seq);
}
const talk = async (place, count) => {
  for (let index = 1; index <= count; index += 1) await place.say((index % 2 ? ada : others[0]).token, `talk ${index}.`);
};
/** The distance of each row on the screen from the upper edge, by its number. */
const onScreen = (place, within = page) =>
  place.pane(within).getByRole("log").evaluate((log) => {
    const edge = log.getBoundingClientRect();
    const rows = [...log.querySelectorAll(".ch-content > [data-seq]")].map((row) => [row.dataset.seq, row.getBoundingClientRect()]);
    const shown = rows.filter(([, box]) => box.top >= edge.top - 1 && box.top < edge.bottom);
    return Object.fromEntries(shown.map(([seq, box]) => [seq, Math.round(box.top - edge.top)]));
  });

before(async () => {
  browser = await launch();
  const names = ["ada", "ben", "cai", "dee", "eli"];
  [ada, ben, ...others] = Object.values(await gather("en", names.map((name) => [name, name.toUpperCase()])));
  page = await newPage();
});

after(async () => {
  await http?.dispose();
  await browser?.close();
});

async function uploadPicture() {
  const headers = { "upload-length": `${PIXEL.length}`, "upload-metadata": `filename ${btoa("plan.png")}` };
  const { id } = await ask(ada.token, "POST", "/files/uploads", undefined, headers);
  await call(ada.token, "PATCH", `/files/uploads/${id}`, PIXEL, { "content-type": "application/offset+octet-stream", "upload-offset": "0" });
  return id;
}

async function signUpList(place) {
  const list = await place.say(ada.token, "Who wants lunch?", { poll: { kind: "sign_up", options: [] } });
  for (const { token } of [ada, ...others])
    await call(token, "PUT", `/channels/${place.id}/messages/${list.seq}/poll/vote`, { note: "noodles, and no coriander please ".repeat(6) });
  return list;
}

/** Read messages with a list, an unread mention, and below it all that loads late. Gives the numbers of the mention and of a message among them. */
async function crowd(place) {
  await talk(place, 8);
  const list = await signUpList(place);
  await place.say(ben.token, "Count me out.");
  await markRead(place, list.seq + 1);
  const mention = await place.say(ada.token, "@ben the power is off tomorrow");
  await signUpList(place);
  await signUpList(place);
  const linked = await place.say(ada.token, `As I said in ${place.link(1)}`, { quote_seq: 1 });
  await place.say(ada.token, "Which day?", { poll: { kind: "single", options: ["Monday", "Friday"] } });
  await place.say(ada.token, "```sql\nSELECT 1\n```", { receipt: !place.root, files: [await uploadPicture()] });
  if (!place.root) await say(ada.token, (await ask(ada.token, "POST", `/channels/${place.id}/messages/${linked.seq}/thread`)).root.thread.id, "Yes");
  await signUpList(place);
  await place.say(ada.token, "@ben and lock the door");
  return { mention: mention.seq, linked: linked.seq };
}

/** A page whose scripts, styles and data each come late by a time that follows from the seed. `rest` waits until nothing more comes. */
async function slowPage(round) {
  const slow = await newPage();
  let [pending, lastMs] = [0, Date.now()];
  await slow.route(/\/(assets|api)\//, async (route) => {
    const name = new URL(route.request().url()).pathname.replace(/-[\w-]{8}\.|\d{6,}/g, "");
    const share = createHash("sha256").update(`${SEED} ${round} ${name}`).digest()[0] / 255;
    await setTimeout(share ** 2 * DELAY_MS_MAX);
    await route.continue().catch(() => undefined);
  });
  const count = (step) => () => {
    [pending, lastMs] = [pending + step, Date.now()];
  };
  slow.on("request", count(1)).on("requestfinished", count(-1)).on("requestfailed", count(-1));
  const isQuiet = async () => pending === 0 && Date.now() - lastMs > DELAY_MS_MAX && (await slow.locator(".ch-growing").count()) === 0;
  return { slow, rest: () => until("everything to load", isQuiet) };
}

for (const kind of PLACES) {
  test(`${kind}: the row that was aimed at stays while everything loads late (seed ${SEED})`, async () => {
    const place = await create(kind, "late", [ben, ...others]);
    const { mention, linked } = await crowd(place);
    for (const [url, aimed] of [[place.link(linked), linked], [URL_BASE + place.path, mention]]) {
      const { slow, rest } = await slowPage(`${kind} ${aimed}`);
      await slow.goto(url);
      await place.pane(slow).getByText("no coriander").first().waitFor();
      await rest();
      const shown = await onScreen(place, slow);
      assert.ok(shown[aimed] < 250, `row ${aimed} is near the top: ${JSON.stringify(shown)}`);
      if (aimed === linked) assert.equal(await readSeq(place), mention - 1, "a link passes over no mention");
      else {
        await until("the mention to be read", async () => (await readSeq(place)) >= mention);
        assert.ok((await readSeq(place)) in shown, `only what is on the screen is read: ${JSON.stringify(shown)}`);
      }
      await slow.context().close();
    }
  });

  test(`${kind}: Back returns from a quote, each time, and a row that grows above moves nothing`, async () => {
    const place = await create(kind, "quote", [ben, ...others]);
    await talk(place, 20);
    const { seq } = await place.say(ada.token, "About that", { quote_seq: 2 });
    await talk(place, 12);
    await page.goto(place.link(seq));
    await place.row(page, "About that").locator(".mk-quote").waitFor();
    const marked = (await onScreen(place))[seq];
    await place.pane(page).getByRole("log").evaluate((log) => log.scrollBy(0, -60));
    await place.pane(page).locator(".ch-day[data-floating]").getByText(en.chat.today).waitFor();
    const isBack = async () => Math.abs((await onScreen(place))[seq] - marked - 60) <= 1;
    await call(ada.token, "PUT", `/channels/${place.id}/messages/1/reactions/${encodeURIComponent("👍")}`);
    await place.pane(page).locator(".mk-chips").waitFor();
    await until("the place to hold", isBack);
    for (const _ of [1, 2]) {
      await place.row(page, "About that").locator(".mk-quote").click();
      await until("the quoted message", async () => 2 in (await onScreen(place)));
      await page.goBack();
      await until("the place where the reader was", isBack);
    }
  });
}

test("answering at once leaves a mention further down unread", async () => {
  const place = await create("channel", "answered", [ben, others[0]]);
  await talk(place, 25);
  const { seq } = await place.say(ada.token, `@${ben.user.username} please look`);
  await talk(place, 25);
  await place.open(page);
  await place.row(page, "talk 1.").first().waitFor({ state: "attached" });
  await place.field(page).fill("on the first one");
  await place.field(page).press("Enter");
  await until("the answer is on the screen", async () => seq + 26 in (await onScreen(place)));
  await page.waitForTimeout(1_500);
  assert.ok((await readSeq(place)) < seq);
  const corrected = { body: `@${ben.user.username} please look again` };
  await ask(ada.token, "PATCH", `/channels/${place.id}/messages/${seq}`, corrected, { "if-match": '"1"' });
  await place.row(page, "look again").waitFor({ state: "attached" });
  await page.waitForTimeout(1_500);
  assert.ok((await readSeq(place)) < seq, "after an edit of the mention");
  await page.getByRole("log").evaluate((log) => log.scrollTo(0, 0));
  await until("the beginning", async () => 1 in (await onScreen(place)));
  await place.field(page).press("ArrowUp");
  await until("the answer is being edited", async () => seq + 26 in (await onScreen(place)));
  await page.waitForTimeout(1_500);
  assert.ok((await readSeq(place)) < seq, "after ArrowUp");
  await place.row(page, "please look").scrollIntoViewIfNeeded();
  await until("the mention is read", async () => (await readSeq(place)) >= seq);
});

test("the button for new messages stops at each mention, and then goes to the end", async () => {
  const place = await create("channel", "buttoned", [ben, others[0]]);
  const mentions = [];
  for (const word of ["first", "second"]) {
    await talk(place, 25);
    mentions.push((await place.say(ada.token, `@${ben.user.username} ${word}`)).seq);
  }
  await talk(place, 25);
  await place.open(page);
  for (const seq of mentions) {
    await page.locator('.ch-newest[data-for-user]').click();
    await until("the mention is on the screen", async () => seq in (await onScreen(place)));
    assert.ok((await readSeq(place)) < seq + 25);
  }
  await page.locator(".ch-newest:not([data-for-user])").click();
  await until("everything is read", async () => (await readSeq(place)) === mentions[1] + 25);
});

test("Back returns from a search hit, and the floating day leads to a date", async () => {
  const place = await create("channel", "search", [ben, ...others]);
  await place.say(ada.token, "the lighthouse key");
  await talk(place, 30);
  await markRead(place, 31);
  await place.open(page);
  await until("the end", async () => 31 in (await onScreen(place)));
  await page.getByRole("log").evaluate((log) => log.scrollBy(0, -200));
  const day = page.locator(".ch-day[data-floating]");
  await day.waitFor();
  await audit(page, "reading-day", until);
  const [seq, top] = Object.entries(await onScreen(place))[1];
  const isBack = async () => Math.abs((await onScreen(place))[seq] - top) <= 1;
  await page.keyboard.press("Control+k");
  await page.locator('[role="dialog"] input:focus').waitFor();
  await page.keyboard.type("lighthouse");
  await page.getByRole("option").filter({ hasText: "lighthouse key" }).click();
  await page.locator('[data-seq="1"][data-marked]').waitFor();
  await page.goBack();
  await until("the place where the reader was", isBack);
  await page.getByRole("dialog").waitFor({ state: "detached" });
  await day.locator("input").fill("2020-01-01");
  await page.locator('[data-seq="1"][data-marked]').waitFor();
});

test("a mention in a muted channel has a badge, also after a reload and beside the inbox", async () => {
  const [muted, open] = [await create("channel", "muted"), await create("channel", "open")];
  await open.open(page);
  await listed(muted).click({ button: "right" });
  await page.getByRole("menuitem", { name: en.sidebar.mute, exact: true }).click();
  await listed(muted).getByText(en.nav.muted, { exact: true }).waitFor();
  for (const body of ["@all lunch", "@ben one", "noise"]) await muted.say(ada.token, body);
  const second = await muted.say(ada.token, "@ben two");
  const badge = (text) => until(`the badge ${text}`, async () => String(await listed(muted).locator(".ch-badge").allTextContents()) === text);
  await badge("@2");
  await call(ada.token, "DELETE", `/channels/${muted.id}/messages/${second.seq}`, undefined, { "if-match": `"${second.version}"` });
  await badge("@1");
  await page.goto(`${URL_BASE}${open.path}?pane=inbox`);
  await badge("@1");
  await listed(muted).click();
  await badge("");
});

test("the inbox and the message show which keyword it was", async () => {
  const place = await create("channel", "alerts");
  await page.goto(`${URL_BASE}/?pane=inbox`);
  await listed(place).waitFor();
  await call(ben.token, "PUT", "/me/keywords", { keywords: ["invoice", "故障"] });
  await place.say(ada.token, `${"Some words before it. ".repeat(16)}The INVOICE is late.`);
  const entry = page.locator(".ib-entry", { hasText: "is late" });
  await entry.locator("mark", { hasText: "INVOICE" }).waitFor();
  await entry.getByText("invoice", { exact: true }).waitFor();
  await audit(page, "reading-inbox", until);
  await entry.click();
  await place.row(page, "is late").getByTitle(fill(en.marks.keyword, { keyword: "invoice" })).waitFor();
  // The toolbar leaves the line's words free.
  await place.row(page, "is late").hover();
  const [bar, line] = [await page.getByRole("toolbar", { name: en.chat.actions }).boundingBox(), await page.locator(".ch-new").boundingBox()];
  assert.ok(bar.y >= line.y + line.height);
});

test("a right click opens the menu of a message, except where the browser's is wanted", async () => {
  const place = await create("channel", "menu");
  await place.say(ada.token, "Read this: https://example.org/plan");
  await place.open(page);
  const row = place.row(page, "Read this");
  await row.hover();
  await page.getByRole("toolbar", { name: en.chat.actions }).waitFor();
  const isNative = async (target, options) => {
    await page.evaluate(() => addEventListener("contextmenu", (event) => Object.assign(globalThis, { isNative: !event.defaultPrevented }), { once: true }));
    await target.click({ button: "right", ...options });
    return page.evaluate(() => globalThis.isNative);
  };
  assert.ok(await isNative(row.getByRole("link")));
  assert.ok(await isNative(row, { modifiers: ["Shift"] }));
  await row.locator(".ch-body").selectText();
  assert.ok(await isNative(row.locator(".ch-body"), { position: { x: 10, y: 10 } }));
  await page.evaluate(() => getSelection().removeAllRanges());
  assert.ok(!(await isNative(row)));
  await page.getByRole("menuitem", { name: en.marks.react, exact: true }).waitFor();
  await audit(page, "reading-menu", until);
  await page.keyboard.press("Escape");
  await row.and(page.locator(":focus")).waitFor();
  await row.click({ button: "right" });
  await page.getByRole("menuitem", { name: en.marks.save, exact: true }).click();
  await row.getByText(en.marks.saved).waitFor();
});

test("later members are not everyone who has read, and a removed member is told", async () => {
  const place = await create("channel", "members");
  const { seq } = await place.say(ben.token, "Hello");
  await call(ada.token, "POST", `/channels/${place.id}/read`, { seq });
  await until("Ada's mark", async () => (await ask(ada.token, "GET", `/channels/${place.id}`)).member.read_seq === seq);
  await place.open(page);
  await page.getByRole("button", { name: en.marks.read_by_all }).waitFor();
  await call(ada.token, "PUT", `/channels/${place.id}/members/${others[0].user.id}`, {});
  await page.getByRole("button", { name: fill(en.marks.read_by, { count: 1 }) }).waitFor();
  await call(ada.token, "DELETE", `/channels/${place.id}/members/${ben.user.id}`);
  await page.getByRole("heading", { name: fill(en.chat.removed, { name: "members-channel" }) }).waitFor();
  await page.reload();
  await page.getByText(en.chat.not_found_hint).waitFor();
});
