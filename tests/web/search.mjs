// The search, with real messages in English and Chinese: names while one types, messages, chips, a message in its place and the way back,
// an input method, a lost connection, a phone, passages of files, channels that one has not joined.
//
// HOLDFAST_URL           origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK    its one-time set-up link (the server must not be set up yet)
// HOLDFAST_CHROMIUM      the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_SCREENS       a folder for pictures of the pages, if they are wanted
//
// run: node --test tests/web/search.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before, test } from "node:test";
import { audit as auditOf } from "./audit.mjs";
import { fill, launch, patience, screen, texts } from "./browser.mjs";
import { URL_BASE, ask, call, gather, http, signedIn as inBrowser } from "./people.mjs";
import { PLACES, createPlace, say } from "./places.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);

const [en, zh] = [texts("en", "chat", "search"), texts("zh-CN", "chat", "search")];

/** More than two pages of hits. */
const DELIVERIES = 70;

let browser;
let olivia;
let people;
const channels = {};

const post = (who, where, body) =>
  ask(people[who].token, "POST", `/channels/${channels[where]}/messages`, { client_id: randomUUID(), body });

const signedIn = async (options) =>
  (await inBrowser(browser, olivia, { patienceMs: WAIT_MS, ...options })).newPage();

async function openChannel(page, name) {
  await page.goto(`${URL_BASE}/c/${channels[name]}`);
  await page.locator(".ch-composer textarea").waitFor();
}

const field = (page) => page.locator(".se-box").getByRole("combobox");
const pane = (page) => page.getByRole("complementary", { name: en.nav.search });
const chips = (page) => page.locator(".se-chip");
const hits = (page) => page.locator('.se-row[data-kind="hit"]');
const marked = (page) => page.locator('.se-row[aria-selected="true"]');
const shown = (page) => page.getByRole("log").locator("article[data-marked]");
/** The last answer is there, and it is to what stands in the field. */
const answered = (page) => until("the answer", async () => (await field(page).getAttribute("aria-busy")) === "false");

async function search(page, key = "Control+K") {
  await page.keyboard.press(key);
  await field(page).waitFor();
  await until("the focus in the field", () => field(page).evaluate((input) => input === document.activeElement));
}

const audit = (page, where) => auditOf(page, where, until);

before(async () => {
  browser = await launch();
  people = await gather("", [
    ["olivia", "Olivia Stone"],
    ["zhangwei", "张伟"],
    ["anna", "Anna Berg"],
    ["annette", "Annette Moreau"],
  ]);
  olivia = people.olivia.token;
  const member_ids = ["zhangwei", "anna"].map((name) => people[name].user.id);
  for (const name of ["general", "物流", "quality team"]) {
    channels[name] = (await ask(olivia, "POST", "/channels", { kind: "private", name, member_ids })).channel.id;
  }
  await post("anna", "quality team", "The **first** delivery of samples is here");
  for (let count = 1; count <= DELIVERIES; count += 1) await post("olivia", "general", `delivery ${count} has arrived`);
  await post("zhangwei", "物流", "請檢查服务器的备份 🚚 部署之后再发货");
  await post("anna", "物流", "备份已经好了");
  await until(
    "the index",
    async () => (await ask(olivia, "GET", `/search?q=${encodeURIComponent("备份")}`)).items.length === 2,
  );
});

after(async () => {
  await http?.dispose();
  await browser?.close();
});

test("names are there while one types, also by pinyin, and Enter goes to them", async () => {
  const page = await signedIn();
  await openChannel(page, "general");
  await search(page);
  await page.keyboard.type("quality");
  await page.keyboard.press("Enter");
  await page.waitForURL(`**/c/${channels["quality team"]}`);
  await page.keyboard.type("typed at once");
  await until("the cursor in the message field", async () =>
    (await page.locator(".ch-composer textarea").inputValue()).endsWith("typed at once"),
  );
  await page.locator(".ch-composer textarea").fill("");
  await search(page);
  await page.keyboard.type("zhangwei");
  await marked(page).getByText("张伟").waitFor();
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { level: 1, name: "张伟" }).waitFor();
  await page.context().close();
});

