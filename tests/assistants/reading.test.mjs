// The model reads all that a question refers to, or both it and the user are told.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { avoidMidnight, outcomeOf, suite, times, until } from "./company.mjs";
import { makePdf } from "./pdf.mjs";
import { FAILURES } from "./scripted-model.mjs";

const { test, company, model, owner, assistant } = await suite();
const CLAUSE = "The supplier delivers within thirty days of each order, and bears all risks until then.";
const facts = (count) => times(count, (index) => `fact${index}x`);
const factsIn = (text) => [...new Set(text.match(/fact\d+x/g))];
const repeatFacts = (call) => call.answer(`${factsIn(call.prompt).join(" ")} [1]`);
const lastPrompt = () => model.calls.at(-1).prompt;
const longText = (count) =>
  facts(count)
    .map((fact) => `${fact} ${CLAUSE.repeat(10)}`)
    .join("\n");

test("every page of a 100-page PDF is read, with progress, as one use, and others get their turn", async () => {
  await avoidMidnight();
  await company.configure({ concurrency: 1, chat: { context_tokens: 8192 } });
  const [[user, direct], [other, otherDirect]] = [await company.addAsker(), await company.addAsker()];
  const pages = facts(100).map((fact, page) => times(45, (line) => (line === page % 45 ? `See ${fact}.` : CLAUSE)));
  model.hold();
  const question = await user.sendFile(direct, "contract.pdf", makePdf(pages), "Summarise this file.");
  const first = await model.next();
  await other.say(otherDirect, "Quick question");
  await until("it to wait", async () => (await company.status()).waiting === 1);
  repeatFacts(first);
  const second = await model.next();
  assert.equal(second.question, "Quick question");
  second.answer("Quick answer");
  await until("progress", async () => (await user.get(`/answers/${question.id}`)).read_percent > 0);
  assert.equal((await user.get(`/answers/${question.id}`)).text, "");
  model.release(repeatFacts);
  const answer = await user.answerTo(question);
  assert.equal(answer.body, `${facts(100).join(" ")} [1]`);
  assert.equal((await user.sourcesOf(answer))[0].file, "contract.pdf");
  for (const { prompt, body } of model.calls) assert(prompt.length / 4 + body.max_tokens <= 8192);
  assert.equal((await user.get("/ai")).remaining_today, 199);
});

test("files that fit are sent whole with their layout, and again for a retry", async () => {
  const [user, direct] = await company.addAsker();
  const texts = times(5, (index) => `[offer]\n\n    price:\t${index}`);
  const files = [];
  for (const [index, text] of texts.entries()) files.push(await user.upload(`offer${index}.txt`, text));
  model.script = FAILURES.model_error;
  await user.ask(direct, "Which is cheapest?", { files });
  await user.ask(direct, "Try again");
  await user.ask(direct, "Once more");
  for (const { prompt, sources } of model.calls) {
    assert.deepEqual(
      sources.map(({ text }) => text),
      texts,
    );
    assert.match(prompt, /Which is cheapest/);
  }
});

