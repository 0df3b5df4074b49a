import assert from "node:assert/strict";
import { Pair } from "../sdk/installation.mjs";
import { suite, until } from "./company.mjs";
import { failoverCases } from "./failover.mjs";
import { createDesk } from "./setup.mjs";

const context = await suite(new Pair());
const { test, company, installation, model, owner } = context;
failoverCases(context);

test("Pair: a diverged tail brings no second answer, and its own questions get one each", async () => {
  await installation.settle();
  const first = await installation.leader();
  const second = installation.nodes.find((node) => node !== first);
  const [user, direct] = await company.addAsker();
  const desk = await createDesk(owner.api);
  const deskCase = await user.openCase(desk);
  model.hold();
  const shared = await user.say(direct, "Both nodes have this");
  await installation.settle();
  await second.stop();
  model.release((call) => call.answer("From the tail"));
  await user.answerTo(shared);
  await user.ask(direct, "Answered in the tail");
  await user.ask(deskCase, "Zeppelin?");
  await owner.list(`/desks/${desk.id}/closed-cases`);
  model.hold();
  await user.say(direct, "Open in the tail");
  await model.next();
  await first.stop();

  model.release((call) => call.answer("From the new active node"));
  await second.serve();
  await second.json(["promote", "--force", "--yes"]);
  await user.answerTo(shared);
  await first.serve();
  await until("the end of the tail", async () =>
    (await user.history(direct)).some(({ body }) => body === "Open in the tail"),
  );
  const questions = (await user.history(direct)).filter(({ automatic }) => !automatic);
  for (const question of questions) await user.answerTo(question);
  await company.drain();
  assert.deepEqual([questions.length, (await user.history(direct)).length], [3, 6]);
  assert.equal((await user.answerTo(shared)).body, "From the new active node");
  assert.deepEqual(await owner.list("/admin/conflicts"), []);

  // The desk's offer and the audit record came with the tail.
  assert.equal((await user.history(deskCase)).length, 3);
  assert.equal((await owner.list("/audit?action=case.list")).length, 1);
  await user.say(deskCase, "yes");
  await until("the hand-over", async () => (await user.get(`/cases/${deskCase}`)).state === "waiting");
  assert.equal((await owner.assign(deskCase, owner)).assignee_id, owner.id);
});