test("messages are found in both languages, opened in their place, and the results stay beside them", async () => {
  const page = await signedIn();
  await openChannel(page, "general");
  await search(page);
  await page.keyboard.type("检查 部署");
  await hits(page).first().waitFor();
  await answered(page);
  assert.deepEqual(await hits(page).locator("mark").allTextContents(), ["檢查", "部署"]);
  await field(page).fill("deliv");
  await until("the first page", async () => (await hits(page).count()) >= 30);
  await answered(page);
  await audit(page, "results");
  // All of them come as one goes down; the oldest is in another channel.
  const last = hits(page).getByText("of samples is here");
  await until("the last one", async () => {
    await hits(page).last().scrollIntoViewIfNeeded();
    return (await last.count()) === 1;
  });
  assert.equal(await hits(page).count(), DELIVERIES + 1);
  assert.equal(await last.textContent(), "The first delivery of samples is here");
  await hits(page).filter({ hasText: `delivery 3 has` }).click();
  await shown(page).getByText("delivery 3 has arrived").waitFor();
  await until("the focus on the message", () => shown(page).evaluate((row) => row === document.activeElement));
  await audit(page, "hit");

  const older = page.getByRole("button", { name: en.search.older });
  await older.focus();
  for (const text of ["delivery 2 has", "delivery 1 has", "delivery of samples"]) {
    await page.keyboard.press("Enter");
    await shown(page).getByText(text).waitFor();
    if (!text.endsWith("samples"))
      await until("the focus on the button", () => older.evaluate((button) => button === document.activeElement));
  }
  assert.match(page.url(), new RegExp(channels["quality team"]));
  assert.equal(await pane(page).getByRole("combobox").inputValue(), "deliv");
  await marked(page).getByText("delivery of samples").waitFor();
  await hits(page).filter({ hasText: "delivery 3 has" }).click();
  await shown(page).getByText("delivery 3 has arrived").waitFor();
  await until("it in view", () =>
    marked(page).evaluate((row) => {
      const { top, bottom } = row.getBoundingClientRect();
      return top > 0 && bottom < window.innerHeight;
    }),
  );
  await screen(page, "search-pane");
  await call(olivia, "DELETE", `/channels/${channels.general}/messages/2`, undefined, { "if-match": '"1"' });
  await hits(page).filter({ hasText: "delivery 2 has" }).waitFor({ state: "detached" });
  // Another search replaces the query of the open pane.
  await page.getByRole("button", { name: en.nav.find }).click();
  await chips(page).getByText("general").waitFor();
  await page.reload();
  await chips(page).getByText("general").waitFor();
  await field(page).press("Escape");
  await pane(page).waitFor({ state: "detached" });
  assert.equal(page.url(), `${URL_BASE}/c/${channels.general}?m=3`);
  await page.context().close();
});

test("filters complete themselves, become chips, and go by Backspace", async () => {
  const page = await signedIn();
  await openChannel(page, "物流");
  // In the open conversation.
  await search(page, "Control+F");
  assert.deepEqual(await chips(page).allTextContents(), [fill(en.search.chip_in, { value: "物流" })]);
  await until("its messages", async () => (await hits(page).count()) === 2);
  await page.keyboard.type("from:ann");
  await marked(page).getByText("Anna Berg").waitFor();
  await page.keyboard.press("Enter");
  await until("two chips", async () => (await chips(page).count()) === 2);
  await until("one message", async () => (await hits(page).count()) === 1);
  await hits(page).getByText("备份已经好了").waitFor();
  await page.keyboard.press("Backspace");
  await page.keyboard.press("Backspace");
  assert.equal(await chips(page).count(), 0);
  // As a Chinese keyboard writes it, with a name that has a blank.
  await page.keyboard.type("in：quality team samples");
  await until(
    "the chip",
    async () => (await chips(page).allTextContents()).join() === fill(en.search.chip_in, { value: "quality team" }),
  );
  assert.equal((await field(page).inputValue()).trim(), "samples");
  await until("the message", async () => (await hits(page).count()) === 1);
  await chips(page).click();

  await field(page).fill("from:nobody ");
  await page.getByText(fill(en.search.unknown_person, { typed: "from:nobody" })).waitFor();
  await page.keyboard.press("Backspace");
  await field(page).fill("no such thing");
  await page.getByText(en.search.tip_words).waitFor();
  await audit(page, "nothing");
  await field(page).fill("");
  await page.getByRole("button", { name: en.search.key_on, exact: true }).click();
  await page.getByLabel(en.search.calendar).fill("2001-02-03");
  await chips(page).getByText("Feb 3, 2001").waitFor();
  await page.getByText(en.search.nothing).waitFor();
  await page.context().close();
});

