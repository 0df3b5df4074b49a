// What a page may take for seen, whom it says a message reaches, and how its parts recover from an outage.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { audit } from "./audit.mjs";
import { fill, launch, patience, screen, texts } from "./browser.mjs";
import { faultyNetwork } from "./faulty-network.mjs";
import { URL_BASE, ask, call, gather, http, signedIn } from "./people.mjs";
import { say } from "./places.mjs";

const WAIT_MS = 40_000;
const until = patience(WAIT_MS);
const en = texts("en", "chat", "marks");
const browser = await launch();
const { olivia, ben, tom } = await gather("en", [["olivia", "Olivia"], ["ben", "Ben"], ["tom", "Tom"]]);
after(() => Promise.all([browser.close(), http.dispose()]));

const create = async (name) =>
  (await ask(olivia.token, "POST", "/channels", { kind: "public", name, member_ids: [ben.user.id, tom.user.id] })).channel.id;
const [sales, finance] = [await create("sales"), await create("财务")];
const context = await signedIn(browser, olivia.token, { patienceMs: WAIT_MS });
await context.addInitScript(() => {
  window.popups = [];
  window.Notification = class {
    static permission = "default";
    static requestPermission = async () => (window.Notification.permission = "granted");
    constructor(_, options) {
      window.popups.push(options);
    }
    close() {}
  };
});
const page = await context.newPage();
const network = await faultyNetwork(page);
const field = page.locator(".ch-composer textarea");
const row = (text) => page.locator("article[data-seq]").filter({ hasText: text }).last();

test("a mention below the screen pops up, and a conversation opens where it was left", async () => {
  await say(ben.token, sales, "请看#财务的通知 `#sales`");
  for (let at = 0; at < 40; at += 1) await say(at % 2 ? ben.token : tom.token, sales, `talk ${at}`);
  await page.goto(`${URL_BASE}/c/${sales}`);
  await page.getByRole("button", { name: /Turn on notifications/ }).click();
  await page.locator(".ch-newest").waitFor();
  await say(ben.token, sales, "@olivia the customer is waiting");
  await page.waitForFunction(() => window.popups.some(({ body, renotify }) => body.includes("customer") && renotify));

  const before = await row("talk 5").boundingBox();
  assert.deepEqual(await row("请看").locator(".ch-body a").allTextContents(), ["#财务"]);
  await row("请看").getByRole("link", { name: "#财务" }).click();
  await page.locator(`textarea[data-draft="${finance}"]`).waitFor();
  await page.locator(`[data-row="${sales}"]`).click();
  await until("the same place", async () => Math.abs((await row("talk 5").boundingBox()).y - before.y) < 60);
});

test("a message behind a dialog pops up, without its text if the user wishes", async () => {
  await page.evaluate(() => history.pushState(null, "", "?dialog=preferences"));
  await page.getByRole("tab", { name: "Notifications" }).click();
  await page.getByLabel(en.notices.hide_text).check();
  await say(ben.token, sales, "@olivia a secret");
  await page.waitForFunction((text) => window.popups.at(-1).body === text, en.notices.hidden_text);
  await page.keyboard.press("Escape");
  await page.getByRole("dialog").waitFor({ state: "detached" });
});

test("Enter takes the person whose name is typed now, while typing goes on", async () => {
  await field.pressSequentially("@");
  await page.getByRole("option", { name: /Ben/ }).waitFor();
  network.delayMs = () => 1_000;
  await field.pressSequentially("tom\nhi");
  await until("the mention", async () => (await field.inputValue()) === "@Tom hi");
  network.delayMs = () => 0;
  await page.keyboard.type("!");
  assert.equal(await field.inputValue(), "@Tom hi!");
});

test("a dialog that fails to load leaves the chat alone, and loads when the network returns", async () => {
  await field.fill("a draft");
  await network.cut();
  await page.getByRole("button", { name: /New direct message/ }).first().click();
  await page.getByRole("dialog").getByRole("button", { name: en.common.retry }).waitFor();
  await screen(page, "daily-part-failed");
  await row("talk 5").waitFor();
  await network.mend();
  await page.getByRole("dialog").getByText("Ben", { exact: true }).waitFor();
  assert.equal(await field.inputValue(), "a draft");
});

test("a large request is exported with every name, and reminds only those who have not confirmed", async () => {
  const rows = Array.from({ length: 210 }, (_, at) => `p${at},Person ${at},${at < 200 ? "Plant" : "Sales/East"}`);
  const file = Buffer.from(["Username,Name,Department", ...rows].join("\n")).toString("base64");
  await call(olivia.token, "POST", "/admin/people/import/job", { name: "staff.csv", file, dry_run: false, role: "member", channel_ids: [finance] });
  await patience(300_000)("the import", async () => (await ask(olivia.token, "GET", `/channels/${finance}`)).channel.member_count === 213);
  const { seq } = await say(olivia.token, finance, "safety rules", { receipt: true });
  await call(ben.token, "PUT", `/channels/${finance}/messages/${seq}/receipt`);
  await page.goto(`${URL_BASE}/c/${finance}`);
  await page.locator(".mk-receipt .mk-told").click();
  await page.getByRole("dialog").getByText("Person 1", { exact: true }).waitFor();
  const dialog = page.getByRole("dialog");
  const tab = (text, total) => dialog.getByRole("tab", { name: fill(text, { total }), exact: true });
  const { y, height } = await dialog.getByRole("button", { name: en.marks.remind }).boundingBox();
  assert.ok(y + height < page.viewportSize().height, "the buttons are in view");
  await tab(en.marks.tab_confirmed, 1).click();
  await dialog.getByText("Ben", { exact: true }).waitFor();
  await dialog.getByRole("combobox", { name: en.marks.department }).selectOption("Sales");
  await tab(en.marks.tab_missing, 10).click();
  await dialog.getByRole("searchbox").fill("person 209");
  await tab(en.marks.tab_missing, 1).waitFor();
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: en.marks.export }).click()]);
  assert.equal(readFileSync(await download.path(), "utf8").match(/Person (\d+),p\1,,(Plant|Sales\/East)/g).length, 210);
  await page.getByRole("button", { name: en.marks.remind }).click();
  await row(en.marks.reminder).locator("mark").waitFor();
  const mentions = async ({ token }) => (await ask(token, "GET", "/mentions")).items.length;
  assert.deepEqual([await mentions(ben), await mentions(tom)], [0, 1]);
  await page.locator(".mk-receipt .mk-told").click();
  await tab(en.marks.tab_confirmed, 1).waitFor();
  await call(tom.token, "PUT", `/channels/${finance}/messages/${seq}/receipt`);
  await tab(en.marks.tab_confirmed, 2).waitFor();
});

test("a disabled account is marked wherever it is named", async () => {
  const { channel } = await ask(olivia.token, "POST", "/channels/direct", { user_id: tom.user.id });
  await say(tom.token, channel.id, "see you");
  await page.goto(`${URL_BASE}/c/${channel.id}`);
  await row("see you").waitFor();
  await call(olivia.token, "PATCH", `/users/${tom.user.id}`, { disabled: true }, { "if-match": `"${tom.user.version}"` });
  await page.getByRole("note").getByText(en.chat.peer_disabled).waitFor();
  const name = fill(en.nav.namesake, { name: "Tom", label: en.chat.disabled });
  for (const place of [row("see you"), page.locator(`[data-row="${channel.id}"]`)]) await place.getByText(name).waitFor();
  await audit(page, "daily-disabled", until);
});
