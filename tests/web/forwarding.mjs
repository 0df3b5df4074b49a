// Forwarding one or several messages, from a channel and from a thread, and adding people to a group message.
//
// HOLDFAST_URL         origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK  its one-time set-up link (the server must not be set up yet)
// HOLDFAST_CHROMIUM    the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_LANGUAGE    en (default) or zh-CN
// HOLDFAST_SCREENS     where pictures of the pages go (none if absent)
//
// run: node --test tests/web/forwarding.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { after, before } from "node:test";
import { audit, fits } from "./audit.mjs";
import { fill, launch, patience, screen, steps, texts } from "./browser.mjs";
import { URL_BASE, ask, call, gather, http, signedIn } from "./people.mjs";
import { PLACES, createPlace, say } from "./places.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const locale = process.env.HOLDFAST_LANGUAGE ?? "en";
const t = texts(locale, "chat", "marks", "forward", "files");
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
const IMAGE = readFileSync(new URL("../../docs/images/console.png", import.meta.url));

let browser;
let people;
/** Olivia's pages. */
let desk;
let phone;

const step = steps(async () => {
  await Promise.all([desk, phone].map((page, index) => page && screen(page, `forwarding-failed-${index}`)));
});
const as = (who, ...request) => ask(people[who].token, ...request);
const id = (who) => people[who].user.id;
const history = async (who, channel) => (await as(who, "GET", `/channels/${channel}/messages`)).items;
const bodies = async (channel) => (await history("olivia", channel)).map((message) => message.body);
const channelOf = async (who, name, member_ids = []) =>
  (await as(who, "POST", "/channels", { kind: "private", name, member_ids })).channel.id;
const button = (within, name) => within.getByRole("button", { name, exact: true });
const forwardDialog = (page) => page.getByRole("dialog", { name: t.forward.title });
const picture = (page, name) => screen(page, `forwarding-${name}-${page.viewportSize().width}.${locale}`);

async function upload(who, name, bytes) {
  const head = { "upload-length": `${bytes.length}`, "upload-metadata": `filename ${Buffer.from(name).toString("base64")}` };
  const started = await as(who, "POST", "/files/uploads", undefined, head);
  const part = { "upload-offset": "0", "content-type": "application/offset+octet-stream" };
  await call(people[who].token, "PATCH", `/files/uploads/${started.id}`, bytes, part);
  return started.id;
}

/** A place with a short conversation, and an empty channel to forward to. */
async function conversation(kind, name) {
  const place = await createPlace(kind, people.olivia.token, { name, member_ids: [id("fang")] });
  await place.say(people.fang.token, "报价单在这里 @all", { files: [await upload("fang", "报价.txt", Buffer.from("12800"))] });
  await place.say(people.olivia.token, "Between us");
  await place.say(people.fang.token, "The new screen", { files: [await upload("fang", "screen.png", IMAGE)] });
  const title = `To ${name} ${kind}`;
  return { place, title, target: await channelOf("olivia", title) };
}

async function fromMenu(page, row, item) {
  await until("the actions of the message", async () => {
    await row.focus();
    return (await button(row, t.marks.more).count()) === 1;
  });
  await button(row, t.marks.more).press("Enter");
  await page.getByRole("menuitem", { name: item }).click();
}

/** Types into the dialog's search, and takes the first result with Enter. */
async function choose(dialog, typed, chip) {
  await dialog.getByRole("combobox").fill(typed);
  await dialog.getByRole("combobox").press("Enter");
  await dialog.getByRole("listitem").filter({ hasText: chip }).waitFor();
}

async function assertTouchTargets(controls) {
  const sizes = await controls.evaluateAll((all) => all.map((one) => [one.offsetWidth, one.offsetHeight, one.outerHTML]));
  assert.ok(sizes.length > 0);
  assert.deepEqual(sizes.filter(([width, height]) => Math.min(width, height) < 44), []);
}

before(async () => {
  browser = await launch();
  people = await gather(locale, [["olivia", "Olivia Stone"], ["fang", "王芳"], ["u1", "张伟"], ["u2", "张伟"], ["ben", "Ben Carter"]]);
  const open = async (options) =>
    (await signedIn(browser, people.olivia.token, { patienceMs: WAIT_MS, locale, reducedMotion: "reduce", ...options })).newPage();
  [desk, phone] = [await open(), await open(PHONE)];
});

after(async () => {
  await http?.dispose();
  await browser?.close();
});

