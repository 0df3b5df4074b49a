// The message box: scheduled messages and reminders, what waits beside the text, "also send to channel", and pasting.
//
// HOLDFAST_URL         origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK  its one-time set-up link (the server must not be set up yet)
// HOLDFAST_CHROMIUM    the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_SCREENS     where pictures of the pages go (none if absent)
//
// run: node --test tests/web/composer.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before } from "node:test";
import { audit, fits } from "./audit.mjs";
import { fill, launch, patience, screen, steps, texts, openTools, WEB } from "./browser.mjs";
import { URL_BASE, ask, call, gather, http, send, signedIn } from "./people.mjs";
import { PLACES, createPlace } from "./places.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const PARTS = ["chat", "marks", "planned", "writing", "threads", "files"];
const [en, zh] = [texts("en", ...PARTS), texts("zh-CN", ...PARTS)];
/** More members than this, and `@all` is asked about. */
const MANY = 20;

let browser;
let page;
let olivia;
let xiaoyu;
let crowd;

const button = (within, name) => within.getByRole("button", { name, exact: true });
const dialog = (name) => page.getByRole("dialog", { name, exact: true });
const file = (name, text) => ({ name, mimeType: "text/plain", buffer: Buffer.from(text) });
const attach = (within, ...files) => within.locator('input[type="file"]').first().setInputFiles(files);
const plans = async (person = olivia) => (await ask(person.token, "GET", "/planned")).items;
const newPlace = (kind, name, others = []) => createPlace(kind, olivia.token, { name, member_ids: [xiaoyu.user.id, ...others] });
const sent = (place, body) => until(body, async () => (await place.messages(olivia.token)).find((one) => one.body === body));
const makeDue = (person, { id }) =>
  until("a time that has not passed", async () => (await send(person.token, "PUT", `/planned/${id}/time`, { at_ms: Date.now() + 300 })).ok());

/** Presses a button of a message whose tools show while it has the focus. */
async function act(row, name) {
  await until("the tools of the message", async () => {
    await row.focus();
    return (await row.getByRole("toolbar").count()) === 1;
  });
  await button(row, name).press("Enter");
}

async function chooseTime(title, name) {
  await dialog(title).getByRole("button", { name }).click();
  await dialog(title).waitFor({ state: "detached" });
}

/** Pictures at both widths, if somebody wants them. */
async function pictures(name) {
  if (!process.env.HOLDFAST_SCREENS) return;
  const size = page.viewportSize();
  for (const width of [390 + 1440 - size.width, size.width]) {
    await page.setViewportSize({ ...size, width });
    await fits(page, name, until);
    await screen(page, `${name}-${width}`);
  }
}

const step = steps(() => screen(page, "composer-failed"));

before(async () => {
  browser = await launch();
  const people = await gather("en", [["olivia", "Olivia Stone"], ["xiaoyu", "林晓雨"]]);
  ({ olivia, xiaoyu } = people);
  await call(xiaoyu.token, "PATCH", "/me", { locale: "zh-CN" }, { "if-match": '"1"' });
  const bot = (number) => ask(olivia.token, "POST", "/bots", { name: `Bot ${number}`, channel_ids: [] });
  crowd = (await Promise.all(Array.from({ length: MANY }, (_, number) => bot(number)))).map(({ bot }) => bot.user.id);
  page = await (await signedIn(browser, olivia.token, { patienceMs: WAIT_MS })).newPage();
});

after(async () => {
  await browser?.close();
  await http.dispose();
});

