// Storage that is opened twice, several replies, and channels that a stopped bot was added to.
import assert from "node:assert/strict";
import { until } from "../../web/machines.mjs";
import { scratchPath } from "../node.mjs";
import { isBatch } from "../suite.mjs";

export function storageCases(each) {
  each("a storage has one client at a time", async ({ t, installation, adapter, user, open }) => {
    const options = { ...(await installation.access()), token: user.token, storage: scratchPath() };
    const worker = adapter.clone();
    t.after(() => worker.kill());
    const first = await open(options);
    await first.call("start");
    for (const one of [adapter, worker]) await assert.rejects(one.open(options), { code: "storage_locked" });
    await (await worker.open({ ...options, app: true, token: installation.key })).call("createTicket", user.name);
    await first.call("close");
    const second = await open(options);
    await first.call("run");
    await assert.rejects(worker.open(options), { code: "storage_locked" });
    await second.call("close");
    await worker.open(options);
    await assert.rejects(open(options), { code: "storage_locked" });
    await worker.kill();
    await (await open(options)).call("send", user.channel, "one");
  });

  each("a storage has one user", async ({ installation, user, open, fault }) => {
    const [storage, other] = [scratchPath(), await installation.addUser(user.room)];
    const first = await open({ storage });
    await first.call("me");
    fault(() => undefined);
    void first.call("sendMany", user.channel, ["queued"]);
    await until("the queued message", () => first.queued[0]);
    await first.call("close");
    for (const call of [["run"], ["send", user.channel, "foreign"]])
      await assert.rejects((await open({ storage, token: other.token })).call(...call), { code: "storage_wrong_user" });
    assert.deepEqual(await user.history(), []);
    await (await open({ storage, token: await user.newToken() })).call("send", user.channel, "new");
    assert.deepEqual(await user.history(), ["queued", "new"]);
  });
}

export function replyCases(each) {
  each("each of several replies is stored once through a kill", async ({ installation, adapter, user, open }) => {
    const bot = await installation.addBot(user);
    const options = { token: bot.token, storage: scratchPath(), severalReplies: true };
    await (await open(options)).call("start");
    const isLast = (request) => isBatch(request) && request.body.includes("direct");
    bot.fault((request, forward) => forward().then((response) => (isLast(request) ? undefined : response)));
    const question = await user.say("question", bot.channel);
    await until("the last reply", async () => (await user.directHistory())[0]);
    await adapter.restart();
    bot.fault();
    const client = await open(options);
    await client.call("start");
    await until("the end of the handler", () => client.bodies(bot.channel).includes("working"));
    await client.call("reply", question, "later");
    const worker = await open({ token: bot.token });
    for (const body of ["working", "elsewhere", "elsewhere"]) await worker.call("reply", question, body);
    assert.deepEqual(await user.history(bot.channel), ["question", "working", "working", "later", "elsewhere"]);
    assert.deepEqual(await user.history(await client.call("openThread", question)), ["in thread"]);
    assert.deepEqual([await user.directHistory(), client.errors], [["direct"], []]);
  });

  each("a stopped client gets no message from while it was no member", async ({ installation, user, open, fault }) => {
    for (const replays of [true, false]) {
      const [storage, other] = [scratchPath(), await installation.addUser()];
      const membership = (method) => installation.app(method, `/channels/${other.room}/members/${user.name}`);
      await membership("PUT");
      const first = await open({ storage });
      for (const call of ["start", "close", "run"]) await first.call(call);
      const thread = await other.thread(await other.say("member"));
      await membership("DELETE");
      for (const id of [other.channel, thread]) await other.say("outside", id);
      await membership("PUT");
      for (const id of [other.channel, thread]) await other.say("back", id);
      let expires = !replays;
      fault(async ({ path }, forward) => {
        const response = await forward();
        if (!expires || !path.includes("/events")) return response;
        expires = false;
        return { ...response, body: JSON.stringify({ ...JSON.parse(response.body), resumed: false, events: [] }) };
      });
      const second = await open({ storage });
      await second.call("start");
      await until("the last message", () => second.bodies(thread).includes("back"));
      assert.deepEqual(second.bodies(other.channel), replays ? ["member", "back"] : ["back"]);
      assert.deepEqual(second.bodies(thread), ["back"]);
      await second.call("close");
    }
  });
}