for (const kind of PLACES) {
  step(`${kind}: a message goes only to the chosen recipients, on confirmation, and a retry sends nothing twice`, async () => {
    const { place, title, target } = await conversation(kind, "one");
    const closed = await channelOf("olivia", kind === "thread" ? "采购部" : "销售部");
    await place.open(desk);
    await fromMenu(desk, place.row(desk, "Between us"), t.marks.forward);
    const dialog = forwardDialog(desk);
    await dialog.getByRole("region", { name: t.forward.preview }).getByText("Between us").waitFor();
    await dialog.getByRole("option").filter({ hasText: "Ben Carter" }).waitFor();
    await dialog.getByRole("combobox").press("Enter");
    assert.ok(await button(dialog, t.forward.send).isDisabled());

    await choose(dialog, title, title);
    await choose(dialog, kind === "thread" ? "caigou" : "xiaoshou", "部");
    await dialog.getByRole("combobox").fill("zhangwei");
    await until("both namesakes", async () => (await dialog.getByRole("option").count()) === 2);
    await dialog.getByRole("option").filter({ hasText: "u2" }).click();
    await dialog.getByRole("textbox", { name: t.forward.comment }).fill("@ben look");
    await dialog.getByRole("status").filter({ hasText: "@ben" }).waitFor();
    await dialog.getByRole("textbox", { name: t.forward.comment }).fill(`My own words ${kind}`);
    await picture(desk, "dialog");
    if (kind === "channel") await audit(desk, "forwarding-dialog", until);
    assert.deepEqual(await bodies(target), []);

    // One recipient refuses, and the response for another is lost.
    const archive = (archived, version) => as("olivia", "PATCH", `/channels/${closed}`, { archived }, { "if-match": `"${version}"` });
    await archive(true, 1);
    const lose = async (route) => route.fetch().then(() => route.abort());
    await desk.route(`**/channels/${target}/messages`, lose, { times: 1 });
    await button(dialog, fill(t.forward.send_to, { number: 3 })).click();
    await dialog.getByRole("listitem").filter({ hasText: "部" }).getByText(t.refusals.channel_archived).waitFor();
    await dialog.getByRole("listitem").filter({ hasText: "u2" }).getByText(t.forward.done, { exact: true }).waitFor();
    await picture(desk, "refused");
    await archive(false, 2);
    await button(dialog, t.common.retry).click();
    await desk.getByRole("status").filter({ hasText: title }).waitFor();
    await picture(desk, "sent");
    assert.equal(desk.url(), `${URL_BASE}${place.path}`);
    const wanted = ["Between us", `My own words ${kind}`];
    const direct = (await as("u2", "GET", "/channels")).items[0].channel.id;
    assert.deepEqual([await bodies(target), await bodies(closed)], [wanted, wanted]);
    assert.deepEqual((await bodies(direct)).slice(kind === "thread" ? 2 : 0), wanted);
    assert.deepEqual((await as("u1", "GET", "/channels")).items, []);
  });

  step(`${kind}: messages are selected by keyboard and forwarded as one, which opens with its image and file`, async () => {
    const { place, title, target } = await conversation(kind, "many");
    await place.open(desk);
    await fromMenu(desk, place.row(desk, "The new screen"), t.marks.select);
    await place.row(desk, "The new screen").locator('[role="checkbox"]:focus').waitFor();
    for (const key of ["ArrowUp", "ArrowUp", "Space"]) await desk.keyboard.press(key);
    if (place.root) await place.row(desk, "The start of the thread").getByRole("checkbox").click();
    const count = place.root ? 3 : 2;
    await place.pane(desk).getByText(fill(t.forward.selected_other, { count })).waitFor();
    await picture(desk, `selecting-${kind}`);
    for (const key of ["Tab", "Tab", "Enter"]) await desk.keyboard.press(key);
    await choose(forwardDialog(desk), title, title);
    await forwardDialog(desk).getByRole("textbox", { name: t.forward.comment }).press("Control+Enter");
    await place.field(desk).waitFor();

    await desk.goto(`${URL_BASE}/c/${target}`);
    const heading = place.root ? fill(t.forward.history_pair, { first: "Olivia Stone", second: "王芳" }) : fill(t.forward.history_single, { first: "王芳" });
    await desk.getByRole("log").getByRole("button", { name: heading }).click();
    const dialog = desk.getByRole("dialog", { name: heading });
    await dialog.getByRole("listitem").nth(count - 1).getByText("The new screen").waitFor();
    assert.equal(await dialog.getByText("Between us").count(), 0);
    const [download] = await Promise.all([desk.waitForEvent("download"), button(dialog, fill(t.files.download, { name: "报价.txt" })).click()]);
    assert.equal(readFileSync(await download.path(), "utf8"), "12800");
    if (kind === "thread") await audit(desk, "forwarding-transcript", until);
    await picture(desk, "transcript");
    await button(dialog, fill(t.files.open, { name: "screen.png" })).click();
    const viewer = desk.getByRole("dialog", { name: t.files.viewer });
    await button(viewer, t.files.zoom_in).click();
    await desk.keyboard.press("Escape");
    await viewer.waitFor({ state: "detached" });
    await button(dialog, t.common.close).click();
  });

  step(`${kind}: on a phone messages are tapped and forwarded one by one, and one's own next line has its own header`, async () => {
    const { place, title, target } = await conversation(kind, "phone");
    await place.open(phone);
    await fromMenu(phone, place.row(phone, "Between us"), t.marks.select);
    await place.row(phone, "报价单").getByRole("checkbox").tap();
    await assertTouchTargets(place.pane(phone).locator(".fw-select, .fw-bar button"));
    if (kind === "channel") await audit(phone, "forwarding-selecting", until);
    await picture(phone, `selecting-${kind}`);
    await button(phone, t.forward.separate).tap();
    const dialog = forwardDialog(phone);
    await dialog.getByRole("option").filter({ hasText: title }).tap();
    await dialog.getByRole("textbox", { name: t.forward.comment }).fill("Please check");
    await assertTouchTargets(dialog.locator('button, input, [role="option"]'));
    await fits(phone, "the dialog", until);
    await picture(phone, "dialog");
    await button(dialog, t.forward.send).tap();
    await place.field(phone).waitFor();
    assert.deepEqual(await bodies(target), ["报价单在这里 @all", "Between us", "Please check"]);

    const sources = [1, 3].map((seq) => ({ channel_id: target, seq }));
    await as("olivia", "POST", `/channels/${target}/transcripts`, { client_id: randomUUID(), sources });
    await phone.goto(`${URL_BASE}/c/${target}`);
    const rows = phone.getByRole("log").getByRole("article");
    await rows.nth(0).getByText(/王芳/).waitFor();
    await rows.nth(2).locator(".ch-who").getByText("Olivia Stone").waitFor();
    await picture(phone, "received");
    await rows.nth(3).getByRole("button", { name: fill(t.forward.history_single, { first: "Olivia Stone" }) }).tap();
    await phone.getByRole("dialog").getByRole("listitem").filter({ hasText: "报价单" }).getByText("王芳", { exact: true }).last().waitFor();
    await picture(phone, "transcript");
  });
}