for (const kind of PLACES) {
  let place;
  let pane;

  step(`${kind}: a draft outlives the page, and is scheduled with all that it has`, async () => {
    place = await newPlace(kind, "drill", crowd);
    pane = place.pane(page);
    await place.say(xiaoyu.token, "When is the drill?");
    await place.open(page);
    await act(place.row(page, "When is the drill?"), en.marks.quote);
    await button(pane, en.writing.receipt).click();
    if (kind === "thread") await pane.getByRole("checkbox").check();
    await place.field(page).fill("@all at ten.");
    await page.reload();
    await button(pane, en.marks.no_quote).waitFor();
    await attach(pane, file("exits.txt", "by the stairs"));
    await pane.getByText("exits.txt").waitFor();
    await button(pane, en.planned.later).click();
    await button(dialog(en.composer.call_title), en.planned.later).click();
    await dialog(en.composer.call_title).waitFor({ state: "detached" });
    await dialog(en.planned.later).locator(":focus").waitFor();
    await chooseTime(en.planned.later, en.planned.tomorrow);
    const [plan] = await plans();
    assert.deepEqual([plan.quote_seq, plan.receipt, plan.files.length, plan.also_to_channel], [1, true, 1, kind === "thread" || undefined]);

    await page.keyboard.type("Lunch?");
    await page.keyboard.press("Enter");
    const next = await sent(place, "Lunch?");
    assert.deepEqual([next.quote, next.receipt, next.files], [undefined, undefined, undefined]);
  });

  step(`${kind}: it is shown there, edited, rescheduled and sent now`, async () => {
    await pane.getByRole("button", { name: "at ten" }).press("Enter");
    await button(pane, en.planned.edit).press("Enter");
    const editor = dialog(en.planned.edit_title);
    await editor.getByRole("textbox").fill("@all at eleven.");
    await attach(editor, file("route.txt", "to the yard"));
    await editor.getByText("route.txt").waitFor();
    await editor.getByRole("checkbox", { name: "exits.txt" }).uncheck();
    if (kind === "channel") await pictures("composer-en-edit");
    if (kind === "thread") await audit(page, "composer-edit", until);
    await button(editor, en.common.save).click();
    await pane.getByRole("link", { name: "route.txt" }).waitFor();
    await editor.waitFor({ state: "detached" });
    if (kind === "channel") await audit(page, "composer-scheduled", until);
    if (kind === "channel") await pictures("composer-en-scheduled");
    const [before] = await plans();
    await button(pane, en.planned.reschedule).press("Enter");
    await chooseTime(en.planned.reschedule, en.planned.hour);
    assert.notEqual((await plans())[0].at_ms, before.at_ms);

    await button(pane, en.planned.send_now).press("Enter");
    const message = await sent(place, "@all at eleven.");
    assert.deepEqual([message.quote.seq, message.receipt.confirmed, message.files.map(({ name }) => name)], [1, 0, ["route.txt"]]);
    await pane.locator(".pl-scheduled").waitFor({ state: "detached" });
    if (kind === "channel") return;
    const inChannel = page.locator("#messages article", { has: page.getByText(en.marks.replied) });
    await inChannel.getByText("route.txt").waitFor();
    await screen(page, "composer-copy");
    await inChannel.getByText(en.marks.replied).click();
    await page.waitForURL(`**/*panel=thread-1-${message.seq}*`);
  });

  step(`${kind}: all tools fit into the message box`, async () => {
    await place.field(page).fill("text");
    await button(pane, en.planned.later).waitFor();
    const [box, send] = await Promise.all([".ch-composer", ".ch-send"].map((part) => pane.locator(part).boundingBox()));
    assert.ok(send.x + send.width <= box.x + box.width, JSON.stringify([box, send]));
    await place.field(page).fill("");
  });

  step(`${kind}: what was typed stays when the message goes out during an edit`, async () => {
    const plan = await ask(olivia.token, "POST", `/channels/${place.id}/planned`, { at_ms: Date.now() + 600_000, body: "at noon" });
    await pane.getByRole("button", { name: "at noon" }).press("Enter");
    await button(pane, en.planned.edit).press("Enter");
    const editor = dialog(en.planned.edit_title);
    await editor.getByRole("textbox").fill("at one");
    await call(olivia.token, "POST", `/planned/${plan.id}/send`);
    await editor.getByText(en.planned.gone_while_editing).waitFor();
    assert.equal(await editor.getByRole("textbox").inputValue(), "at one");
    await button(editor, en.common.cancel).click();
    await pane.locator(".pl-scheduled").waitFor({ state: "detached" });
  });

  step(`${kind}: a slash command and a dropped file leave nothing for another message`, async () => {
    await place.open(page);
    await page.route("**/api/v1/**commands", (route) =>
      route.fulfill({ json: { items: [{ name: "weather", description: "", hint: "" }], response_type: "in_channel" } }),
    );
    await button(pane, en.writing.receipt).click();
    await place.field(page).fill("/weather today");
    await button(pane, en.planned.later).click();
    await dialog(en.planned.later).getByRole("button", { name: en.planned.hour }).click();
    await page.getByText(en.planned.errors.command_not_schedulable).waitFor();
    await button(dialog(en.planned.later), en.common.close).click();
    await place.field(page).press("Enter");
    await place.field(page).evaluate((field) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File(["dry"], "forecast.txt"));
      field.dispatchEvent(new DragEvent("drop", { bubbles: true, cancelable: true, dataTransfer }));
    });
    await pane.locator(".fi-tray").waitFor();
    await place.field(page).fill("No rain");
    await place.field(page).press("Enter");
    const message = await sent(place, "No rain");
    assert.deepEqual([message.receipt, message.files.length, await page.locator(".fi-tray").count()], [undefined, 1, 0]);

    await place.row(page, "No rain").waitFor();
    await place.field(page).press("ArrowUp");
    await pane.getByText(en.composer.edit_note).waitFor();
    await screen(page, `composer-edit-note-${kind}`);
    await page.keyboard.press("Escape");
  });

  step(`${kind}: a reminder leads to its message, is snoozed and marked done`, async () => {
    await act(place.row(page, "Lunch?"), en.marks.more);
    await page.getByRole("menuitem", { name: en.planned.remind }).click();
    await chooseTime(en.planned.remind, en.planned.hour);
    const [reminder] = await plans();
    await makeDue(olivia, reminder);
    const list = page.getByRole("list", { name: en.nav.planned });
    await page.goto(`${URL_BASE}/c/${place.channel}?dialog=planned`);
    await button(list, en.planned.snooze).click();
    await chooseTime(en.planned.snooze, en.planned.tomorrow);
    assert.equal((await plans())[0].due, false);
    await list.getByText(fill(en.planned.reminder_of, { text: "Lunch?" })).click();
    await pane.locator("article[data-marked]", { hasText: "Lunch?" }).waitFor();
    await makeDue(olivia, reminder);
    await page.goto(`${URL_BASE}/c/${place.channel}?dialog=planned`);
    await button(list, en.planned.done).click();
    await page.getByText(en.planned.none).waitFor();
  });
}

