// The cases that a pair and a cluster share.
import assert from "node:assert/strict";
import { outcomeOf, until } from "./company.mjs";

/** Leaves one question at each step: answered, about to finish, writing, sent to the model, and waiting. */
async function askAtEachStep(company) {
  const { model } = company;
  await company.configure({ concurrency: 3 });
  model.hold();
  const steps = {};
  for (const step of ["answered", "finishing", "writing", "sent", "waiting"]) {
    const [user, direct] = await company.addAsker();
    const question = await user.say(direct, step);
    const call = step === "waiting" ? undefined : await model.next();
    steps[step] = { user, question, call };
    if (step === "answered") {
      call.answer("First attempt");
      await user.answerTo(question);
    } else if (step === "finishing" || step === "writing") {
      call.write("First attempt");
      await user.untilWritten(question, "First attempt");
    }
  }
  return steps;
}

export function failoverCases({ test, company, installation, model }) {
  const shape = installation.constructor.name;
  const faults = { "kill -9": (leader) => leader.stop(), "a switchover": () => installation.switchOver() };

  for (const [fault, cause] of Object.entries(faults)) {
    test(`${shape}: a question at each step gets one answer through ${fault}`, async () => {
      await installation.settle();
      const steps = await askAtEachStep(company);
      const leader = await installation.leader();
      model.release((call) => call.answer("Second attempt"));
      steps.finishing.call.finish();
      await cause(leader);
      for (const { user, question } of Object.values(steps)) await user.answerTo(question);
      await until("the first attempts to end", () => model.calls.every(({ isClosed }) => isClosed));
      if (!leader.isUp) await leader.serve();
      await installation.settle();
      await company.drain();
      const expected = { answered: /^First attempt$/, finishing: /^(First|Second) attempt$/ };
      for (const [step, { user, question }] of Object.entries(steps)) {
        const { body } = await user.answerTo(question);
        assert.match(body, expected[step] ?? /^Second attempt$/, step);
        // If only the killed node logged the first answer, the merge drops that answer and audits its use.
        const mayBeInTail = shape === "Pair" && fault === "kill -9" && body !== "First attempt";
        // A former leader passes on an answer that it could not log, while the new one may be asking the model again.
        const mayOverlap = shape === "Cluster" && fault === "a switchover";
        const calls = model.calls.filter((call) => call.question.endsWith(step)).length;
        const isRacing = step === "finishing" || step === "waiting";
        const uses = (await company.owner.list(`/audit?action=ai.use&actor=${user.id}`)).length;
        const most = isRacing && (mayBeInTail || mayOverlap) ? calls : 1;
        assert(calls >= 1 && uses >= 1 && uses <= most, `${step}: ${uses} audit records of ${calls} calls`);
      }
    });
  }

  test(`${shape}: asking, parts, stopping and summaries work through every node`, async () => {
    for (const node of installation.nodes) {
      const [asker, direct] = await company.addAsker();
      const user = asker.at(node);
      await user.get("/me");
      const events = await user.listen();
      model.hold();
      const question = await user.say(direct, "Hello");
      const call = (await model.next()).write("So far");
      await events.untilShown(question, "So far");
      await user.untilWritten(question, "So far");
      assert.deepEqual(
        (await user.list("/answers")).map(({ text }) => text),
        ["So far"],
      );
      await user.stopAnswer(question);
      const answer = await user.answerTo(question);
      assert.deepEqual([outcomeOf(answer), answer.body], ["stopped", "So far"]);
      await until("a closed connection", () => call.isClosed);
      model.release();
      assert.equal((await user.summarise(direct, { after_seq: 0 })).end, "done");
    }
    assert.equal(model.calls.length, 2 * installation.nodes.length);
  });

  test(`${shape}: the admin's test runs on each node`, async () => {
    model.key = "sk-shared";
    await company.configure({ chat: { key: model.key }, embeddings: { key: model.key } });
    await company.drain();
    for (const index of installation.nodes.keys()) {
      model.calls = [];
      // One run number for all: a node that had run it already would not call the model again.
      const { failures, embeddings } = await company.testConnection({ node: index + 1, run: 7 });
      assert.deepEqual(failures, []);
      assert(embeddings.dimensions > 0 && model.calls.length >= 3);
    }
  });
}
