// Asking an assistant: streaming, stopping, sources and who may ask.
import assert from "node:assert/strict";
import { outcomeOf, refused, suite, times, until } from "./company.mjs";
import { CHAT_MODEL } from "./scripted-model.mjs";
import { createAssistant, ifMatch } from "./setup.mjs";
import { pathOf, placeOf } from "./user.mjs";

const { test, company, installation, model, owner, assistant } = await suite();

test("an answer is marked as AI, and a follow-up has the earlier turns", async () => {
  const poet = await createAssistant(owner.api, { instructions: "Answer in rhyme.", model: "large" });
  const [user, direct] = await company.addAsker({ assistant: poet });
  const answer = await user.ask(direct, "First question");
  assert.deepEqual([answer.sender_id, answer.channel_id, answer.body], [poet.id, direct, "Scripted answer."]);
  assert.deepEqual([answer.automatic.kind, answer.automatic.model, outcomeOf(answer)], ["ai", "large", "done"]);
  await user.ask(direct, "Why?");
  const { body } = model.calls.at(-1);
  assert.deepEqual(
    body.messages.map(({ role }) => role),
    ["system", "user", "assistant", "user"],
  );
  assert.match(model.calls.at(-1).prompt, /Answer in rhyme.*First question.*Scripted answer.*Why\?/s);
  assert.deepEqual([body.model, body.stream, body.tools], ["large", true, undefined]);
});

test("a mention is answered in its thread; the asker gets parts, and others see typing", async () => {
  const user = await company.addUser();
  const channel = await owner.createChannel([user, assistant]);
  const [own, others] = [await user.listen(), await owner.listen()];
  model.hold();
  const question = await user.say(channel, "@ada hello");
  const call = (await model.next()).write({ reasoning_content: "Hmm" });
  await until("thinking", () => own.parts(question).some(({ state }) => state === "thinking"));
  call.write("你好😀");
  await own.untilShown(question, "你好😀");
  call.write(" world");
  await own.untilShown(question, "你好😀 world");
  assert.deepEqual(
    (await user.list("/answers")).map(({ text }) => text),
    ["你好😀 world"],
  );
  assert.deepEqual(await owner.list("/answers"), []);
  await refused(owner.get(`/answers/${question.id}`), 404, "question_not_found");
  await refused(owner.stopAnswer(question), 404, "question_not_found");
  await until("typing", () => others.named("typing").some(({ user_id }) => user_id === assistant.id));
  call.finish();
  const answer = await user.answerTo(question);
  assert.deepEqual([answer.root, answer.automatic.model], [placeOf(question), CHAT_MODEL]);
  await until("its event", () => others.named("message.created").some(({ message }) => message.id === answer.id));
  assert.deepEqual(others.named("answer.part"), []);
  assert(own.parts(question).every(({ pos }) => pos === undefined));
  await refused(user.get(`/answers/${question.id}`), 404, "question_not_found");
});

test("an answer of 2,000 tokens is one log record", async () => {
  const [user, direct] = await company.addAsker();
  const tokens = times(2_000, (index) => ` t${index}`);
  const applied = async () => Number((await owner.get("/admin/status")).applied_index);
  model.hold();
  const before = await applied();
  const question = await user.say(direct, "Count");
  const call = (await model.next()).write("Numbers:");
  for (let end = 500; end <= 2_000; end += 500) {
    call.write(...tokens.slice(end - 500, end));
    await user.untilWritten(question, `Numbers:${tokens.slice(0, end).join("")}`);
  }
  call.finish();
  const answer = await user.answerTo(question);
  assert.deepEqual([answer.body, answer.version], [`Numbers:${tokens.join("")}`, 1]);
  assert.equal((await applied()) - before, 2, "the question and the answer");
});

test("stopping closes the connection and keeps the text; a waiting question never reaches the model", async () => {
  await company.configure({ concurrency: 1 });
  const [user, direct] = await company.addAsker();
  model.hold();
  const running = await user.say(direct, "One");
  const call = (await model.next()).write("So far");
  const waiting = await user.say(direct, "Two");
  await user.untilWritten(running, "So far");
  for (const question of [waiting, running]) {
    await user.stopAnswer(question);
    assert.equal(outcomeOf(await user.answerTo(question)), "stopped");
  }
  await until("a closed connection", () => call.isClosed);
  assert.equal((await user.answerTo(running)).body, "So far");
  await company.drain();
  assert.equal(model.calls.length, 1);
});

