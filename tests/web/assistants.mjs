// Automatic replies, assistants, summaries and translation in the chat. `assistants-setup.mjs` lists the variables, and:
//
// HOLDFAST_RESTART_FILE  creating it restarts the server
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { FAILURES } from "../assistants/scripted-model.mjs";
import { connectModel, createAssistant } from "../assistants/setup.mjs";
import { activate, admin, button, chooseAction, citation, hasDraft, inLanguage, isPhone, lei } from "./assistants-setup.mjs";
import { isIndexed, look, lookAndAudit, model, olivia, page, post, shows, step, t, until } from "./assistants-setup.mjs";
import { fill, openTools } from "./browser.mjs";
import { composer, row, write } from "./intranet.mjs";
import { URL_BASE, ask, call } from "./people.mjs";

const LINK = "https://wiki.example.lan/release";
const FACT = inLanguage("The release is on Friday at 16:00", "新版本定于周五 16:00 发布");
const QUESTION = inLanguage("When is the release?", "新版本什么时候发布？");
const [START, REST] = inLanguage(["It is planned", " for Friday"], ["按照计划，", "时间是本周五"]);

const { channel } = await ask(lei.token, "POST", "/channels", { kind: "private", name: "plan", member_ids: [olivia.user.id] });
await post(channel.id, `${FACT} ${LINK}`);

const dialog = (name) => page.getByRole("dialog", { name, exact: true });
const card = (name) => page.getByRole("region", { name, exact: true });
const pending = page.locator(".as-pending");
const marked = page.locator("article[data-marked]");
const isClosed = (request) => until("the model's request to be closed", () => request.isClosed);

async function askAssistant(text) {
  await write(page, text);
  return model.next();
}

step("nothing of AI is shown or loaded before it is set up, and an away reply needs no model", async () => {
  const urls = [];
  page.on("request", (request) => urls.push(request.url()));
  await Promise.all([page.waitForResponse("**/api/v1/ai"), page.goto(`${URL_BASE}/?dialog=status`)]);
  await page.getByLabel(t.status.away).fill("Back on Monday");
  await look("away");
  await activate(button(page, t.common.save));
  await dialog(t.nav.status).waitFor({ state: "hidden" });
  assert.equal(await button(page, t.nav.assistants).count(), 0);
  assert.deepEqual(urls.filter((url) => url.includes("helpdesk")), []);

  const direct = (await admin("POST", "/channels/direct", { user_id: lei.user.id })).channel;
  await post(direct.id, "Are you there?");
  await activate(page.locator(`.ch-rows [data-row="${direct.id}"]`));
  await shows(row(page, "Back on Monday"), t.automatic.reply);
});

step("a manager sets a keyword reply", async () => {
  await page.goto(`${URL_BASE}/c/${channel.id}?panel=details`);
  await button(page, t.assistant.keywords.edit).click();
  const form = dialog(t.assistant.keywords.title);
  await activate(button(form, t.rules_editor.add));
  await page.keyboard.type("vpn，无线");
  await form.getByLabel(t.rules_editor.reply).fill("Ask at the front desk");
  await activate(button(form, t.hours_editor.add));
  await lookAndAudit("rules");
  await activate(button(form, fill(t.hours_editor.remove, { number: 1 })));
  await activate(button(form, t.common.save));
  await shows(page, fill(t.assistant.keywords.count_one, { count: 1 }));
  assert.equal(await page.getByLabel(t.assistant.allow).count(), 0);
  await post(channel.id, "无线密码是多少？");
  await shows(row(page, "Ask at the front desk"), t.automatic.reply);
});

step("an answer streams, survives a reload, links only what a source has, and its citation opens the message", async () => {
  await connectModel(admin, model);
  const { id } = await createAssistant(admin, { username: "ada" });
  await call(lei.token, "PUT", `/channels/${channel.id}/members/${id}`, {});
  await isIndexed(inLanguage("Friday", "周五"));
  model.hold();
  await page.goto(URL_BASE);
  await activate(button(page, t.nav.assistants));
  await shows(page, t.assistant.how);
  await look("directory");
  await activate(dialog(t.nav.assistants).getByRole("button", { name: "@ada" }));
  await shows(page, t.automatic.start_hint);
  const request = await askAssistant(QUESTION);
  request.write({ reasoning_content: "Let me see." });
  await shows(pending, t.assistant.state.thinking);
  request.write(START);
  await shows(pending, START);
  await page.reload();
  await shows(pending, START);
  request.write(REST, ` ${LINK} https://made-up.example.lan/x `);
  await shows(pending, `${START}${REST} ${LINK}`);
  assert.equal(await pending.getByRole("link").count(), 0);
  await look("streaming");
  request.answer(request.cite(FACT), " [77]");

  const answer = row(page, START);
  await answer.getByText(t.automatic.ai, { exact: true }).waitFor();
  await pending.waitFor({ state: "hidden" });
  assert.deepEqual(await answer.getByRole("link").allInnerTexts(), [LINK]);
  assert.equal(await answer.locator("[data-citation]").count(), 1);
  await activate(button(answer, fill(t.assistant.sources_one, { count: 1 })));
  await shows(answer, FACT);
  await lookAndAudit("answer");
  await activate(citation(answer, request.cite(FACT)));
  await shows(marked, FACT);
});

