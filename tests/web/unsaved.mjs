// Unfinished input: every dialog and editor is left in every way, and its input is kept or the user is asked.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { audit } from "./audit.mjs";
import { launch, patience, texts, WEB } from "./browser.mjs";
import { ask, call, gather, http, signedIn, URL_BASE } from "./people.mjs";
import { say } from "./places.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const t = texts("en", "chat", "files", "polls", "marks", "forward", "planned", "moderation", "webhooks", "sidebar", "cards", "groups", "phones");
const browser = await launch({ whole: true, flags: ["--use-fake-device-for-media-stream", "--use-fake-ui-for-media-stream"] });
const { olivia, ben } = await gather("en", [["olivia", "Olivia"], ["ben", "Ben"]]);
after(() => Promise.all([browser.close(), http.dispose()]));

const as = (...request) => ask(olivia.token, ...request);
const bot = await as("POST", "/bots", { name: "Leave", channel_ids: [] });
const create = async (name) => (await as("POST", "/channels", { kind: "private", name, member_ids: [ben.user.id, bot.bot.user.id] })).channel.id;
const [work, other] = [await create("work"), await create("other")];
const direct = (await ask(ben.token, "POST", "/channels/direct", { user_id: olivia.user.id })).channel.id;
await say(olivia.token, work, "My own words");
await say(ben.token, work, "Words of Ben");
await say(ben.token, work, "Who comes?", { poll: { kind: "sign_up" } });
await say(bot.token, work, "Leave", { actions: { buttons: [{ id: "ask", label: "Ask", fields: [{ id: "why", label: "Why", type: "text" }] }] } });
await as("POST", `/channels/${work}/planned`, { at_ms: Date.now() + 3_600_000, body: "at noon" });

const context = await signedIn(browser, olivia.token, { patienceMs: WAIT_MS, reducedMotion: "reduce" });
await context.addInitScript(() => {
  localStorage.setItem("holdfast.notices", JSON.stringify({ popups: true }));
  window.Notification = class {
    static permission = "granted";
    constructor() {
      window.popup = this;
    }
    close() {}
  };
});
const page = await context.newPage();
const button = (name, within = page) => within.getByRole("button", { name, exact: true });
const dialog = page.getByRole("dialog").last();
const question = page.locator(".hf-unsaved");
const row = (text) => page.locator("article[data-seq]").filter({ hasText: text });
const follow = (id) => page.locator(`[data-row="${id}"]`).dispatchEvent("click");
const isAt = (id) => page.getByRole("heading", { level: 1, name: { [work]: "work", [other]: "other", [direct]: "Ben" }[id], exact: true }).waitFor();

/** Opens "work", with another conversation behind it and a pop-up to click on. */
async function arrive() {
  await follow(other);
  await isAt(other);
  await follow(work);
  await isAt(work);
  await until("a pop-up", async () => {
    if (await page.evaluate(() => window.popup !== undefined)) return true;
    await say(ben.token, direct, "Do you have a minute?");
    return page.waitForFunction(() => window.popup, null, { timeout: 3_000 }).catch(() => false);
  });
}

async function act(text, name) {
  await until("the actions of the message", async () => {
    await row(text).focus();
    return (await button(t.marks.more, row(text)).count()) === 1;
  });
  await button(t.marks.more, row(text)).press("Enter");
  await page.getByRole("menuitem", { name }).click();
}

async function ownMenu(name) {
  await page.getByRole("button", { name: t.nav.menu }).click();
  await page.getByRole("menuitem", { name }).click();
}

async function preferences(tab) {
  await ownMenu(t.nav.preferences);
  await page.getByRole("tab", { name: tab }).click();
}

const details = async (name) => {
  await button(t.chat.details).click();
  await button(name, page.getByRole("complementary")).click();
};

const WAYS = {
  escape: () => page.keyboard.press("Escape"),
  close: () => dialog.locator(".mantine-Modal-close").click(),
  back: () => page.evaluate(() => history.back()),
  link: () => follow(other),
  popup: () => page.evaluate(() => window.popup.onclick()),
  search: () => page.keyboard.press("Control+k"),
  tab: () => page.getByRole("tab", { selected: false }).last().click(),
};
const DIALOG = ["escape", "close", "back", "link", "popup", "search"];
const TEXT = "写到一半";

