// The help desk: rules, then the assistant, then a person.
import assert from "node:assert/strict";
import { laterHours, refused, suite, until } from "./company.mjs";
import { FAILURES } from "./scripted-model.mjs";
import { createDesk } from "./setup.mjs";

const { test, company, model, owner, assistant } = await suite();
const staff = [await company.addUser(), await company.addUser()];
const [visitor, stranger] = [await company.addUser("guest"), await company.addUser()];
const knowledge = await owner.createChannel(staff);
await owner.publish(knowledge, "Printer drivers are on the shared drive");

async function openDesk(fields) {
  const desk = await createDesk(owner.api, {
    staffIds: staff.map(({ id }) => id),
    assistant_id: assistant.id,
    knowledge_channel_ids: [knowledge],
    rules: [{ keywords: ["password"], reply: "Call 4400" }],
    ...fields,
  });
  return [await visitor.openCase(desk), desk];
}

const stateOf = async (channel) => (await visitor.get(`/cases/${channel}`)).state;
const untilWaiting = (channel) => until("a waiting case", async () => (await stateOf(channel)) === "waiting");
const untilAnswered = () => until("no open question", async () => (await visitor.list("/answers")).length === 0);

/** The audit records of a desk's cases, oldest first. */
const auditOf = async (desk) =>
  (await owner.list("/audit?limit=200"))
    .filter(({ action, target_id }) => target_id === desk.id && action.startsWith("case."))
    .reverse();

test("a visitor who has chosen no language and writes Chinese gets the offer in Chinese", async () => {
  const [[, desk], guest] = [await openDesk({ assistant_id: null }), await company.addUser("guest", null)];
  const channel = await guest.openCase(desk);
  await guest.ask(channel, "工资单");
  assert.match((await guest.history(channel)).map(({ body }) => body).join(), /需要转人工吗/);
});

test("a case goes from the greeting through rules and the assistant to a person, and starts again", async () => {
  const [channel, desk] = await openDesk({ greeting: "Welcome" });
  assert.equal(await visitor.openCase(desk), channel);
  assert.equal((await visitor.get(`/channels/${channel}`)).channel.desk_id, desk.id);
  await visitor.ask(channel, "My printer password?");
  assert.equal(model.calls.length, 0);
  const answer = await visitor.ask(channel, "Printer drivers?");
  const replies = (await visitor.history(channel)).filter(({ sender_id }) => sender_id === desk.id);
  assert.deepEqual(
    replies.map(({ automatic }) => automatic.kind),
    ["greeting", "keyword", "ai"],
  );
  assert.match((await visitor.sourcesOf(answer))[0].text, /shared drive/);
  assert.equal(await stateOf(channel), "automatic");

  const [agent] = staff;
  const events = await agent.listen();
  await visitor.act(channel, "hand_over");
  await until("the event", () => events.named("case.updated").some(({ channel_id }) => channel_id === channel));
  await until("the notice", async () => (await agent.list("/mentions")).some(({ sender_id }) => sender_id === desk.id));
  assert.equal((await agent.list(`/desks/${desk.id}/cases`))[0].preview, "Printer drivers?");
  const taken = await agent.act(channel, "take");
  assert.deepEqual([taken.state, taken.assignee_id, taken.knowledge_channel_id], ["assigned", agent.id, knowledge]);

  const before = await visitor.history(channel);
  model.script = (call) => call.answer(`Look there ${call.cite("shared drive")}`);
  assert.match((await agent.stream(`/cases/${channel}/suggestion`)).text, /^Look there/);
  assert(model.calls.at(-1).cite("shared drive"));
  for (const other of [visitor, staff[1]]) await assert.rejects(other.stream(`/cases/${channel}/suggestion`));
  assert.deepEqual(await visitor.history(channel), before);

  await agent.publish(knowledge, "Toner is in room 114");
  assert.equal((await agent.act(channel, "close")).state, "closed");
  await refused(agent.history(channel), 404);
  model.script = (call) => call.answer(`There ${call.cite("room 114")}`);
  assert.equal((await visitor.ask(channel, "Toner?")).automatic.citations.length, 1);
  assert.equal(await stateOf(channel), "automatic");
});

test("a request for a person hands over at once, also while the model hangs", async () => {
  model.hold();
  for (const request of ["转人工", "Can I talk to a person?"]) {
    const [channel] = await openDesk();
    await visitor.say(channel, "Printer?");
    await model.next();
    await visitor.say(channel, request);
    await untilWaiting(channel);
  }
});