step("formatted text is pasted as Markdown, or as plain text", async () => {
  const place = await newPlace("channel", "pasting");
  await place.say(xiaoyu.token, "Which parts?");
  await place.open(page);
  await button(page, en.composer.format).waitFor();
  const violations = [];
  page.on("console", (line) => line.text().includes("Content Security Policy") && violations.push(line.text()));
  const html = `<style>.xl65 {font-weight:700}</style><p class=MsoNormal>For @xiaoyu, see <a href="https://wiki.example/a">the wiki</a><o:p></o:p></p>
    <p style='mso-list:l0 level1 lfo1'><![if !supportLists]><span style='mso-list:Ignore'>1.<span>&nbsp;</span></span><![endif]>Order<o:p></o:p></p>
    <table><tr><td>Part</td><td>Note</td></tr><tr><td class=xl65>a | b<br>\n  c</td><td></td></tr></table>`;
  const paste = () =>
    place.field(page).evaluate((field, html) => {
      const clipboardData = new DataTransfer();
      clipboardData.setData("text/html", html);
      clipboardData.setData("text/plain", "For @xiaoyu, see the wiki");
      field.dispatchEvent(new ClipboardEvent("paste", { bubbles: true, cancelable: true, clipboardData }));
    }, html);
  await paste();
  await pictures("composer-en-pasted");
  await button(page, en.writing.paste_plain).click();
  assert.equal(await place.field(page).inputValue(), "For `@xiaoyu`, see the wiki");
  await place.field(page).fill("");
  await paste();
  await page.keyboard.press("Enter");
  const row = place.row(page, "Order");
  await row.locator('a[href="https://wiki.example/a"]').waitFor();
  assert.deepEqual(await row.locator("ol li, td").allInnerTexts(), ["Order", "a | b\nc", ""]);
  assert.deepEqual([(await place.messages(olivia.token))[1].mentions, violations], [undefined, []]);
});