test("an input method composes undisturbed", async () => {
  const page = await signedIn();
  await openChannel(page, "general");
  await search(page, "Control+F");
  const asked = [];
  page.on(
    "request",
    (request) => request.url().includes("/search?") && asked.push(new URL(request.url()).searchParams.get("q")),
  );
  const cdp = await page.context().newCDPSession(page);
  const press = async (key, code) => {
    const event = { key, code: key, windowsVirtualKeyCode: code, nativeVirtualKeyCode: code };
    await cdp.send("Input.dispatchKeyEvent", { type: "rawKeyDown", ...event });
    await cdp.send("Input.dispatchKeyEvent", { type: "keyUp", ...event });
  };
  await cdp.send("Input.imeSetComposition", { text: "bei fen", selectionStart: 7, selectionEnd: 7 });
  await press("Enter", 13);
  await new Promise((resolve) => setTimeout(resolve, 600));
  assert.equal(await field(page).inputValue(), "bei fen");
  assert.equal(await chips(page).count(), 1);
  await cdp.send("Input.insertText", { text: "备份" });
  await until("the question", () => asked.some((q) => q.endsWith("备份")));
  assert.ok(!asked.some((q) => q.includes("bei")), `asked while composing: ${asked}`);
  await page.context().close();
});

test("a lost connection is said, and the search goes on by itself", async () => {
  const page = await signedIn();
  await openChannel(page, "general");
  await search(page);
  await page.context().setOffline(true);
  await page.keyboard.type("备份");
  await page.getByRole("dialog").getByRole("alert").waitFor();
  await page.context().setOffline(false);
  await until("the messages", async () => (await hits(page).count()) === 2);
  assert.equal(await page.getByRole("dialog").getByRole("alert").count(), 0);
  await page.context().close();
});

test("on a phone in Chinese the search is a page, and back leads to it", async () => {
  const page = await signedIn({
    locale: "zh-CN",
    viewport: { width: 390, height: 844 },
    hasTouch: true,
    isMobile: true,
  });
  await page.goto(URL_BASE);
  await page.getByRole("button", { name: zh.nav.search_hint }).tap();
  await field(page).fill("备份");
  await until("the messages", async () => (await hits(page).count()) === 2);
  await page.getByRole("button", { name: zh.search.key_from, exact: true }).tap();
  await page.getByRole("option").filter({ hasText: "张伟" }).tap();
  await until("one message", async () => (await hits(page).count()) === 1);
  await audit(page, "phone");
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
  await hits(page).tap();
  await shown(page).getByText("部署之后再发货").waitFor();
  assert.notEqual(await page.evaluate(() => document.activeElement.tagName), "TEXTAREA");
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
  await page.goBack();
  await hits(page).getByText("部署之后再发货").waitFor();
  assert.equal(await chips(page).count(), 1);
  await page.context().close();
});

/** Uploads a text file, and returns the ID of the upload. */
async function upload(token, name, text) {
  const content = Buffer.from(text);
  const metadata = `filename ${Buffer.from(name).toString("base64")}`;
  const headers = { "upload-length": `${content.length}`, "upload-metadata": metadata };
  const { id } = await ask(token, "POST", "/files/uploads", undefined, headers);
  const part = { "upload-offset": "0", "content-type": "application/offset+octet-stream" };
  await call(token, "PATCH", `/files/uploads/${id}`, content, part);
  return id;
}