test("courtesies call nobody, cancel no answer and reopen no case", async () => {
  const [channel, desk] = await openDesk();
  model.hold();
  const [, question] = await visitor.sayAll(channel, ["请问一下", "Thanks, and printer drivers?"]);
  const call = await model.next();
  await visitor.sayAll(channel, ["Thanks!", "好的", "ok", "👍", "你好，在吗？", "Good morning"]);
  assert.equal((await visitor.ask(channel, "谢谢")).body, "You are welcome.");
  call.answer(`There ${call.cite("shared drive")}`);
  assert.equal((await visitor.answerTo(question)).automatic.citations.length, 1);
  await untilAnswered();
  assert.equal(await stateOf(channel), "automatic");
  await visitor.act(channel, "close");
  await visitor.say(channel, "好的，谢谢");
  await untilAnswered();
  assert.deepEqual([await stateOf(channel), model.calls.length], ["closed", 1]);
  assert.deepEqual(await owner.history(desk.staff_channel_id), []);
});

test("an offer ends with a no, another answer or the case, and works without a model", async () => {
  const [channel] = await openDesk({ assistant_id: undefined });
  for (const reply of ["不用转人工", "no thanks", "Printer?", undefined]) {
    assert.equal((await visitor.ask(channel, "Zeppelin?")).body, "No answer was found.");
    await (reply ? visitor.ask(channel, reply) : visitor.act(channel, "close"));
    await visitor.say(channel, "好的");
    await untilAnswered();
    const { state, hand_over_offered } = await visitor.get(`/cases/${channel}`);
    assert.deepEqual([state, hand_over_offered], [reply ? "automatic" : "closed", undefined]);
  }
  await visitor.ask(channel, "Zeppelin?");
  await visitor.say(channel, "好的");
  await untilWaiting(channel);
});

const OFFERS = [
  ["an answer without a citation", "Printer?", (call) => call.answer("No idea.")],
  ["an answer with a false citation", "Printer?", (call) => call.answer("Surely [42].")],
  ["a failure", "Printer?", FAILURES.model_loading],
  ["a question without a passage", "Zeppelin?"],
];
for (const [cause, question, script] of OFFERS) {
  test(`${cause} offers a person, and yes hands over`, async () => {
    const [channel, desk] = await openDesk();
    model.release(script);
    await visitor.ask(channel, question);
    assert.equal((await visitor.history(channel)).at(-1).automatic.code, "hand_over_offer");
    const { state, hand_over_offered } = await visitor.get(`/cases/${channel}`);
    assert.deepEqual([state, hand_over_offered], ["automatic", true]);
    assert.deepEqual(await owner.history(desk.staff_channel_id), []);
    await visitor.say(channel, "Yes, please");
    await untilWaiting(channel);
    assert.equal((await staff[0].get(`/cases/${channel}`)).preview, question);
  });
}

test('the second "did not help" hands over', async () => {
  const [channel] = await openDesk();
  for (const state of ["automatic", "waiting"]) {
    await visitor.ask(channel, "Printer?");
    assert.equal((await visitor.act(channel, "unhelpful")).state, state);
  }
});

test("no automatic reply follows a hand-over, not even one that had begun", async () => {
  const [channel] = await openDesk();
  model.hold();
  await visitor.say(channel, "Printer?");
  const call = (await model.next()).write("Too late");
  await visitor.act(channel, "hand_over");
  call.answer(" [1]");
  model.release();
  await visitor.sayAll(channel, ["password", "Printer?"]);
  await company.drain();
  await staff[0].act(channel, "take");
  for (const user of [visitor, staff[0]]) await user.sayAll(channel, ["password", "Printer?", "转人工"]);
  await company.drain();
  assert.deepEqual(
    (await visitor.history(channel)).filter(({ automatic }) => automatic),
    [],
  );
  assert.deepEqual([model.calls.length, await stateOf(channel)], [1, "assigned"]);
});

