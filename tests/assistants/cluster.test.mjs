import assert from "node:assert/strict";
import { Cluster } from "../sdk/installation.mjs";
import { suite, until } from "./company.mjs";
import { failoverCases } from "./failover.mjs";
import { createDesk } from "./setup.mjs";

const context = await suite(new Cluster());
const { test, company, installation, model, owner } = context;
failoverCases(context);

test("Cluster: a new attempt replaces the text, and the answer of a leader that was paused is dropped", async () => {
  const [user, direct] = await company.addAsker();
  const leader = await installation.leader();
  model.hold();
  const question = await user.say(direct, "Hello");
  const first = (await model.next()).write("First attempt");
  await user.untilWritten(question, "First attempt");
  const { attempt } = await user.get(`/answers/${question.id}`);
  leader.pause();
  const second = await model.next();
  // Only now: the threads of a busy process run on for a moment after SIGSTOP.
  first.finish();
  const events = await user.listen();
  second.write("Second");
  await events.untilShown(question, "Second");
  assert.notEqual(events.parts(question).at(-1).attempt, attempt);
  second.finish();
  await user.answerTo(question);
  model.release();
  leader.pause(false);
  await installation.settle();
  await company.drain();
  for (const node of installation.nodes) assert.equal((await user.at(node).answerTo(question)).body, "Second");
});

test("Cluster: a case is handed over, assigned, closed and read through every node", async () => {
  const user = await company.addUser();
  const channel = await user.openCase(await createDesk(owner.api));
  for (const node of installation.nodes) {
    const [visitor, agent] = [user.at(node), owner.at(node)];
    await visitor.ask(channel, "Zeppelin?");
    await visitor.say(channel, "yes");
    await until("the hand-over", async () => (await agent.get(`/cases/${channel}`)).state === "waiting");
    await agent.assign(channel, agent);
    await agent.act(channel, "close");
    assert.equal((await agent.list(`/cases/${channel}/messages`))[0].message.body, "yes");
  }
  assert.equal((await owner.list("/audit?action=case.read")).length, installation.nodes.length);
});