const indexed = (token, q, count) =>
  until("the index", async () => (await ask(token, "GET", `/search?q=${encodeURIComponent(q)}`)).items.length === count);

for (const kind of PLACES) {
  test(`a hit in a file shows its passage, and opens with the focus on its message (${kind})`, async () => {
    const place = await createPlace(kind, olivia, { name: "contracts" });
    await place.say(olivia, `an older ${kind}word`);
    const text = `${"Nothing of interest. ".repeat(40)}The ${kind}word costs 12,800 yuan. ${"More text. ".repeat(40)}`;
    await place.say(olivia, "the offer", { files: [await upload(olivia, "offer-v3.txt", text)] });
    await indexed(olivia, `${kind}word`, 2);
    const page = await signedIn();
    await openChannel(page, "general");
    await search(page);
    await page.keyboard.type(`12800 ${kind}w`);
    await hits(page).getByText("offer-v3.txt").waitFor();
    await answered(page);
    assert.deepEqual(await hits(page).locator(".se-file mark").allTextContents(), [`${kind}word`, "12,800"]);
    await field(page).fill(`${kind}word`);
    await until("both", async () => (await hits(page).count()) === 2);
    await hits(page).first().click();
    await page.getByText(fill(en.search.at, { at: 1, count: 2 })).waitFor();
    await until("the focus on it", () => place.row(page, "the offer").evaluate((row) => row === document.activeElement));
    await page.getByRole("button", { name: en.search.older }).click();
    await page.getByText(fill(en.search.at, { at: 2, count: 2 })).waitFor();
    await place.pane(page).locator("article[data-marked]").getByText(`an older ${kind}word`).waitFor();
    await page.context().close();
  });
}

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
const UNJOINED = [
  { kind: "channel", words: zh, word: "叉车", options: { locale: "zh-CN", ...PHONE } },
  { kind: "thread", words: en, word: "forklift", options: {} },
];

for (const { kind, words, word, options } of UNJOINED) {
  test(`a channel that one has not joined is searched on request, and joined from its hit (${kind})`, async () => {
    const { token } = people.anna;
    const wanted = { kind: "public", name: `采购 ${kind}`, topic: "供应商与报价 · Suppliers and offers" };
    const { channel } = await ask(token, "POST", "/channels", wanted);
    await say(token, channel.id, "Offers for next year");
    const stream = kind === "channel" ? channel : (await ask(token, "POST", `/channels/${channel.id}/messages/1/thread`)).root.thread;
    const minutes = `会议纪要\n经比较三家供应商的报价，决定采购两台 ${word}，合计 128,000 元。\n下周一签订合同。`;
    await say(token, stream.id, "请查收 the minutes", { files: [await upload(token, "采购会议纪要-修订版-v3.txt", minutes)] });
    await indexed(token, `${word} in:"${wanted.name}"`, 1);

    const page = await signedIn(options);
    const picture = (name) => screen(page, `${name}.${options.locale ?? "en"}.${page.viewportSize().width}`);
    await page.goto(`${URL_BASE}/c/${channels.general}?dialog=search`);
    await field(page).fill(`${word} in:"${wanted.name}" `);
    await page.getByText(words.search.unjoined_hint).waitFor();
    await chips(page).click();
    await page.getByText(words.search.nothing).waitFor();
    await picture("hint");
    await page.getByRole("button", { name: words.search.unjoined_search }).click();
    await hits(page).getByText(words.search.not_joined).waitFor();
    assert.ok(await page.getByRole("checkbox", { name: words.search.unjoined }).isChecked());
    await answered(page);
    await picture("unjoined-results");
    if (kind === "thread") await audit(page, "unjoined");
    await hits(page).click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
    await page.getByRole("main").locator("mark").getByText(word).waitFor();
    await picture("unjoined-hit");
    await page.getByRole("button", { name: fill(words.browse.join_name, { name: wanted.name }) }).click();
    const area = page.locator(kind === "channel" ? "#messages" : ".th-page");
    await area.locator("article[data-marked]").getByText("请查收 the minutes").waitFor();
    await page.context().close();
  });
}
