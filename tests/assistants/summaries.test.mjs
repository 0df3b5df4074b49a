// Summaries and translation: streamed to the caller, and not stored.
import assert from "node:assert/strict";
import { refused, suite, times, until } from "./company.mjs";
import { FAILURES } from "./scripted-model.mjs";
import { placeOf } from "./user.mjs";

const { test, company, model, owner } = await suite();
const user = await company.addUser("member", "zh-CN");
const sourceTexts = () => model.calls.flatMap(({ sources }) => sources.map(({ text }) => text));
const instructions = () => model.calls.at(-1).prompt;

test("a summary covers what is unread, links its points, and changes nothing", async () => {
  const channel = await owner.createChannel([user]);
  const read = await user.say(channel, "Old news");
  const [first, deleted, last] = await owner.sayAll(channel, ["Drill on Tuesday", "Mistake", "Demo on Thursday"]);
  await owner.delete(deleted);
  const before = await user.get(`/channels/${channel}`);
  assert.equal(before.member.read_seq, read.seq);
  model.script = (call) => call.answer(`- Demo ${call.cite("Demo")}\n- Invented [9]`);
  const { end, covered, citations } = await user.summarise(channel);
  assert.deepEqual(sourceTexts(), [first.body, last.body]);
  assert.deepEqual([end, covered.first_seq, covered.last_seq, covered.count], ["done", first.seq, last.seq, 2]);
  assert.deepEqual(
    citations.map(({ at }) => at),
    [`${channel}-${last.seq}`],
  );
  assert.match(instructions(), /Chinese|中文/);
  await user.summarise(channel, { language: "en" });
  assert.match(instructions(), /English/);
  assert.deepEqual(await user.get(`/channels/${channel}`), before);
  await refused(user.summarise(channel, { after_seq: last.seq }), 409, "nothing_to_summarise");
});

test("a thread's summary has its root and replies", async () => {
  const [root] = await owner.sayAll(await owner.createChannel([user]), ["Root", "Unrelated"]);
  const thread = await owner.openThread(root);
  await owner.say(thread, "Reply");
  await user.summarise(thread);
  assert.deepEqual(sourceTexts(), ["Root", "Reply"]);
});

test("a summary has new replies to older messages, and what a message quotes", async () => {
  const channel = await owner.createChannel([user]);
  const [active, quiet] = await owner.sayAll(channel, ["Budget?", "Lunch?"]);
  const thread = await owner.openThread(active);
  await owner.say(thread, "Pending");
  const old = await owner.say(await owner.openThread(quiet), "Noodles");
  await until("a later time", () => Date.now() > old.created_ms);
  const read = await user.say(channel, "Ship on\nFriday?");
  await owner.say(thread, "Approved");
  await owner.say(thread, "Paid", { also_to_channel: true });
  await owner.say(channel, "Agreed", { quote_seq: read.seq });
  await user.summarise(channel);
  assert.deepEqual(sourceTexts(), ["Budget?", "Approved", "Paid", "> Ship on Friday?\nAgreed"]);
  assert.match(model.calls.at(-1).sources[1].heading, /reply to source 1$/);
  await user.delete(read);
  await user.summarise(channel);
  assert.equal(sourceTexts().at(-1), "> (a deleted or automatic message)\nAgreed");
});

test("the latest 500 messages are summarised in pieces that fit, with citations from each", async () => {
  const channel = await owner.createChannel([user]);
  const bodies = times(520, (index) => `Report ${index} is ready`);
  await owner.sayAll(channel, bodies);
  model.script = (call) =>
    call.answer(call.sources.length > 0 ? `- ${call.sources[0].text} [${call.sources[0].number}]` : call.question);
  const { text, covered, citations } = await user.summarise(channel);
  assert.deepEqual([covered.count, covered.omitted], [500, 20]);
  assert.deepEqual(sourceTexts(), bodies.slice(20));
  for (const { promptTokens, body } of model.calls) assert(promptTokens + (body.max_tokens ?? 0) <= 4096);
  assert(citations.length > 1);
  for (const citation of citations) assert(text.includes(`${citation.text} [${citation.number}]`), text);
});

test("a translation keeps code, links and mentions away from the model, and puts them back", async () => {
  const channel_id = await owner.createChannel([user]);
  const text = `Please @${user.username} run \`make deploy\` from https://wiki.example/a_b\n\`\`\`\nrm cache\n\`\`\`\nwith {{1}} set`;
  const { seq } = await owner.say(channel_id, text);
  model.script = (call) => call.answer(...call.question.replace("Please", "请"));
  for (const request of [{ seq }, { text }]) {
    assert.equal(
      (await owner.stream("/ai/translation", { channel_id, ...request })).text,
      text.replace("Please", "请"),
    );
    assert.doesNotMatch(model.calls.at(-1).prompt, RegExp(`${user.username}|deploy|wiki|rm cache`));
    assert.match(instructions(), /Chinese|中文/);
  }
  await user.stream("/ai/translation", { channel_id, text: "明天开会" });
  assert.match(instructions(), /English/);
  assert.equal((await user.history(channel_id)).length, 1);
});

test("long texts are summarised and translated whole, and unchanged", async () => {
  const channel_id = await owner.createChannel([user]);
  const lines = times(250, (index) => `[ERROR_CODE]: <user_name> said <s>${index}</s> |> done.`);
  await owner.sendFile(channel_id, "agenda.txt", "Agenda", lines.join("\n").replace(/<\/?s>/g, ""));
  assert.deepEqual((await user.summarise(channel_id)).omissions, ["部分消息所带的文件未读取。"]);
  assert.equal(
    new Set(
      sourceTexts()
        .join("\n")
        .match(/^\[ERROR_CODE\]: <user_name> said \d+ \|> done/gm),
    ).size,
    250,
  );
  model.script = (call) => call.answer(call.question);
  const text = `${lines.join("\n\n")}\n\n~~~\ncurl http://b.example\n~~~`;
  assert.equal((await user.stream("/ai/translation", { channel_id, text })).text, text);
});

const REQUESTS = { "/ai/summary": ({ channel_id }) => ({ channel_id, after_seq: 0 }), "/ai/translation": placeOf };
for (const [path, requestFor] of Object.entries(REQUESTS)) {
  test(`${path} checks rights, reports a failure, and stops with its request`, async () => {
    const channel = await owner.createChannel();
    const request = requestFor(await owner.say(channel, "Hello"));
    await refused(user.stream(path, request), 404, "channel_not_found");
    await owner.add(channel, user);
    await owner.allowAi(channel, false);
    await refused(user.stream(path, request), 403, "ai_not_allowed");
    assert.equal(model.calls.length, 0);
    await owner.allowAi(channel, true);

    model.script = FAILURES.model_broken;
    const { end, code, detail } = await user.stream(path, request);
    assert.deepEqual([end, code], ["failed", "model_broken"]);
    assert.match(detail, /\p{Script=Han}/u);

    model.hold();
    const controller = new AbortController();
    const aborted = assert.rejects(user.stream(path, request, controller.signal));
    const call = await model.next();
    controller.abort();
    await aborted;
    await until("a closed connection", () => call.isClosed);
  });
}
