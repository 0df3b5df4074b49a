// A help desk from the widget on an intranet page to its staff. `assistants-setup.mjs` lists the variables.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { connectModel, createAssistant, createDesk } from "../assistants/setup.mjs";
import { activate, admin, button, chooseAction, citation, hasDraft, inLanguage, lei, locale } from "./assistants-setup.mjs";
import { isIndexed, look, lookAndAudit, model, olivia, page, post, shows, step, t, until } from "./assistants-setup.mjs";
import { fill } from "./browser.mjs";
import { composer, newTicket, row, startIntranet, write } from "./intranet.mjs";
import { URL_BASE, call } from "./people.mjs";

const GREETING = inLanguage("Hello, how can we help?", "您好，请问需要什么帮助？");
const FACT = inLanguage("If the printer jams, open tray 2.", "打印机卡纸时，请打开 2 号纸盒。");
const QUESTION = inLanguage("My printer jams", "我的打印机卡纸了");
const ANSWER = inLanguage("Have a look at the second tray", "请检查第二个纸盒");
const REPLY = inLanguage("Please replace the roller.", "请更换搓纸轮。");

const widgetPage = await page.context().newPage();
const widget = widgetPage.locator("iframe").contentFrame();
const queue = page.getByRole("button", { name: t.nav.queue });
const { channel: knowledge } = await admin("POST", "/channels", { kind: "private", name: "faq", member_ids: [lei.user.id] });
const dialog = page.getByRole("dialog");
const LABEL = inLanguage("Help desk", "服务台");
const unreadButton = (count) => button(widgetPage, `${LABEL} ${count} ${inLanguage("unread", "条未读")}`);
const control = (name) => widgetPage.evaluate((name) => window.HoldfastChat[name](), name);
await widgetPage.addInitScript(() => addEventListener("holdfast:unread", ({ detail }) => Object.assign(window, { unread: detail.count })));
let desk, caseId;
let pageUser = "ada";

async function takeCase() {
  await shows(widget, fill(t.helpdesk.state.waiting, { position: 1 }));
  await shows(queue, fill(t.helpdesk.waiting_count, { count: 1 }));
  await look("waiting", widgetPage);
  await activate(queue);
  await shows(page.getByRole("dialog"), QUESTION);
  await look("queue");
  await activate(button(page, t.helpdesk.take));
  await shows(widget, fill(t.helpdesk.state.assigned, { name: lei.user.display_name }));
  await page.getByRole("dialog").waitFor({ state: "hidden" });
}

step("one line adds the widget, which greets the visitor", async () => {
  await post(knowledge.id, FACT);
  await connectModel(admin, model);
  desk = await createDesk(admin, {
    staffIds: [lei.user.id],
    greeting: GREETING,
    assistant_id: (await createAssistant(admin)).id,
    knowledge_channel_ids: [knowledge.id],
  });
  const intranet = await startIntranet("127.0.0.1", URL_BASE, () => newTicket(key, pageUser));
  const { key } = await admin("POST", "/apps", { name: "Orders", origins: [intranet.origin] });
  await call(key, "PUT", "/app/users/ada", { display_name: "Ada Byron" });
  await call(key, "PUT", "/app/users/bob", { display_name: "Bob" });
  await page.goto(URL_BASE);
  const options = `data-desk="${desk.id}" data-ticket-url="/chat-ticket" data-mode="button" data-lang="${locale}"`;
  await widgetPage.goto(intranet.publish(`<script src="${URL_BASE}/sdk/embed.js" ${options}></script>`));
  await activate(button(widgetPage, LABEL));
  await shows(row(widget, GREETING), t.automatic.reply);
});

step("the answer streams, and its citation shows the published passage", async () => {
  await isIndexed(inLanguage("tray", "纸盒"));
  model.hold();
  await write(widget, QUESTION);
  const request = (await model.next()).write(ANSWER);
  await shows(widget.locator(".as-pending"), ANSWER);
  request.answer(" ", request.cite(FACT));
  await activate(citation(widget, request.cite(FACT)));
  await shows(widget, FACT);
  await look("widget", widgetPage);
});

step("the visitor asks for a person, who takes the case, gives it back and takes it again", async () => {
  await activate(button(widget, t.helpdesk.unhelpful));
  await shows(widget, t.helpdesk.rephrase);
  await activate(button(widget, t.helpdesk.hand_over));
  await takeCase();
  await activate(button(page, t.helpdesk.give_back));
  await page.waitForURL(`${URL_BASE}/`);
  await takeCase();
});

step("a suggested reply goes into the composer, and reaches the visitor only when it is sent", async () => {
  await activate(button(page, t.helpdesk.suggest));
  const request = await model.next();
  request.answer(REPLY, " ", request.cite(FACT));
  await hasDraft(REPLY);
  await lookAndAudit("suggestion");
  assert.equal(await widget.getByText(REPLY).count(), 0);
  await composer(page).press("Control+Enter");
  await row(widget, REPLY).waitFor();
});