test("the queue is in order, and the first to take a case has it", async () => {
  const [first, desk] = await openDesk();
  const second = await stranger.openCase(desk);
  assert.equal((await visitor.act(first, "hand_over")).position, 1);
  assert.equal((await stranger.act(second, "hand_over")).position, 2);
  assert.deepEqual(
    (await staff[0].list(`/desks/${desk.id}/cases`)).map(({ channel_id }) => channel_id),
    [first, second],
  );
  assert.equal((await staff[0].get("/ai")).desks.find(({ id }) => id === desk.id).waiting, 2);
  const results = await Promise.allSettled(staff.map((agent) => agent.act(first, "take")));
  const winner = results.findIndex(({ value }) => value);
  assert.match(String(results[1 - winner].reason), /case_taken/);
  await refused(staff[1 - winner].history(first), 404);
  assert.equal((await stranger.get(`/cases/${second}`)).position, 1);
  assert.equal((await staff[winner].act(first, "hand_over")).position, 1);
});

test("staff reassign, take over and close the cases of others", async () => {
  const [channel, desk] = await openDesk();
  const [ann, bob] = staff;
  await refused(ann.assign(channel, ann), 409, "case_not_queued");
  await refused(ann.act(channel, "close"), 409, "case_not_queued");
  const queued = await visitor.act(channel, "hand_over");
  for (const other of [visitor, stranger, desk]) await refused(ann.assign(channel, other), 422, "invalid_assignee");
  await refused(visitor.assign(channel, ann), 403);
  await refused(stranger.assign(channel, ann), 404);
  assert.deepEqual(
    (await ann.list(`/desks/${desk.id}/staff`)).map(({ id }) => id),
    [owner.id, ann.id, bob.id],
  );

  for (const _repeat of [1, 2]) assert.equal((await ann.assign(channel, bob)).assignee_id, bob.id);
  assert.equal((await bob.list("/mentions"))[0].body, `@${bob.username} A case was assigned to you.`);
  await refused(ann.history(channel), 404);
  await ann.assign(channel, ann);
  await refused(bob.history(channel), 404);
  assert.equal((await ann.act(channel, "hand_over")).since_ms, queued.since_ms);
  assert.equal((await bob.act(channel, "close")).state, "closed");
  await visitor.act(channel, "hand_over");
  await ann.act(channel, "take");
  await bob.act(channel, "close");
  await refused(ann.history(channel), 404);
  assert.deepEqual(
    (await auditOf(desk)).map(({ action, actor_id, before, after }) => [
      action,
      actor_id,
      before.assignee_id,
      after.assignee_id,
    ]),
    [
      ["case.assign", ann.id, null, bob.id],
      ["case.take_over", ann.id, bob.id, ann.id],
      ["case.give_back", ann.id, ann.id, null],
      ["case.close", bob.id, null, null],
      ["case.take", ann.id, null, ann.id],
      ["case.close", bob.id, ann.id, null],
    ],
  );
});

test("only staff read a closed case, with an audit record, and it reaches neither their search nor their prompts", async () => {
  const [channel, desk] = await openDesk();
  const [agent] = staff;
  const path = `/cases/${channel}/messages`;
  const download = (user, { seq, files }) => user.fetch("GET", `${path}/${seq}/files/${files[0].id}`);
  const bodies = async (route) => (await agent.list(route)).map(({ message }) => message.body);
  await refused(agent.get(path), 409, "case_not_closed");
  await visitor.act(channel, "hand_over");
  const sent = await visitor.indexed(await visitor.sendFile(channel, "pay.txt", "4711", "Payslip quokka"));
  const thread = await visitor.openThread(sent);
  await visitor.say(thread, "In a thread");
  await visitor.delete(await visitor.say(channel, "Deleted"));
  await visitor.say(channel, "Last");
  assert.equal((await download(agent, sent)).status, 409);
  await agent.act(channel, "close");

  const { next_cursor } = await agent.get(`${path}?limit=1`);
  assert.deepEqual(await bodies(`${path}?limit=1&cursor=${next_cursor}`), [sent.body]);
  assert.deepEqual(await bodies(`/cases/${thread}/messages`), ["In a thread"]);
  assert.equal(String((await download(agent, sent)).body), "4711");
  assert.deepEqual(
    (await auditOf(desk)).map(({ action, actor_id, after }) => [action, actor_id, after.visitor_id]),
    ["close", "read", "read", "read", "download"].map((action) => [`case.${action}`, agent.id, visitor.id]),
  );
  assert.deepEqual(await agent.list("/search?q=quokka"), []);
  await agent.ask(await agent.openDirect(assistant), "Payslip?");
  assert.doesNotMatch(model.calls.at(-1).prompt, /quokka/);

  const later = await visitor.sendFile(channel, "new.txt", "0815", "A new visit");
  await visitor.answerTo(later);
  assert.deepEqual(await bodies(path), ["Last", sent.body]);
  assert.equal((await download(agent, later)).status, 404);
  await owner.remove(desk.staff_channel_id, agent);
  for (const user of [agent, stranger]) {
    for (const route of [path, `/desks/${desk.id}/closed-cases`, `/desks/${desk.id}/staff`])
      await refused(user.get(route), 404);
    assert.equal((await download(user, sent)).status, 404);
  }
});