test("a thread, a linked message and a named channel are read whole, within the scope", async () => {
  await company.configure({ chat: { context_tokens: 8192 } });
  const [user, direct] = await company.addAsker();
  const channel = await owner.createChannel([user, assistant], { name: "Apollo 项目" });
  const root = await owner.say(channel, "Root");
  const thread = await owner.openThread(root);
  const replies = await owner.sayAll(thread, facts(40));
  await user.ask(thread, "@ada summarise this thread");
  assert.deepEqual(factsIn(lastPrompt()), facts(40));
  assert(lastPrompt().includes(`(@${user.username}) asks in #Apollo 项目.`));
  const references = {
    [user.linkTo(root)]: 40,
    [user.linkTo(replies[3])]: 1,
    [`${user.linkTo(root)}&id=${channel}-${root.id}`]: 40,
    "#apollo 项目": 40,
  };
  for (const [reference, count] of Object.entries(references)) {
    const question = await user.say(direct, `请看${reference}说了什么`);
    await user.answerTo(question);
    await user.delete(question);
    assert(factsIn(lastPrompt()).length >= count, reference);
    assert.match(model.calls.at(-1).sources[0].heading, /, in #Apollo 项目/);
    const { body } = await user.ask(await user.createChannel([assistant]), `@ada ${reference}`);
    for (const text of [body, lastPrompt()]) assert.match(text, /linked message or channel was not read/);
    assert.deepEqual(factsIn(lastPrompt()), []);
  }
  await owner.sayAll(channel, times(102, String));
  assert.match((await user.ask(direct, "#Apollo 项目?")).body, /Older messages that were not read: 3\./);
});

test("a search hit is whole if it fits or is named, and otherwise marked as an excerpt", async () => {
  const [user, direct] = await company.addAsker();
  const channel = await owner.createChannel([user]);
  await owner.indexed(await owner.sendFile(channel, "handbook.txt", `Walrus ${longText(30)}`), "walrus");
  assert.match((await user.ask(direct, "Walrus?")).body, /\n\n> Only excerpts were read of \[1\]\.$/);
  assert.match(model.calls[0].sources[0].heading, /an excerpt$/);
  const minutes = await owner.publish(channel, `Minutes. ${CLAUSE.repeat(30)} Harwich closes.`);
  await user.ask(direct, "Minutes?");
  assert.equal(model.calls.at(-1).sources[0].text, minutes.body);
  model.script = repeatFacts;
  assert.deepEqual(factsIn((await user.ask(direct, "Summarise handbook.txt")).body), facts(30));
});

test("scans and text beyond the limits are reported to the user, the model and MCP clients", async () => {
  await company.configure({ mcp_enabled: true, chat: { context_tokens: 1024 } });
  const user = await company.addUser("member", "zh-CN");
  const cases = [
    ["scan.pdf", makePdf([null]), /未能读取 `scan.pdf`/, /No text could be read from `scan.pdf`/],
    ["stamped.pdf", makePdf([null], "Scanned with an app"), /只读取了一部分/, /Only part of `stamped.pdf`/],
    ["mixed.pdf", makePdf([[CLAUSE], null]), /`mixed.pdf` 只读取了一部分/, /Only part of `mixed.pdf`/],
    [
      "huge.txt",
      longText(1_300),
      /只读取了一部分.*只读取了前 \d+%。未读完：`huge.txt`/s,
      /only its first \d+% was read/,
    ],
  ];
  model.script = (call) => call.answer("NONE");
  for (const [name, content, forUser, forModel] of cases) {
    const conversation_id = await owner.createChannel([user, assistant]);
    const question = await user.sendFile(conversation_id, name, content, "@ada 总结");
    assert.match((await user.answerTo(question)).body, forUser);
    assert.match(lastPrompt(), forModel);
    const { result } = await (await company.addBot([conversation_id])).callTool("read_file", {
      conversation_id,
      seq: question.seq,
    });
    assert.match(result.content[0].text, /"incomplete":true|has no text/);
  }
});

test("long notes are condensed, an overflow leads to smaller pieces, and an overload to a retry", async () => {
  const verbose = (call) => call.answer(`${factsIn(call.prompt).join(" ")} ${CLAUSE.repeat(25)}`);
  let requests = 0;
  const busyOnce = (call) => (++requests === 2 ? FAILURES.model_overloaded(call) : repeatFacts(call));
  const small = (call) => (call.promptTokens > 1_600 ? FAILURES.model_context(call) : repeatFacts(call));
  for (const [script, count] of [
    [verbose, 80],
    [small, 7],
    [busyOnce, 30],
  ]) {
    const [user, direct] = await company.addAsker();
    model.script = script;
    const { body } = await user.answerTo(await user.sendFile(direct, "long.txt", longText(count)));
    assert.deepEqual([factsIn(body), body.includes(">")], [facts(count), false]);
  }
});

test("notes on a source that was deleted meanwhile reach no prompt", async () => {
  const [user, direct] = await company.addAsker();
  const source = await owner.sendFile(await owner.createChannel([user]), "long.txt", longText(30));
  model.hold();
  const question = await user.say(direct, user.linkTo(source));
  const call = await model.next();
  await owner.delete(source);
  repeatFacts(call);
  assert.deepEqual([outcomeOf(await user.answerTo(question)), model.calls.length], ["source_unavailable", 1]);
});

test("an answer that exceeds a message keeps its notice, and a follow-up sees where it ended", async () => {
  const [user, direct] = await company.addAsker();
  model.script = (call) => call.answer("```\n", facts(2_000).join(" "));
  const answer = await user.answerTo(await user.sendFile(direct, "scan.pdf", makePdf([null])));
  assert.deepEqual([outcomeOf(answer), answer.body.startsWith("> No text")], ["cut", true]);
  assert.match((await user.ask(direct, "Continue")).body, /Only the start and end/);
  assert(lastPrompt().includes("(part left out)") && lastPrompt().includes(answer.body.slice(-50)));
});

test("tables keep their columns, and text keeps its layout in any encoding", async () => {
  const fixture = (name) => readFileSync(new URL(`../fixtures/media/${name}`, import.meta.url));
  for (const [name, content, expected] of [
    ["list.xlsx", fixture("list.xlsx"), "姓名\t工号\t4711"],
    ["contract.docx", fixture("office/contract.docx"), "螺栓\tM6\n\tM8"],
    ["export.html", "<table><tr><td>Ann</td><td></td><td>500</td></tr></table>", "Ann\t\t500"],
    ["export.txt", Buffer.from("\ufeffAnn\t\t500\r\n  Bo", "utf16le"), "Ann\t\t500\n  Bo"],
  ]) {
    const [user, direct] = await company.addAsker();
    await user.answerTo(await user.sendFile(direct, name, content));
    assert(lastPrompt().includes(expected), lastPrompt());
  }
});

test("follow-ups read a linked or named file again, but thanks do not", async () => {
  const channel = await owner.createChannel([], { name: "leases" });
  const source = await owner.sendFile(channel, "lease.txt", `Narwhal ${longText(30)}`);
  await owner.indexed(source, "narwhal");
  model.script = (call) => call.answer("Noted [1]");
  for (const reference of [owner.linkTo(source), "lease.txt", "lease.txt in #leases"]) {
    const [user, direct] = await company.addAsker();
    await owner.api("PUT", `/channels/${channel}/members/${user.id}`, {});
    for (const text of [reference, "Who signs?", "Thanks!", "When?"]) {
      const before = model.calls.length;
      await user.ask(direct, text);
      const read = factsIn(
        model.calls
          .slice(before)
          .map(({ prompt }) => prompt)
          .join(),
      );
      assert.equal(read.length === 30, text !== "Thanks!", `${reference}: ${text}`);
    }
  }
});

test("stopping a follow-up ends the reading of earlier input", async () => {
  const [user, direct] = await company.addAsker();
  await user.answerTo(await user.sendFile(direct, "long.txt", longText(30)));
  model.hold();
  const question = await user.say(direct, "Another subject");
  await model.next();
  await user.api("DELETE", `/answers/${question.id}`);
  await user.answerTo(question);
  model.release((call) => call.answer("Noted"));
  const before = model.calls.length;
  await user.ask(direct, "Another subject");
  assert.equal(model.calls.length, before + 1);
});

test("documents that are sent in a row are all read", async () => {
  const channel = await owner.createChannel([assistant]);
  await owner.sendFile(channel, "first.txt", longText(30));
  await owner.sendFile(channel, "second.txt", "fact30x");
  model.script = repeatFacts;
  assert.equal(factsIn((await owner.ask(channel, "@ada compare these")).body).length, 31);
});
