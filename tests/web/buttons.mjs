// Buttons and forms on a bot's messages: in English at a desk, and in Chinese on a phone.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { fits } from "./audit.mjs";
import { fill, launch, patience, screen, texts } from "./browser.mjs";
import { ask, gather, http, send, signedIn } from "./people.mjs";
import { PLACES, createPlace } from "./places.mjs";

const [en, zh] = ["en", "zh-CN"].map((locale) => texts(locale, "chat", "buttons").buttons);
const browser = await launch();
const { olivia, li } = await gather("en", [["olivia", "Olivia"], ["li", "李娜"]]);
after(() => Promise.all([browser.close(), http.dispose()]));

const patienceMs = 40_000;
const until = patience(patienceMs);
await ask(li.token, "PATCH", "/me", { locale: "zh-CN" }, { "if-match": `"${li.user.version}"` });
const desk = await (await signedIn(browser, olivia.token, { patienceMs })).newPage();
const mobile = { locale: "zh-CN", viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
const phone = await (await signedIn(browser, li.token, { patienceMs, ...mobile })).newPage();
const { bot, token } = await ask(olivia.token, "POST", "/bots", { name: "Leave", channel_ids: [] });
const button = (where, name) => where.getByRole("button", { name, exact: true });
const pending = async () => (await ask(token, "GET", "/presses")).items;

async function complete(result) {
  const [press] = await pending();
  assert.equal((await send(token, "POST", `/presses/${press.id}/complete`, result)).status(), 204);
  return press;
}

const fields = [
  { id: "kind", label: "类型", type: "select", options: ["年假", "病假"] },
  { id: "from", label: "开始日期", type: "date" },
  { id: "days", label: "天数", type: "number", required: true },
  { id: "why", label: "<b>事由</b>", type: "multiline" },
];
const decide = [{ id: "yes", label: "Approve", style: "primary" }, { id: "no", label: "Reject", style: "danger" }];

for (const kind of PLACES) {
  const place = await createPlace(kind, olivia.token, { name: "leave", member_ids: [li.user.id, bot.user.id] });

  test(`a form is sent, fails and is sent again in a ${kind}`, async () => {
    await place.say(olivia.token, "Imitation", { data: { "holdfast.actions": { buttons: decide } } });
    await place.say(token, "Malformed", { data: { "holdfast.actions": { buttons: [null, { id: "a", label: {} }] } } });
    await place.say(token, "请假申请", { actions: { buttons: [{ id: "ask", label: "请假", fields }], concurrent: true } });
    await place.open(phone);
    const [row, form] = [place.row(phone, "请假申请"), phone.getByRole("dialog", { name: "请假" })];
    await button(row, "请假").tap();
    assert.equal(await phone.locator(".bu-row button").count(), 1);
    await button(form, zh.submit).tap();
    await form.getByText(zh.problems.required).waitFor();
    await form.getByLabel("天数").and(phone.locator(":focus")).waitFor();
    await form.getByLabel("类型").selectOption("病假");
    await form.getByLabel("天数").fill("２。5");
    await form.getByLabel("<b>事由</b>").pressSequentially("rest\nper doctor");
    await place.audit(phone, "a bot's form", until);
    await fits(phone, "a bot's form", until);
    await screen(phone, "buttons-form");
    await button(form, zh.submit).tap();
    await row.getByText(zh.states.pending).waitFor();
    await complete({ outcome: "failed", notice: "人事系统离线" });
    await row.getByText("人事系统离线").waitFor();
    await button(row, "请假").tap();
    await button(form, zh.submit).tap();
    await row.getByText(zh.states.pending).waitFor();
    assert.deepEqual((await complete({})).values, { kind: "病假", from: "", days: "2.5", why: "rest\nper doctor" });
    await row.getByText(zh.states.done).waitFor();
  });

  test(`a press outlasts a lost response and a reload in a ${kind}`, async () => {
    await place.open(desk);
    await place.say(token, "Two days off", { actions: { buttons: decide, user_ids: [olivia.user.id] } });
    const [own, theirs] = [desk, phone].map((page) => place.row(page, "Two days"));
    await theirs.getByText(fill(zh.only, { names: "Olivia" })).waitFor();
    await button(own, "Approve").waitFor();
    await place.audit(desk, "buttons", until);
    await screen(desk, "buttons");
    await desk.route(/\/presses\?/, (route) => route.fetch().then(() => route.abort()), { times: 1 });
    await button(own, "Approve").press("Enter");
    await own.getByText(en.states.pending).waitFor();
    assert.equal(await own.getByRole("alert").count(), 0);
    await theirs.getByText(zh.errors.press_pending).waitFor();
    await screen(phone, "buttons-pending");
    await desk.reload();
    await own.getByText(en.states.pending).waitFor();
    await complete({ body: "Two days off: approved", actions: { buttons: [] }, notice: "Payroll knows" });
    await own.getByText("Payroll knows").waitFor();
    await button(theirs, "Approve").waitFor({ state: "detached" });
    assert.deepEqual([await pending(), await theirs.getByText("Payroll").count()], [[], 0]);
  });
}

test("entries and a press outlast a changed message and a visit to another channel", async () => {
  const place = await createPlace("channel", olivia.token, { name: "rooms", member_ids: [bot.user.id] });
  const notes = [..."abcdefghi"].map((id) => ({ id, label: `Note ${id}`, type: "multiline" }));
  const offer = (...options) => ({
    actions: { buttons: [{ id: "book", label: "Book", fields: [{ id: "room", label: "Room", type: "select", options }, ...notes] }] },
  });
  const { seq } = await place.say(token, "Free rooms", offer("East", "West"));
  await place.open(desk);
  const [row, form] = [place.row(desk, "Free rooms"), desk.getByRole("dialog", { name: "Book" })];
  const leaveAndReturn = async () => {
    await form.getByLabel("Note a").press("Escape");
    await desk.locator("[data-row]", { hasText: "leave-channel" }).click();
    await row.waitFor({ state: "detached" });
    await desk.goBack();
  };
  await button(row, "Book").click();
  await form.getByLabel("Room").selectOption("East");
  await form.getByLabel("Note a").fill("kept");
  await ask(token, "PATCH", `/channels/${place.id}/messages/${seq}/actions`, { body: "Free rooms: one", ...offer("West") });
  await row.getByText("Free rooms: one").waitFor();
  await button(form, en.submit).click();
  const isInView = (note) => note.getBoundingClientRect().bottom <= note.closest("[role=dialog]").getBoundingClientRect().bottom;
  await until("the refusal in view", () => form.getByText(en.changed).evaluate(isInView));
  await leaveAndReturn();
  await button(row, "Book").click();
  await desk.getByText(en.changed).waitFor({ state: "detached" });
  const held = [];
  await desk.route(/\/presses\?/, (route) => held.push(route));
  await button(form, en.submit).click();
  await leaveAndReturn();
  await row.getByText(en.sending).waitFor();
  await (await until("the press", () => held[0])).continue();
  await row.getByText(en.states.pending).waitFor();
  const { room, a } = (await complete({})).values;
  assert.deepEqual([room, a], ["", "kept"]);
  await button(row, "Book").click();
  assert.equal(await form.getByLabel("Note a").inputValue(), "");
});