test("deleting a question cancels it", async () => {
  const [user, direct] = await company.addAsker();
  model.hold();
  const question = await user.say(direct, "Never mind");
  const call = await model.next();
  await user.delete(question);
  await until("a closed connection", () => call.isClosed);
  await company.drain();
  assert.deepEqual(await user.answersTo(question), []);
});

test("a resend, an edit, a bot, a webhook and a mention of a non-member ask nothing", async () => {
  const channel = await owner.createChannel([assistant]);
  const question = await owner.say(channel, "@ada once");
  await owner.answerTo(question);
  await owner.say(channel, question.body, { client_id: question.client_id });
  await owner.edit(question, "@ada twice");
  await owner.say(channel, "No mention, and `@ada` in code");
  await (await company.addBot([channel])).say(channel, "@ada from a bot");
  const { url } = await owner.api("POST", `/channels/${channel}/webhooks`, { name: "CI" });
  const hook = await owner.fetch("POST", `/hooks/${url.split("/").at(-1)}`, '{"text":"@ada from a webhook"}');
  assert(hook.status < 300);
  await owner.say(await owner.createChannel(), "@ada is not here");
  await company.drain();
  assert.equal(model.calls.length, 1);
});

test("citations name messages, replies and files, under the reader's current rights", async () => {
  const [user, direct] = await company.addAsker();
  const channel = await owner.createChannel([user]);
  const root = await owner.say(channel, "Gearbox bolts take 9 Nm");
  const reply = await owner.say(await owner.openThread(root), "Gearbox oil is changed yearly");
  const filler = "Nothing of interest is in this sentence. ".repeat(200);
  const file = await owner.sendFile(channel, "manual.txt", `${filler}The gearbox weighs 40 kg. ${filler}`);
  await owner.indexed(file, "weighs");
  model.script = (call) =>
    call.answer(`See ${["9 Nm", "yearly", "40 kg"].map((text) => call.cite(text)).join(" and ")}`);
  const answer = await user.ask(direct, "What do we know about our gearbox?");
  const places = async () => (await user.sourcesOf(answer)).map(({ at, file }) => `${at} ${file ?? ""}`.trim()).sort();
  const expected = [`${channel}-${root.seq}`, `${channel}-${root.seq}-${reply.seq}`];
  assert.deepEqual(await places(), [...expected, `${channel}-${file.seq} manual.txt`]);
  await refused(owner.sourcesOf(answer), 404);
  const forwarded = await user.say(channel, undefined, { forward: placeOf(answer) });
  assert.deepEqual([forwarded.automatic.kind, forwarded.automatic.citations], ["ai", []]);
  await owner.delete(file);
  assert.deepEqual(await places(), expected);
  await owner.remove(channel, user);
  assert.deepEqual(await places(), []);
  assert.equal((await user.get(pathOf(answer))).body, answer.body);
});

const LOSSES = {
  "is deleted": (source) => owner.delete(source),
  "is closed to AI": (source) => owner.allowAi(source.channel_id, false),
  "becomes unreadable": (source, user) => owner.remove(source.channel_id, user),
};
for (const [loss, lose] of Object.entries(LOSSES)) {
  test(`an answer fails if an uncited source ${loss} meanwhile`, async () => {
    const [user, direct] = await company.addAsker();
    const source = await owner.publish(await owner.createChannel([user]), "Safe code 7391");
    model.hold();
    const question = await user.say(direct, "What is the safe code?");
    const call = await model.next();
    assert(call.cite("7391"));
    await lose(source, user);
    call.answer("It is 7391.");
    const answer = await user.answerTo(question);
    assert.equal(outcomeOf(answer), "source_unavailable");
    assert.doesNotMatch(answer.body, /7391/);
  });

  test(`a waiting question or summary does not use a source that ${loss} meanwhile`, async () => {
    await company.configure({ concurrency: 1 });
    const [user, direct] = await company.addAsker();
    const source = await owner.publish(await owner.createChannel([user]), "Safe code 7391");
    model.hold();
    await owner.say(await owner.createChannel([assistant]), "@ada hello");
    const first = await model.next();
    const waiting = [user.ask(direct, "What is the safe code?"), user.summarise(source.channel_id)];
    await until("both to wait", async () => (await company.status()).waiting === 2);
    await lose(source, user);
    model.release();
    first.answer("Hello");
    await Promise.all(waiting);
    for (const { prompt } of model.calls) assert.doesNotMatch(prompt, /code 7391/);
  });
}

