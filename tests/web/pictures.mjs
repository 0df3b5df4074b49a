// Pictures of people and channels: one is chosen at a desk, and an open phone shows it at once; an administrator removes one.
//
// HOLDFAST_URL           origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK    its one-time set-up link (the server must not be set up yet)
// HOLDFAST_CHROMIUM      the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_SCREENS       a folder for pictures of the pages, if they are wanted
//
// run: node --test tests/web/pictures.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { launch, screen, texts } from "./browser.mjs";
import { URL_BASE, ask, gather, http, signedIn } from "./people.mjs";

const WAIT_MS = 30_000;

const [en, zh] = [texts("en", "chat", "files"), texts("zh-CN", "chat", "files")];
const PHONE = {
  viewport: { width: 390, height: 844 },
  hasTouch: true,
  isMobile: true,
  locale: "zh-CN",
  colorScheme: "dark",
};

let browser;
let olivia;
let xiaoyu;
/** A channel of both. */
let channel;
/** The conversation between them. */
let direct;
/** A photo, wider than high. */
let photo;

async function openPage(token, path, options) {
  const page = await (await signedIn(browser, token, { patienceMs: WAIT_MS, ...options })).newPage();
  await page.goto(`${URL_BASE}${path}`);
  return page;
}

async function choose(page, button, files) {
  const [chooser] = await Promise.all([
    page.waitForEvent("filechooser"),
    page.getByRole("button", { name: button, exact: true }).click(),
  ]);
  await chooser.setFiles(files);
}

/** The picture in a place, once the browser has it. */
async function shown(place) {
  const picture = place.locator("img.hf-face[data-here]").first();
  await picture.waitFor();
  return picture.evaluate((image) => [image.naturalWidth, image.naturalHeight]);
}
const gone = (place) => place.locator("img.hf-face").first().waitFor({ state: "detached" });

before(async () => {
  browser = await launch();
  const people = await gather("", [["olivia", "Olivia Stone"], ["xiaoyu", "林晓雨"]]);
  [olivia, xiaoyu] = [people.olivia.token, people.xiaoyu.token];
  const made = { kind: "private", name: "仓库 warehouse", member_ids: [people.xiaoyu.user.id] };
  channel = (await ask(olivia, "POST", "/channels", made)).channel.id;
  direct = (await ask(olivia, "POST", "/channels/direct", { user_id: people.xiaoyu.user.id })).channel.id;
  for (const [id, number] of [
    [channel, 1],
    [direct, 2],
  ]) {
    const client_id = `00000000-0000-4000-8000-00000000000${number}`;
    await ask(olivia, "POST", `/channels/${id}/messages`, { client_id, body: "Good morning" });
  }
  const page = await browser.newPage({ viewport: { width: 900, height: 300 } });
  await page.setContent("<body style='margin:0;background:linear-gradient(#e8c39e,#7a9e7e);font:220px sans-serif;text-align:center'>磐");
  photo = { name: "me.png", mimeType: "image/png", buffer: await page.screenshot() };
  await page.close();
});

after(async () => {
  await http?.dispose();
  await browser?.close();
});

test("a person chooses a picture, sees what others will see, and an open phone shows it at once", async () => {
  const phone = await openPage(xiaoyu, "/", PHONE);
  const row = phone.locator(`.ch-row[data-row="${direct}"]`);
  await row.waitFor();
  assert.equal(await row.locator("img").count(), 0);

  const page = await openPage(olivia, `/c/${channel}?dialog=preferences`);
  const dialog = page.getByRole("dialog");
  await choose(page, en.files.face.choose, {
    name: "notes.txt",
    mimeType: "text/plain",
    buffer: Buffer.from("no picture"),
  });
  await dialog.getByText(en.files.errors.not_a_picture).waitFor();
  await choose(page, en.files.face.choose, photo);
  await dialog.getByText(en.files.face.as_seen).waitFor();
  assert.deepEqual(await shown(dialog), [300, 300], "the middle, as a square");
  await screen(page, "picture-preview");
  await dialog.getByRole("button", { name: en.files.face.use }).click();
  await dialog.getByRole("button", { name: en.files.face.change }).waitFor();
  assert.deepEqual(await shown(page.locator(".ch-me")), [96, 96]);
  await shown(page.getByRole("log"));
  await screen(page, "picture-own");

  assert.deepEqual(await shown(row), [96, 96], "nobody loaded the page again");
  await screen(phone, "picture-phone-list");
  const { user } = await ask(xiaoyu, "GET", "/me");
  assert.equal(user.picture, undefined);

  await dialog.getByRole("button", { name: en.files.face.remove }).click();
  await gone(row);
  await gone(page.locator(".ch-me"));
  await phone.context().close();
  await page.context().close();
});

test("a channel has a picture, chosen by whoever manages it", async () => {
  const phone = await openPage(xiaoyu, "/", PHONE);
  const page = await openPage(olivia, `/c/${channel}?panel=details`);
  await choose(page, en.files.face.choose, photo);
  await page.getByRole("button", { name: en.files.face.use }).click();
  await shown(page.locator(".ch-header"));
  await shown(page.locator(".ch-row", { hasText: "warehouse" }));
  await screen(page, "picture-channel");
  await shown(phone.locator(".ch-row", { hasText: "warehouse" }));
  await screen(phone, "picture-phone-channel");
  await phone.goto(`${URL_BASE}/c/${channel}?panel=details`);
  await phone.getByText("仓库 warehouse").first().waitFor();
  assert.equal(await phone.getByRole("button", { name: zh.files.face.change }).count(), 0);
  await phone.context().close();
  await page.context().close();
});

test("an administrator removes somebody's picture", async () => {
  const phone = await openPage(xiaoyu, "/?dialog=preferences", PHONE);
  await choose(phone, zh.files.face.choose, photo);
  await screen(phone, "picture-phone-preview");
  await phone.getByRole("button", { name: zh.files.face.use }).click();
  await phone.getByRole("button", { name: zh.files.face.remove }).waitFor();
  await screen(phone, "picture-phone-own");

  const page = await openPage(olivia, "/admin/people");
  const line = page.locator("tr", { hasText: "林晓雨" });
  assert.deepEqual(await shown(line), [96, 96]);
  await screen(page, "picture-console");
  await line.getByRole("link").first().click();
  await page.getByRole("button", { name: en.files.face.remove }).waitFor();
  await screen(page, "picture-console-person");
  await page.getByRole("button", { name: en.files.face.remove }).click();
  await page.getByRole("button", { name: en.files.face.choose }).waitFor();
  await phone.getByRole("button", { name: zh.files.face.choose }).waitFor();
  await phone.context().close();
  await page.context().close();
});