/** Opens "Add people" in a conversation, and chooses one person. */
async function addPeople(page, channel, typed, name) {
  await page.goto(`${URL_BASE}/c/${channel}?panel=details`);
  await button(page, t.details.add).click();
  const dialog = page.getByRole("dialog", { name: t.details.add });
  await choose(dialog, typed, name);
  return dialog;
}

step("from a direct message, adding somebody starts a group without the history; there it can be kept", async () => {
  const direct = (await as("olivia", "POST", "/channels/direct", { user_id: id("fang") })).channel.id;
  await say(people.fang.token, direct, "Only for you");
  await button(await addPeople(desk, direct, "ben", "Ben Carter"), t.people.begin).click();
  await desk.waitForURL((url) => url.pathname !== `/c/${direct}`);
  const group = new URL(desk.url()).pathname.slice("/c/".length);
  assert.deepEqual(await history("ben", group), []);
  await say(people.ben.token, group, "Dinner at seven?");

  const small = await addPeople(phone, group, "u2", "u2");
  await picture(phone, "add");
  await button(small, t.people.begin).tap();
  await phone.waitForURL((url) => url.pathname !== `/c/${group}`);
  const taken = await addPeople(desk, group, "u2", "u2");
  await taken.getByRole("radio", { name: new RegExp(`^${t.forward.add.with}`) }).check();
  await button(taken, t.forward.add.confirm).click();
  await taken.getByText(t.forward.errors.group_exists).waitFor();

  await taken.getByRole("listitem").getByRole("button").click();
  await choose(taken, "u1", "u1");
  await audit(desk, "forwarding-add", until);
  await picture(desk, "add");
  await button(taken, t.forward.add.confirm).click();
  await desk.getByRole("log").getByText(new RegExp(fill(t.forward.added, { names: "张伟.*" }))).waitFor();
  await picture(desk, "added");
  assert.equal((await history("u1", group))[0].body, "Dinner at seven?");
});