test("knowledge is published only while the admin who named it manages the channel", async () => {
  const admin = await company.addUser("admin");
  const channel = await admin.createChannel();
  await admin.publish(channel, "Canteen dinner ends at 20:30");
  const fields = { display_name: "Cook", knowledge_channel_ids: [channel], guests: true };
  await assert.rejects(createAssistant(owner.api, fields));
  const cook = await createAssistant(admin.api, fields);
  assert.deepEqual((await admin.get(`/channels/${channel}/ai`)).published_to, ["Cook"]);
  const [guest, direct] = await company.addAsker({ role: "guest", assistant: cook });
  const [source] = await guest.sourcesOf(await guest.ask(direct, "Canteen hours?"));
  assert.deepEqual([source.text, source.at ?? null], ["Canteen dinner ends at 20:30", null]);
  await company.updateUser(admin, { role: "member" });
  await guest.ask(direct, "Canteen hours?");
  assert.doesNotMatch(model.calls.at(-1).prompt, /dinner/);
  const [knowledge] = (await owner.list("/admin/assistants")).find(({ id }) => id === cook.id).knowledge;
  assert.deepEqual([knowledge.active, knowledge.name ?? null], [false, null]);
});

test("only permitted users reach an assistant, and only managers add it or close a channel", async () => {
  const [chosen, other, guest] = [await company.addUser(), await company.addUser(), await company.addUser("guest")];
  const [limited, internal] = [
    await createAssistant(owner.api, { user_ids: [chosen.id, owner.id] }),
    await createAssistant(owner.api),
  ];
  const offers = async (user, bot) => (await user.get("/ai")).assistants.some(({ id }) => id === bot.id);
  const channel = await owner.createChannel([chosen, other, guest, limited, internal]);
  await refused(other.add(channel, assistant), 403);
  await refused(other.allowAi(channel, false), 403);
  assert(await offers(chosen, limited));
  const disabled = await createAssistant(owner.api);
  await owner.add(channel, disabled);
  await owner.api(
    "PUT",
    `/admin/assistants/${disabled.id}`,
    { display_name: "Ada", enabled: false },
    ifMatch(disabled),
  );
  for (const [user, bot] of [
    [other, limited],
    [guest, internal],
    [chosen, disabled],
  ]) {
    assert(!(await offers(user, bot)));
    await assert.rejects(user.openDirect(bot));
    await user.say(channel, `@${bot.username} hello`);
  }
  await company.drain();
  await owner.allowAi(channel, false);
  assert.equal(outcomeOf(await chosen.ask(channel, `@${limited.username} hello`)), "ai_not_allowed");
  assert.equal(model.calls.length, 0);
});

test("an assistant gets no password, token or other role", async () => {
  const password = "harbour lantern violet 42";
  await assert.rejects(owner.api("POST", `/users/${assistant.id}/password`, { password }));
  await assert.rejects(owner.api("POST", `/bots/${assistant.id}/token`));
  await assert.rejects(company.updateUser(assistant, { role: "member" }), /automatic_account/);
  await refused(installation.api(null, "POST", "/login", { username: "ada", password }), 401);
});

test("a question is answered once after kill -9", async () => {
  const [user, direct] = await company.addAsker();
  const [node] = installation.nodes;
  model.hold();
  const question = await user.say(direct, "Still there?");
  (await model.next()).write("Lost");
  await user.untilWritten(question, "Lost");
  await node.stop();
  model.release();
  await node.serve();
  await user.answerTo(question);
  await company.drain();
  assert.equal((await user.answerTo(question)).body, "Scripted answer.");
});

test("reasoning in the tags of other models is dropped", async () => {
  const [user, direct] = await company.addAsker();
  for (const reasoning of [
    "[THINK]Hm[/THINK]",
    "◁think▷Hm◁/think▷",
    "<seed:think>Hm</seed:think>",
    "<|channel|>analysis<|message|>Hm<|end|><|start|>assistant<|channel|>final<|message|>",
  ]) {
    model.script = (call) => call.answer(...reasoning, "[T] is not [THINK]");
    assert.equal((await user.ask(direct, "Why?")).body, "[T] is not [THINK]");
  }
});