step("the reply becomes knowledge, and the case is closed", async () => {
  await chooseAction(REPLY, t.helpdesk.save);
  await page.getByLabel(t.helpdesk.save_text).waitFor();
  await look("knowledge");
  await activate(button(page.getByRole("dialog", { name: t.helpdesk.save }), t.common.save));
  await page.getByLabel(t.helpdesk.save_text).waitFor({ state: "hidden" });
  await activate(button(page, t.helpdesk.close));
  await shows(widget, t.helpdesk.state.closed);
  await page.waitForURL(`${URL_BASE}/`);
  await activate(page.locator(`.ch-rows [data-row="${knowledge.id}"]`));
  await shows(page, fill(t.assistant.published, { names: "IT desk" }));
  await shows(row(page, REPLY), QUESTION);
  await look("published");
});

step("thanks call nobody, and the visitor confirms the offer of a person", async () => {
  await write(widget, inLanguage("Thanks!", "谢谢"));
  await write(widget, "Zeppelin?");
  (await model.next()).answer("No idea.");
  await button(widget, t.helpdesk.accept_offer).waitFor();
  await look("offer", widgetPage);
  assert.deepEqual((await admin("GET", `/desks/${desk.id}/cases`)).items, []);
  await activate(button(widget, t.helpdesk.accept_offer));
  await shows(widget, fill(t.helpdesk.state.waiting, { position: 1 }));
  caseId = (await admin("GET", `/desks/${desk.id}/cases`)).items[0].channel_id;
  await widget.locator("input[type=file]").first().setInputFiles({ name: "日志.txt", mimeType: "text/plain", buffer: Buffer.from("E42") });
  await widget.locator(".ch-composer").getByRole("listitem").waitFor();
  await write(widget, "See the log");
});

step("a waiting case is assigned to a colleague", async () => {
  await page.goto(`${URL_BASE}/?dialog=queue`);
  await activate(button(dialog, t.helpdesk.reassign));
  await dialog.getByLabel(t.helpdesk.colleague).selectOption(olivia.user.id);
  await look("reassign");
  await activate(button(dialog, t.helpdesk.assign));
  await shows(widget, fill(t.helpdesk.state.assigned, { name: olivia.user.display_name }));
});

step("the closed widget shows a reply, also after a reload", async () => {
  await control("close");
  await post(caseId, "Are you there?");
  await unreadButton(1).waitFor();
  await widgetPage.reload();
  await unreadButton(1).waitFor();
  assert.equal(await widgetPage.evaluate(() => window.unread), 1);
  await look("unread", widgetPage);
  await control("open");
  await button(widgetPage, LABEL).waitFor();
  assert.equal(await widgetPage.evaluate(() => window.unread), 0);
});

step("the widget follows new messages while the visitor works in the page", async () => {
  await widgetPage.getByLabel("Order").focus();
  for (const number of [1, 2, 3]) {
    await post(caseId, `Step ${number}${"\n\nand so on".repeat(8)}`);
    await row(widget, `Step ${number}`).waitFor();
  }
  await unreadButton(3).waitFor();
  await until("the newest message", () => widget.getByRole("log").evaluate((log) => log.scrollHeight - log.scrollTop - log.clientHeight < 2));
});

step("a colleague's case is taken over, passed back, closed from the queue and read with its file", async () => {
  await activate(button(dialog, t.helpdesk.take_over));
  await look("take-over");
  await activate(button(dialog, t.helpdesk.confirm));
  await dialog.waitFor({ state: "hidden" });
  await activate(button(page, t.helpdesk.reassign));
  await page.getByLabel(t.helpdesk.colleague).selectOption(olivia.user.id);
  await look("pass");
  await activate(button(page, t.helpdesk.assign));
  await page.waitForURL(`${URL_BASE}/`);
  await activate(queue);
  await activate(button(dialog, t.helpdesk.close));
  await activate(button(dialog, t.helpdesk.confirm));
  await shows(widget, t.helpdesk.state.closed);
  await activate(button(dialog, t.helpdesk.closed_cases));
  await activate(button(dialog, t.helpdesk.read));
  await shows(dialog, REPLY);
  await lookAndAudit("closed");
  const [download] = await Promise.all([page.waitForEvent("download"), activate(dialog.getByRole("link", { name: "日志.txt" }))]);
  assert.equal(readFileSync(await download.path(), "utf8"), "E42");
});

step("after a reset the next user sees nothing of the case", async () => {
  pageUser = "bob";
  await control("reset");
  // A frame without a session removes the stored data first.
  await widgetPage.locator("iframe").waitFor({ state: "detached" });
  assert.deepEqual(await widgetPage.evaluate(() => [frames.length, window.unread]), [0, 0]);
  await control("open");
  await row(widget, GREETING).waitFor();
  assert.equal(await row(widget, QUESTION).count(), 0);
});

step("outside the service hours, a visitor in the chat is told when staff are back", async () => {
  const inThreeDays = ((new Date().getUTCDay() + 2) % 7) + 1;
  await createDesk(admin, { display_name: "Payroll", hours: [{ days: [inThreeDays], from_minute: 540, to_minute: 600 }] });
  await page.goto(`${URL_BASE}/?dialog=assistants`);
  await activate(page.getByRole("dialog").getByRole("button", { name: "Payroll" }));
  await write(page, t.helpdesk.hand_over);
  const bar = page.getByRole("region", { name: t.helpdesk.case });
  await shows(bar, fill(t.helpdesk.state.waiting, { position: 1 }));
  await shows(bar, t.helpdesk.back.split("{{")[0]);
  await look("hours");
  await activate(button(bar, t.helpdesk.close));
  await shows(bar, t.helpdesk.state.closed);
});
