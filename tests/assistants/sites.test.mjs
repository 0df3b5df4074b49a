// Two sites, each with its own model server, and a branch.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { Sites } from "../sdk/installation.mjs";
import { outcomeOf, suite, until } from "./company.mjs";
import { ScriptedModel } from "./scripted-model.mjs";
import { connectModel, createAssistant, createDesk } from "./setup.mjs";

const { test, company, installation, model, owner, assistant } = await suite(new Sites());
const [first, second] = installation.nodes;
const farModel = await new ScriptedModel().start();
const farOwner = await owner.signInAt(second);
const user = await company.addUser();
const direct = await user.openDirect(assistant);
await first.flushTo(second);
const farUser = await user.signInAt(second);

/** Waits until both sites have seen everything, and have replied to it if they are going to. */
async function settle() {
  await second.flushTo(first);
  await company.drain();
  await first.flushTo(second);
  await company.untilIdle(farOwner);
  await second.flushTo(first);
}

test("Sites: each site has its own connection, and answers only its own questions", async () => {
  await first.flushTo(second);
  assert.equal(outcomeOf(await farUser.ask(direct, "Too early")), "ai_off");
  await connectModel(farOwner.api, farModel);
  model.hold();
  farModel.hold();
  const channel = await user.createChannel([assistant]);
  const [near, far] = [await user.say(channel, "@ada near"), await farUser.say(direct, "Far")];
  await Promise.all([first.flushTo(second), second.flushTo(first)]);
  model.release((call) => call.answer("From the first"));
  farModel.release((call) => call.answer("From the second"));
  await settle();
  for (const reader of [user, farUser]) {
    assert.equal((await reader.answerTo(near)).body, "From the first");
    assert.equal((await reader.answerTo(far)).body, "From the second");
  }
  assert.deepEqual([model.calls.length, farModel.calls.length], [1, 1]);
});

test("Sites: after a separation replies exist once, and citations name the same message", async () => {
  const channel = await owner.createChannel([user, assistant]);
  await owner.setKeywordRules(channel, [{ keywords: ["lunch"], reply: "Noon" }]);
  await first.flushTo(second);
  await first.site("link", second.name, "--off");
  await owner.sayAll(channel, ["These take", "the same numbers"]);
  await farOwner.publish(channel, "Crane inspection on Monday");
  farModel.release((call) => call.answer(`Monday ${call.cite("inspection")}`));
  const questions = await farUser.sayAll(channel, ["@ada crane?", "lunch"]);
  for (const question of questions) await farUser.answerTo(question);
  await second.dial(first);
  await settle();
  for (const reader of [user, farUser]) {
    const [answer] = await Promise.all(questions.map(reader.answerTo));
    const [{ at }] = await reader.sourcesOf(answer);
    assert.equal((await reader.list(`/linked?at=${at}`))[0].message.body, "Crane inspection on Monday");
  }
  assert.equal(model.calls.length, 0);
});

test("Sites: imported messages ask no assistant and trigger no reply", async () => {
  const file = `${first.folder}/export.jsonl`;
  const place = { team: "team", channel: "old", user: user.username };
  const records = [
    ["version", 1],
    ["team", { name: "team", type: "O" }],
    ["channel", { team: "team", name: "old", display_name: "old", type: "P" }],
    ["user", { username: user.username, teams: [{ name: "team", channels: [{ name: "old" }] }] }],
  ];
  const importPost = async (message) => {
    records.push(["post", { ...place, message, create_at: Date.now() }]);
    writeFileSync(file, records.map(([type, record]) => `${JSON.stringify({ type, [type]: record })}\n`).join(""));
    const { report } = await first.json(["import", file, "--yes", "--accept", "username"]);
    await first.json(["import", "finish", "--yes"]);
    return report.ledger.messages;
  };
  await importPost("Hello");
  const channel = (await user.list("/channels")).find((entry) => entry.channel.name === "old").channel.id;
  await user.add(channel, assistant);
  await user.setKeywordRules(channel, [{ keywords: ["lunch"], reply: "Noon" }]);
  const calls = [model.calls.length, farModel.calls.length];
  // The assistant is no member in the source, so nothing is imported while it is one here.
  assert.equal((await importPost("@ada lunch?")).failed.members_differ.count, 1);
  await user.remove(channel, assistant);
  assert.equal((await importPost("lunch")).imported, 2);
  await user.add(channel, assistant);
  await settle();
  assert.deepEqual([model.calls.length, farModel.calls.length], calls);
  for (const reader of [user, farUser]) assert.equal((await reader.history(channel)).length, 3);
});