step("a mention is answered in its thread, and can be asked again privately", async () => {
  const request = await askAssistant(`@ada ${QUESTION}`);
  const hint = button(page, fill(t.assistant.in_thread, { name: "Ada" }));
  await hint.waitFor();
  await look("hint");
  await activate(hint);
  request.write(START);
  await shows(pending, START);
  request.answer(REST, request.cite(FACT));
  await row(page, START).waitFor();
  await write(page, "Thanks a lot", ".th-page");
  await activate(button(page, t.assistant.summarise_thread));
  const summary = await model.next();
  summary.answer("Lei is grateful ", summary.cite("Thanks a lot"));
  await activate(citation(card(t.assistant.summary), summary.cite("Thanks a lot")));
  await shows(marked, "Thanks a lot");
  await shows(card(t.assistant.summary), "Lei is grateful");
  await composer(page, ".th-page").fill("One more thing");
  await look("thread");
  await activate(button(page, t.assistant.ask_privately));
  await hasDraft(QUESTION);
  await shows(page, t.automatic.start_hint);
});

step("stopped, cut and failed answers say so", async () => {
  const request = (await askAssistant("Tell a story")).write("Once upon a time");
  await shows(pending, "Once upon a time");
  await activate(button(pending, t.assistant.stop));
  await isClosed(request);
  await shows(row(page, "Once upon a time"), t.assistant.end.stopped);
  (await askAssistant("Count on")).write("One, two").finish("length");
  await shows(row(page, "One, two"), t.assistant.end.cut);
  FAILURES.model_error(await askAssistant("And now?"));
  await shows(page.locator("[data-failed]"), t.assistant.end.failed);
  await look("ends");
});

step("after a restart a new attempt replaces the text", async () => {
  (await askAssistant("Once more")).write("First attempt");
  await shows(pending, "First attempt");
  writeFileSync(process.env.HOLDFAST_RESTART_FILE, "");
  const request = (await model.next()).write("Second attempt");
  await pending.getByText("Second attempt", { exact: true }).waitFor();
  request.finish();
  await row(page, "Second attempt").waitFor();
  await pending.waitFor({ state: "hidden" });
});

step("a long input shows its progress and what was left out, and code stays unchanged and inert", async () => {
  const body = "The committee went through all open points. ".repeat(280);
  const { seq } = await ask(lei.token, "POST", `/channels/${channel.id}/messages`, { client_id: randomUUID(), body });
  (await askAssistant(`${URL_BASE}/c/${channel.id}?m=${seq} ${URL_BASE}/c/1?m=1 ?`)).answer("Points [1]");
  const last = await model.next();
  await shows(pending, RegExp(fill(t.assistant.reading, { percent: "[1-9]\\d" })));
  await look("reading");
  last.answer("NONE");
  (await model.next()).answer("Sorted: [3, 17, 42] 【1】\n~~~\ncurl https://made-up.example.lan/x\n~~~");
  const answer = row(page, "Sorted: [3, 17, 42]");
  await shows(answer.locator("pre"), "curl https://made-up.example.lan/x");
  await shows(answer, inLanguage("A linked message or channel was not read", "有链接的消息或频道未读取"));
  assert.deepEqual([await answer.getByRole("link").count(), await answer.locator("[data-citation]").count()], [0, 1]);
  await look("omission");
});

step("catch up covers what was unread, and links its points", async () => {
  const news = inLanguage(["Tests are green", "The manual is late", "Lunch is at one"], ["测试已通过", "手册要延期", "一点吃午饭"]);
  for (const text of news) await post(channel.id, text);
  await page.goto(`${URL_BASE}/c/${channel.id}`);
  await activate(button(page, t.assistant.catch_up));
  const summary = card(t.assistant.summary);
  const stopped = await model.next();
  await activate(button(summary, t.assistant.stop));
  await isClosed(stopped);
  await activate(button(summary, t.common.retry));
  const request = await model.next();
  assert.deepEqual(request.sources.map(({ text }) => text), news);
  request.answer(...news.map((text) => `- ${text} ${request.cite(text)}\n`));
  await shows(summary, fill(t.assistant.covered_other, { count: 3 }));
  await activate(citation(summary, request.cite(news[1])));
  await shows(marked, news[1]);
  await lookAndAudit("summary");
  await activate(button(summary, t.common.close));
});

step("a translation appears under its message, and that of a draft can be undone", async () => {
  const [original, translated] = inLanguage(["明天见", "See you tomorrow"], ["See you tomorrow", "明天见"]);
  await post(channel.id, original);
  await chooseAction(original, t.assistant.translate);
  FAILURES.model_key(await model.next());
  await shows(row(page, original), t.assistant.errors.model_key);
  await activate(button(page, t.common.retry));
  (await model.next()).answer(translated);
  await shows(row(page, original), translated);

  await composer(page).fill(translated);
  await openTools(page);
  await activate(button(page, t.assistant.translate_draft));
  (await model.next()).answer(original);
  await hasDraft(original);
  await look("translation");
  await activate(button(page, t.assistant.undo));
  await hasDraft(translated);

  await openTools(page);
  await activate(button(page, t.assistant.translate_draft));
  await composer(page).fill("Typed in the meantime");
  (await model.next()).answer(original);
  await button(page, t.assistant.replace_draft).waitFor();
  await hasDraft("Typed in the meantime");
});

step("a channel that is closed to AI offers none", async () => {
  await activate(button(page, t.chat.details));
  await page.getByLabel(t.assistant.allow).click();
  await look("details");
  if (isPhone) await page.goBack();
  await button(page, t.assistant.translate_draft).waitFor({ state: "hidden" });
  assert.equal((await ask(lei.token, "GET", `/channels/${channel.id}/ai`)).allowed, false);
});