/** Types into a field, and gives a check that the text is still there. */
async function type(field) {
  await field.fill(TEXT);
  return async () => assert.equal(await field.inputValue(), TEXT);
}
const first = () => type(dialog.getByRole("textbox").first());
const labelled = (label) => () => type(page.getByLabel(label, { exact: true }));

async function draw() {
  const canvas = dialog.locator("canvas").first();
  await canvas.hover();
  const { x, y, width, height } = await canvas.boundingBox();
  await page.mouse.move(x + width / 4, y + height / 4);
  await page.mouse.down();
  await page.mouse.move(x + width / 2, y + height / 2, { steps: 3 });
  await page.mouse.up();
  return isMarked();
}

async function isMarked() {
  const marked = dialog.locator("[data-unsaved]");
  await marked.waitFor();
  return async () => assert.equal(await marked.count(), 1);
}

async function editImage() {
  await page.locator(".ch-composer textarea").evaluate((field, bytes) => {
    const clipboardData = new DataTransfer();
    clipboardData.items.add(new File([new Uint8Array(bytes)], "image.png", { type: "image/png" }));
    field.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true }));
  }, [...readFileSync(new URL("public/icon-192.png", WEB))]);
  await page.getByRole("button", { name: /^Edit .*png$/ }).click();
}

async function newChannel() {
  await button(t.nav.add_channel).click();
  await page.getByRole("menuitem", { name: t.nav.create }).click();
}

async function newSection() {
  await page.locator(`[data-row="${work}"]`).click({ button: "right" });
  await page.getByRole("menuitem", { name: t.sidebar.new }).click();
}

async function editScheduled() {
  await page.getByRole("button", { name: "at noon" }).click();
  await button(t.planned.edit).click();
}

async function newGroup() {
  await page.locator('a[href="/directory"]').or(button(t.nav.directory)).first().click();
  await button(t.user_groups.title).click();
  await button(t.user_groups.new).click();
}

/** How each is opened, how it gets input, and the ways that close it. */
const ASKING = {
  recorder: [() => button(t.capture.record).click(), isMarked],
  poll: [() => button(t.chat.new_poll).click(), first],
  "new channel": [newChannel, first],
  status: [() => ownMenu(t.nav.status), labelled(t.status.text)],
  profile: [() => preferences(t.prefs.profile), labelled(t.card.title), [...DIALOG, "tab"]],
  keywords: [() => preferences(t.prefs.notices), labelled(t.notices.keywords), [...DIALOG, "tab"]],
  password: [() => preferences(t.prefs.security), labelled(t.password.new), ["tab", ...DIALOG]],
  forward: [() => act("Words of Ben", new RegExp(`^${t.marks.forward}`)), labelled(t.forward.comment)],
  report: [() => act("Words of Ben", t.moderation.report_message), first],
  "scheduled message": [editScheduled, first],
  "channel details": [() => details(t.details.edit), labelled(t.details.topic), ["back", "link", "popup", "tab"]],
  webhook: [() => details(t.webhooks.add), first],
  section: [newSection, first],
  "user group": [newGroup, first],
  "image editor": [editImage, draw],
};

await page.goto(`${URL_BASE}/c/${other}`);

for (const [index, [name, [open, fill, ways = DIALOG]]] of Object.entries(ASKING).entries()) {
  test(`${name}: every way out asks first`, async () => {
    await arrive();
    await open();
    const isKept = await fill();
    const address = page.url();
    for (const way of ways) {
      await WAYS[way]();
      await question.waitFor().catch(() => assert.fail(`${way} did not ask`));
      await until(`the address after ${way}`, async () => (await page.evaluate(() => location.href)) === address);
      if (name === "profile" && way === "escape") await audit(page, "unsaved", until);
      await button(t.chat.keep_editing).click();
      await isKept();
    }
    const warned = page.waitForEvent("dialog");
    await page.evaluate(() => void setTimeout(() => location.reload()));
    const warning = await warned;
    assert.equal(warning.type(), "beforeunload");
    await warning.dismiss();
    await isKept();

    // The editors take turns in the way that is carried out.
    const way = ways[index % ways.length];
    await WAYS[way]();
    await button(t.chat.discard_unsaved).click();
    await page.locator("[data-unsaved]").waitFor({ state: "detached" });
    if (way === "link" || way === "popup") await isAt(way === "link" ? other : direct);
    if (way === "back") await until("the earlier address", () => page.url() !== address);
    if (way === "search") await page.locator('[data-dialog="search"] [role="combobox"]').waitFor();
    if (way === "search" || (way === "tab" && ways.includes("escape"))) await WAYS.escape();
    await dialog.waitFor({ state: "detached" });
  });
}