const PNG = readFileSync(new URL("public/icon-192.png", WEB)).toString("base64");

step("pictures in pasted text are attached or named", async () => {
  const place = await newPlace("channel", "pictures");
  await place.open(page);
  await button(page, en.composer.format).waitFor();
  await place.field(page).evaluate((field, png) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/html", `<p>As <b>shown</b></p><img src="data:image/png;base64,${png}"><img src="file:///C:/clip_001.png">`);
    clipboardData.setData("text/plain", "As shown");
    field.dispatchEvent(new ClipboardEvent("paste", { bubbles: true, cancelable: true, clipboardData }));
  }, PNG);
  const note = page.getByText(fill(en.writing.left_out_one, { count: 1 }));
  await note.waitFor();
  await page.locator(".fi-tray li").waitFor();
  await pictures("composer-en-left-out");
  await place.field(page).press("Enter");
  assert.deepEqual((await sent(place, "As **shown**")).files.map(({ media_type }) => media_type), ["image/png"]);
  await note.waitFor({ state: "detached" });
});

step("files that are pasted or dropped before the tray has loaded wait for it", async () => {
  const place = await newPlace("channel", "early");
  const held = new Promise((resolve) => page.route("**/en.files-*.js", resolve, { times: 1 }));
  await place.open(page);
  await place.field(page).fill("Both");
  await place.field(page).evaluate((field, png) => {
    const holding = (name) => {
      const data = new DataTransfer();
      data.items.add(new File([Uint8Array.from(atob(png), (byte) => byte.charCodeAt(0))], name, { type: "image/png" }));
      return data;
    };
    field.dispatchEvent(new ClipboardEvent("paste", { bubbles: true, clipboardData: holding("pasted.png") }));
    document.body.dispatchEvent(new DragEvent("drop", { bubbles: true, cancelable: true, dataTransfer: holding("dropped.png") }));
  }, PNG);
  await page.locator(".ch-send:disabled").waitFor();
  await (await held).continue();
  await button(page, en.composer.send).click();
  assert.deepEqual((await sent(place, "Both")).files.map(({ name }) => name), ["pasted.png", "dropped.png"]);
});

step("a text above the limit is sent as a file", async () => {
  const place = await newPlace("channel", "long");
  await place.open(page);
  const text = "第一行日志 error=0\n".repeat(4_000);
  await place.field(page).evaluate((field, text) => {
    Object.getOwnPropertyDescriptor(HTMLTextAreaElement.prototype, "value").set.call(field, text);
    field.dispatchEvent(new Event("input", { bubbles: true }));
  }, text);
  await button(page, en.writing.long_send).waitFor();
  await pictures("composer-en-long");
  await button(page, en.writing.long_send).click();
  const { seq, files } = await sent(place, "");
  assert.equal(await (await call(olivia.token, "GET", `/channels/${place.id}/messages/${seq}/files/${files[0].id}`)).text(), text);
  assert.equal(await place.field(page).inputValue(), "");
});