test("Sites: staff at one site take, close and read a case from the other", async () => {
  const desk = await createDesk(owner.api, { greeting: "Welcome" });
  await first.flushTo(second);
  const channel = await farUser.openCase(desk);
  await farUser.say(channel, "转人工");
  await until("the case", async () => (await owner.list(`/desks/${desk.id}/cases`)).length === 1);
  await owner.act(channel, "take");
  await settle();
  assert.equal((await farUser.get(`/cases/${channel}`)).assignee_id, owner.id);
  assert.deepEqual(
    (await owner.history(channel)).map(({ body }) => body),
    ["Welcome", "转人工"],
  );
  assert.equal((await farOwner.history(desk.staff_channel_id)).length, 1);

  const later = await owner.openCase(desk);
  await owner.act(later, "hand_over");
  await settle();
  assert.equal((await farOwner.act(channel, "hand_over")).position, 1);
  await farOwner.assign(channel, owner);
  await settle();
  await owner.act(channel, "close");
  await settle();
  await farUser.ask(channel, "Zeppelin?");
  await settle();
  for (const reader of [owner, farOwner]) {
    assert.equal((await reader.list(`/desks/${desk.id}/closed-cases`))[0].channel_id, channel);
    assert.equal((await reader.list(`/cases/${channel}/messages`)).length, 2);
  }
  // The offer of one site is accepted at the other.
  await user.say(channel, "是");
  await until("the hand-over", async () => (await farUser.get(`/cases/${channel}`)).position === 2);
});

test("Sites: an answer carries no source out of its zone", async () => {
  const inside = await owner.createChannel([user]);
  const expert = await createAssistant(owner.api, { knowledge_channel_ids: [inside] });
  const outside = await owner.createChannel([user, expert]);
  await owner.add(inside, expert);
  await first.site("zone", "lab", "--sites", first.name, "--channel", inside);
  await owner.publish(inside, "Alloy formula xylophone");
  await owner.publish(outside, "Alloy prices are up");
  for (const channel of [direct, outside, inside]) await user.ask(channel, `@${expert.username} alloy formula?`);
  const found = model.calls.map(({ prompt }) => prompt.match(/xylophone|prices/g));
  assert.deepEqual(found, [["prices"], ["prices"], ["xylophone"]]);
});

test("Sites: the oldest trusted site answers for a branch, from what the branch may hold", async () => {
  const branch = await installation.addNode("shop");
  await branch.serve();
  await branch.join(first, "--branch", "--zone", "shops");
  const [clerk, knowledge] = [await company.addUser(), await owner.createChannel()];
  const expert = await createAssistant(owner.api, { knowledge_channel_ids: [knowledge] });
  const channel = await owner.createChannel([clerk, expert]);
  await owner.publish(knowledge, "Discount margins are confidential");
  await owner.publish(channel, "Discount week starts soon");
  await first.site("zone", "shops", "--sites", "a,b,shop", "--channel", channel, "--user", clerk.username);
  await branch.dial(first);
  await first.flushTo(branch);
  farModel.reset();
  const there = await clerk.signInAt(branch);
  const question = await there.say(channel, `@${expert.username} discount?`);
  assert.equal(outcomeOf(await there.answerTo(question)), "done");
  await settle();
  for (const reader of [there, owner, farOwner]) await reader.answerTo(question);
  assert.deepEqual(
    model.calls.map(({ prompt }) => prompt.match(/margins|week starts/g)),
    [["week starts"]],
  );
  assert.equal(farModel.calls.length, 0);
});