/** How each is opened, and its field. */
const KEEPING = {
  message: [async () => undefined, page.locator(".ch-composer textarea")],
  "edited message": [() => row("My own words").press("e"), page.locator(".ch-edit textarea")],
  "sign-up note": [async () => undefined, page.getByLabel(t.polls.note)],
  "bot form": [() => button("Ask").click(), page.getByLabel("Why")],
};

test("messages, edits and the forms in messages are kept", async () => {
  const openEach = async (use) => {
    for (const [open, field] of Object.values(KEEPING)) {
      await open();
      await use(field);
    }
  };
  await arrive();
  await openEach((field) => field.fill(TEXT));
  for (const leave of [WAYS.back, WAYS.link, WAYS.popup, () => page.reload()]) {
    await leave();
    await dialog.waitFor({ state: "detached" });
    await arrive();
    await openEach(async (field) => assert.equal(await field.inputValue(), TEXT));
  }
  await WAYS.escape();
  await button("Ask").click();
  assert.equal(await page.getByLabel("Why").inputValue(), TEXT);
  await WAYS.escape();
  await dialog.waitFor({ state: "detached" });

  // Escape cancels an edit.
  await page.locator(".ch-edit textarea").press("Escape");
  await button(t.chat.discard_unsaved).click();
  await row("My own words").getByText("My own words").waitFor();
});

test("what is saved or unchanged is left without a question", async () => {
  await preferences(t.prefs.profile);
  await page.getByLabel(t.account.display_name, { exact: true }).fill("Olivia Lin");
  await page.getByLabel(t.card.title).fill("Buyer");
  await button(t.common.save).click();
  await dialog.getByText(t.common.saved, { exact: true }).waitFor();
  const saved = [(await as("GET", "/me")).user.display_name, (await as("GET", `/users/${olivia.user.id}/card`)).title];
  assert.deepEqual(saved, ["Olivia Lin", "Buyer"]);
  await WAYS.escape();
  await dialog.waitFor({ state: "detached" });
  await newChannel();
  await first();
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { level: 1, name: TEXT }).waitFor();
});

test("a resize or a rotation keeps a form, and the layout follows afterwards", async () => {
  const wide = page.viewportSize();
  await page.goto(`${URL_BASE}/c/${work}?panel=details`);
  await button(t.details.edit, page.getByRole("complementary")).click();
  const isKept = await labelled(t.details.topic)();
  await page.setViewportSize({ width: 700, height: 900 });
  await page.waitForFunction(() => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve, 200, true))));
  await isKept();
  await page.getByLabel(t.details.topic, { exact: true }).fill("");
  await page.locator(".ch-side").waitFor({ state: "detached" });
  await page.setViewportSize(wide);
});

test("what another person does waits for a form: a deletion, archiving and a removal", async () => {
  const { channel } = await ask(ben.token, "POST", "/channels", { kind: "private", name: "his", member_ids: [olivia.user.id] });
  const path = `/channels/${channel.id}`;
  await say(ben.token, channel.id, "Rude words");
  await page.goto(`${URL_BASE}/c/${channel.id}`);
  await act("Rude words", t.moderation.report_message);
  const hasReport = await first();
  await ask(ben.token, "DELETE", `${path}/messages/1`, undefined, { "if-match": '"1"' });
  await page.locator("#messages").getByText(t.chat.deleted).waitFor();
  await hasReport();
  await WAYS.escape();
  await button(t.chat.discard_unsaved).click();

  await button(t.chat.new_poll).click();
  const hasPoll = await first();
  const archive = async (archived) =>
    ask(ben.token, "PATCH", path, { archived }, { "if-match": `"${(await ask(ben.token, "GET", path)).channel.version}"` });
  await archive(true);
  await archive(false);
  await call(ben.token, "DELETE", `${path}/members/${olivia.user.id}`);
  await page.locator(`a[data-row="${channel.id}"]`).waitFor({ state: "detached" });
  await hasPoll();
  await dialog.getByLabel(t.polls.options).fill("a\nb");
  await button(t.polls.send, dialog).click();
  await page.getByText(t.chat.removed_hint).waitFor();
  await page.locator('[data-unsent="failed"]', { hasText: TEXT }).waitFor();
});

