// What is typed while a dialog, a picker or a thread loads is kept for it. Each test holds back the script that is waited for.
//
// The variables are those of search.mjs.
//
// run: node --test tests/web/type-ahead.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { launch, patience, texts } from "./browser.mjs";
import { URL_BASE, ask, gather, http, signedIn } from "./people.mjs";
import { createPlace } from "./places.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const en = texts("en", "chat", "writing");
const NOTHING = () => false;

let browser;
let olivia;
let thread;

const dialog = (page) => page.getByRole("dialog");
const box = (page) => page.locator("#messages .ch-composer textarea");
const hasFocus = (locator) => locator.evaluate((element) => element === document.activeElement);
const hasValue = (field, value) => until(`"${value}" in the field`, async () => (await field.inputValue()) === value);

/** Runs `steps` on the channel's page. Scripts whose names match `held` arrive only after `release()`. */
async function withHeld(held, steps) {
  const context = await signedIn(browser, olivia, { patienceMs: WAIT_MS });
  const page = await context.newPage();
  let release;
  const released = new Promise((resolve) => (release = resolve));
  await page.route(held, (route) => released.then(() => route.continue()).catch(() => undefined));
  await page.goto(`${URL_BASE}/c/${thread.channel}`, { waitUntil: "commit" });
  await page.getByRole("log").getByText("Channel message 4").waitFor();
  await until("the focus in the message box", () => hasFocus(box(page)));
  await steps(page, release);
  const { items } = await ask(olivia, "GET", `/channels/${thread.channel}/messages`);
  assert.equal(items.length, 4, "nothing was sent to the channel");
  await context.close();
}

before(async () => {
  browser = await launch();
  const people = await gather("", [
    ["olivia", "Olivia Stone"],
    ["tom", "Tom Becker"],
    ["zhangwei", "张伟"],
  ]);
  olivia = people.olivia.token;
  thread = await createPlace("thread", olivia, { name: "plans" });
  await thread.say(olivia, "The first reply");
});

after(async () => {
  await http?.dispose();
  await browser?.close();
});

test("the search needs no further script, and gets the keys from before its first frame", async () => {
  await withHeld(NOTHING, async (page) => {
    await page.route(/\/assets\//, (route) => route.abort());
    // No frame is drawn, as on a busy computer.
    await page.evaluate(() => {
      const [request, waiting] = [window.requestAnimationFrame, []];
      window.requestAnimationFrame = (draw) => -waiting.push(draw);
      window.resume = () => {
        window.requestAnimationFrame = request;
        for (const draw of waiting) draw(performance.now());
      };
    });
    await page.keyboard.press("Control+K");
    await page.keyboard.type("tom becker");
    assert.equal(await dialog(page).count(), 0);
    await page.evaluate(() => window.resume());
    await hasValue(dialog(page).getByRole("combobox"), "tom becker");
    assert.equal(await box(page).inputValue(), "");
  });
});

test("a dialog that loads gets the text and the last Enter, and Escape closes it meanwhile", async () => {
  await withHeld(/\/NewDirect-.*\.js$/, async (page, release) => {
    const opener = page.getByRole("button", { name: en.nav.new_direct });
    await opener.click();
    await dialog(page).waitFor();
    await page.keyboard.type("never mind");
    await page.keyboard.press("Escape");
    await dialog(page).waitFor({ state: "detached" });
    assert.ok(await hasFocus(opener));

    await page.keyboard.press("Enter");
    await page.keyboard.type("tom ");
    await dialog(page).waitFor();
    await page.keyboard.press("Tab");
    await page.keyboard.type("becker x");
    await page.keyboard.press("Backspace");
    await page.keyboard.press("Enter");
    assert.equal(await dialog(page).count(), 1);
    release();
    await page.getByRole("heading", { level: 1, name: "Tom Becker" }).waitFor();
    assert.equal(await box(page).inputValue(), "");
  });
});

test("an input method composes on while the dialog arrives", async () => {
  await withHeld(/\/NewDirect-.*\.js$/, async (page, release) => {
    const cdp = await page.context().newCDPSession(page);
    const compose = (text) =>
      cdp.send("Input.imeSetComposition", { text, selectionStart: text.length, selectionEnd: text.length });
    await page.getByRole("button", { name: en.nav.new_direct }).click();
    await compose("zhang");
    release();
    const field = page.locator('[role="dialog"] [role="combobox"]');
    await field.waitFor();
    await compose("zhang wei");
    await cdp.send("Input.insertText", { text: "张伟" });
    await hasValue(field, "张伟");
    assert.ok(await hasFocus(field));
    await page.getByRole("option", { name: /张伟/ }).click();
    await page.getByRole("heading", { level: 1, name: "张伟" }).waitFor();
  });
});

test("keys press no button of a dialog that has no field", async () => {
  await withHeld(/\/Invite-.*\.js$/, async (page, release) => {
    await page.getByRole("button", { name: en.nav.invite }).first().click();
    await dialog(page).waitFor();
    await page.keyboard.type("a few ");
    await page.keyboard.press("Enter");
    release();
    await dialog(page).getByRole("button", { name: en.invites.create }).waitFor();
    await page.keyboard.type("more words");
    assert.ok(await hasFocus(dialog(page)));
    assert.equal(await box(page).inputValue(), "");
  });
});

test("the emoji picker gets what was typed, also after a failed load", async () => {
  await withHeld(NOTHING, async (page) => {
    await page.context().setOffline(true);
    await page.getByRole("button", { name: en.emoji.add }).click();
    const again = dialog(page).getByRole("button", { name: en.common.retry });
    await again.waitFor();
    await page.keyboard.type("red heart");
    await page.keyboard.press("Tab");
    assert.ok(await hasFocus(again));
    // It tries again by itself.
    await page.context().setOffline(false);
    await hasValue(dialog(page).getByRole("combobox"), "red heart");
  });
});

test("a thread gets what was typed, and Enter does not send it unseen", async () => {
  await withHeld(/\/Aspects-.*\.js$/, async (page, release) => {
    await page.getByRole("button", { name: /1 reply/ }).click();
    await page.locator(".ch-details").waitFor();
    await page.keyboard.type("one more reply");
    await page.keyboard.press("Enter");
    release();
    await hasValue(thread.field(page), "one more reply");
    assert.equal(await box(page).inputValue(), "");
  });
});