step("pasted text is sent as a file as it was copied", async () => {
  const place = await newPlace("channel", "script");
  await place.open(page);
  await button(page, en.composer.format).waitFor();
  const parts = [100, 400].map((count) => `-- it\`s for @all\n${"UPDATE orders SET paid = 1 WHERE id = @id;\n".repeat(count)}`);
  for (const text of parts) {
    await place.field(page).evaluate((field, text) => {
      const clipboardData = new DataTransfer();
      clipboardData.setData("text/plain", text);
      field.focus();
      const isLeft = field.dispatchEvent(new ClipboardEvent("paste", { bubbles: true, cancelable: true, clipboardData }));
      if (isLeft) document.execCommand("insertText", false, text);
    }, text);
  }
  assert.ok((await place.field(page).inputValue()).includes("`@id`"), "the first part alone would mention nobody");
  await button(page, en.writing.long_restore).click();
  await button(page, en.writing.long_send).click();
  const { seq, files } = await sent(place, "");
  assert.equal(await (await call(olivia.token, "GET", `/channels/${place.id}/messages/${seq}/files/${files[0].id}`)).text(), parts.join(""));
});

step("on a phone, a refused message says why, gives back its text and file, and is deleted after a question", async () => {
  const place = await newPlace("channel", "交接");
  await place.say(olivia.token, "请把交接说明发在这里。");
  const context = await signedIn(browser, xiaoyu.token, { patienceMs: WAIT_MS, viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true });
  page = await context.newPage();
  await place.open(page);
  await button(page, zh.capture.record).waitFor();
  assert.ok((await page.locator(".ch-composer").boundingBox()).height < 50, "one row");
  assert.equal(await button(page, zh.composer.send).count(), 0);
  await place.field(page).fill(`${"客户在等交货的答复。\n".repeat(6)}钥匙在前台。`);
  await attach(page, file("交接清单.txt", "钥匙"));
  await page.getByText("交接清单.txt").waitFor();
  await openTools(page);
  await button(page, zh.planned.later).click();
  await chooseTime(zh.planned.later, zh.planned.tomorrow);
  await page.locator(".pl-summary").click();
  await fits(page, "a scheduled message", until);
  await pictures("composer-zh-scheduled");
  for (const target of await page.locator(".pl-scheduled :is(button, a)").all()) assert.ok((await target.boundingBox()).height >= 44);
  await button(page, zh.planned.edit).click();
  await dialog(zh.planned.edit_title).getByRole("textbox").waitFor();
  await pictures("composer-zh-edit");

  const [plan] = await plans(xiaoyu);
  await call(olivia.token, "PUT", `/channels/${place.channel}/slow-mode`, { seconds: 3_600 });
  await place.say(xiaoyu.token, "好的");
  await makeDue(xiaoyu, plan);
  await page.getByText(fill(zh.planned.unsent_one, { count: 1 })).waitFor();
  await call(olivia.token, "DELETE", `/channels/${place.channel}/members/${xiaoyu.user.id}`);
  await page.goto(`${URL_BASE}/?dialog=planned`);
  const list = page.getByRole("list", { name: zh.nav.planned });
  await list.getByText(fill(zh.planned.refused, { why: "" })).waitFor();
  // biome-ignore lint/performance/useDomNodeTextContent: the end of the text must be rendered
  assert.ok(await list.locator(".pl-text").evaluate((text) => text.scrollHeight === text.clientHeight && text.innerText.endsWith("前台。")));
  await pictures("composer-zh-refused");
  const [download] = await Promise.all([page.waitForEvent("download"), list.locator("a[href]").click()]);
  assert.equal(readFileSync(await download.path(), "utf8"), "钥匙");
  await button(list, zh.planned.delete).click();
  await button(dialog(zh.planned.delete_title), zh.planned.delete).click();
  await page.getByText(zh.planned.none).waitFor();
  assert.deepEqual(await plans(xiaoyu), []);
});