test("a draft can be copied after archiving and after a removal, also one in a thread", async () => {
  const { channel } = await ask(ben.token, "POST", "/channels", { kind: "private", name: "hers", member_ids: [olivia.user.id] });
  const path = `/channels/${channel.id}`;
  await say(ben.token, channel.id, "Root");
  await page.goto(`${URL_BASE}/c/${channel.id}?panel=thread-1`);
  const drafts = ["In the channel", "In the thread"];
  await page.locator(".th-page .ch-composer textarea").fill(drafts[1]);
  await page.locator("#messages .ch-composer textarea").fill(drafts[0]);
  const stranded = page.getByRole("textbox", { name: t.drafts.stranded });
  const shows = (texts) => until(`the drafts ${texts}`, async () => `${await stranded.evaluateAll((all) => all.map(({ value }) => value))}` === `${texts}`);
  const archive = async (archived) =>
    ask(ben.token, "PATCH", path, { archived }, { "if-match": `"${(await ask(ben.token, "GET", path)).channel.version}"` });
  await archive(true);
  await shows([...drafts, drafts[1]]);
  await audit(page, "stranded drafts", until);
  await archive(false);
  await shows([]);
  await call(ben.token, "DELETE", `${path}/members/${olivia.user.id}`);
  await page.getByText(t.chat.removed_hint).waitFor();
  await shows(drafts);
  await page.goto(`${URL_BASE}/c/${other}`);
  await page.getByRole("link", { name: t.drafts.stranded_row }).click();
  await shows(drafts);
  await button(t.chat.discard).first().click();
  await shows(drafts.slice(1));
  await button(t.chat.discard).click();
  await page.getByRole("link", { name: t.drafts.stranded_row }).waitFor({ state: "detached" });
});

test("an open edit and a bot's form outlast the deletion of their message", async () => {
  const id = await create("deleted");
  await say(olivia.token, id, "price 100");
  await say(bot.token, id, "Request", { actions: { buttons: [{ id: "no", label: "Reject", fields: [{ id: "why", label: "Why" }] }] } });
  await page.goto(`${URL_BASE}/c/${id}`);
  await row("price 100").hover();
  await button(t.chat.edit, row("price 100")).click();
  const hasEdit = await type(page.locator(".ch-edit textarea"));
  await as("PATCH", `/channels/${id}/messages/1`, { body: "price 200" }, { "if-match": '"1"' });
  await page.locator(".ch-edit").getByText("price 200").waitFor();
  await button("Reject").click();
  const hasForm = await first();
  await as("DELETE", `/channels/${id}/messages/1`, undefined, { "if-match": '"2"' });
  await as("DELETE", `/channels/${id}/messages/2`, undefined, { "if-match": '"1"' });
  await until("both deletions", async () => (await page.locator("#messages").getByText(t.chat.deleted).count()) === 2);
  await hasForm();
  await hasEdit();
  await follow(other);
  await button(t.chat.discard_unsaved, question).click();
  await isAt(other);
});

test("a note stays when its sign-up list is closed or deleted", async () => {
  const id = await create("closed");
  await say(ben.token, id, "Trip", { poll: { kind: "sign_up", options: [] } });
  await page.goto(`${URL_BASE}/c/${id}`);
  const hasNote = await labelled(t.polls.note)();
  await call(ben.token, "POST", `/channels/${id}/messages/1/poll/close`);
  await until("the list is closed", () => button(t.polls.join).isDisabled());
  await hasNote();
  const { items } = await as("GET", `/channels/${id}/messages`);
  await call(ben.token, "DELETE", `/channels/${id}/messages/1`, undefined, { "if-match": `"${items.find(({ seq }) => seq === 1).version}"` });
  await page.locator('article[data-seq="1"]').getByText(t.chat.deleted).waitFor();
  await hasNote();
});