test("closed cases are listed in pages, newest first", async () => {
  const [, desk] = await openDesk();
  const closed = [];
  for (const user of [stranger, owner, ...staff]) closed.unshift(await user.act(await user.openCase(desk), "close"));
  const path = `/desks/${desk.id}/closed-cases?limit=2`;
  const first = await owner.get(path);
  const second = await owner.get(`${path}&cursor=${first.next_cursor}`);
  const items = [...first.items, ...second.items];
  assert.deepEqual(
    items.map(({ closed_ms }) => closed_ms),
    closed.map(({ since_ms }) => since_ms),
  );
  assert.equal(second.next_cursor, null);
  await refused(owner.get(`${path}&cursor=x`), 400, "invalid_query");
  assert.deepEqual(
    (await auditOf(desk)).map(({ action }) => action),
    ["case.list", "case.list"],
  );
});

test("cases and the queue are hidden from others", async () => {
  const [channel, desk] = await openDesk();
  await visitor.act(channel, "hand_over");
  await refused(stranger.get(`/cases/${channel}`), 404, "case_not_found");
  for (const action of ["take", "close", "hand_over", "unhelpful"]) await refused(stranger.act(channel, action), 404);
  for (const user of [stranger, visitor]) await assert.rejects(user.list(`/desks/${desk.id}/cases`));
  await assert.rejects(visitor.act(channel, "take"));
  for (const fields of [{ guests: false }, { user_ids: [stranger.id] }, { enabled: false }]) {
    await refused(openDesk(fields), 404, "desk_not_found");
  }
  await assert.rejects(createDesk(owner.api, { staff_channel_id: await owner.createChannel([], { kind: "public" }) }));
});

test("outside the hours the visitor learns when somebody is back", async () => {
  const { hours, startMs } = laterHours();
  const [channel] = await openDesk({ hours });
  assert.equal((await visitor.act(channel, "hand_over")).back_ms, startMs);
});

test("without a model the three best passages are shown", async () => {
  await company.configure({ enabled: false });
  await Promise.all([1, 2, 3, 4].map((floor) => owner.publish(knowledge, `Scanner on floor ${floor}`)));
  for (const assistant_id of [undefined, assistant.id]) {
    const [channel] = await openDesk({ assistant_id });
    const answer = await visitor.ask(channel, "Scanner?");
    assert.equal(answer.automatic.kind, "passages");
    assert.deepEqual(
      (await visitor.sourcesOf(answer)).map(({ text }) => text.split(" ")[0]),
      Array(3).fill("Scanner"),
    );
  }
  assert.equal(model.calls.length, 0);
});

test("closing a case removes whoever was called in", async () => {
  const [channel] = await openDesk();
  await visitor.act(channel, "hand_over");
  await staff[0].act(channel, "take");
  await staff[0].add(channel, stranger);
  await stranger.history(channel);
  await visitor.act(channel, "close");
  await refused(stranger.history(channel), 404);
});

test("an assignee who is removed from the staff leaves the case", async () => {
  const [channel, desk] = await openDesk();
  await visitor.act(channel, "hand_over");
  await staff[0].act(channel, "take");
  await owner.remove(desk.staff_channel_id, staff[0]);
  await refused(staff[0].history(channel), 404);
  assert.equal(await stateOf(channel), "waiting");
});

test("a greeting calls nobody, and staff see why a person is wanted while the visitor is there", async () => {
  const [channel, desk] = await openDesk();
  assert.equal((await visitor.ask(channel, "你好！")).automatic.kind, "greeting");
  assert.equal(await stateOf(channel), "automatic");
  const { body } = await visitor.say(channel, "Fire in room 9, talk to a person");
  await untilWaiting(channel);
  const previews = async () => (await staff[0].list(`/desks/${desk.id}/cases`)).map(({ preview }) => preview);
  assert.deepEqual(await previews(), [body]);
  await visitor.remove(channel, visitor);
  assert.deepEqual(await previews(), []);
});
