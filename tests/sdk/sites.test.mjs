import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../web/machines.mjs";
import { callCases } from "./cases/calls.mjs";
import { eventCases, outboxCases } from "./cases/delivery.mjs";
import { uploadCase } from "./cases/failover.mjs";
import { DECIDED, offer, press, resultOf } from "./cases/presses.mjs";
import { Sites } from "./installation.mjs";
import { numbered, suite } from "./suite.mjs";

const each = suite(new Sites());
for (const define of [callCases, outboxCases, eventCases]) define(each);

each.everywhere("a site that is set back to a snapshot", async ({ installation, user, open, together }) => {
  const [site, other] = installation.nodes;
  const restart = async (script) => {
    await site.stop();
    execFileSync("sh", ["-c", script], { cwd: site.folder });
    await site.serve();
  };
  await together(async () => {
    await other.stop();
    await restart("cp -a data snapshot");
  });
  const client = await open();
  await client.call("start");
  await client.call("send", user.channel, "at risk");
  await until("its event", () => client.bodies(user.channel).includes("at risk"));
  await together(() => restart("rm -r data && mv snapshot data"));
  await until("the resend", async () => String(await user.history()) === "at risk");
  await together(() => other.serve());
});

/** Makes a press that both sites get. Returns the steps for the time of the cut, and for after the move. */
async function preparePresses(installation, user, open) {
  const bot = await installation.addBot(user);
  const client = await open({ token: bot.token });
  const shared = await offer(client, bot, DECIDED);
  await press(user, shared);
  return {
    async handle() {
      await client.call("handlePresses");
      await client.call("start");
      await resultOf(user, shared);
      const stranded = await offer(client, bot, DECIDED);
      await press(user, stranded);
      await resultOf(user, stranded);
    },
    async check() {
      assert.deepEqual(await resultOf(user, shared), ["done", DECIDED.notice, "decided"]);
      await client.call("send", bot.channel, "end");
      assert.deepEqual(await user.history(bot.channel), ["decided", "pressed", "decided", "pressed", "end"]);
      await assert.rejects(press(user, { ...shared, seq: 3 }), /button_not_found/);
      assert.equal(client.presses.length, 2);
    },
  };
}

each.everywhere("a lost site", async ({ installation, adapter, user, open, together }) => {
  const [lost, other] = installation.nodes;
  const colleague = await installation.addUser(user.room);
  const app = adapter.isBrowser ? undefined : await open({ app: true, token: installation.key });
  await app?.call("createTicket", user.name);
  const client = await open();
  await client.call("start");
  const root = await client.call("send", user.channel, "root");
  const thread = await client.call("openThread", root);
  await client.call("sendMany", user.channel, numbered(1_050, "copied"));
  const presses = adapter.isBrowser ? undefined : await preparePresses(installation, colleague, open);
  await together(async () => {
    await installation.settle();
    await lost.site("link", other.name, "--off");
  });
  await presses?.handle();
  const stranded = await client.call("send", user.channel, "stranded");
  await until("its event", () => client.bodies(user.channel).includes("stranded"));
  await client.call("edit", await client.call("send", thread, "rough"), "polished");
  await client.call("delete", await client.call("send", thread, "withdrawn"));
  // The cut outlasts the minute that is resent in any case.
  await together(() => sleep(62_000));
  await client.call("send", thread, "recent");
  await until("its event", () => client.bodies(thread).includes("recent"));
  const headers = { "holdfast-site": (await other.info()).site };
  const sayThere = (body, id) =>
    other.api(colleague.token, "POST", `/channels/${id}/messages`, { client_id: randomUUID(), body }, headers);
  const far = await sayThere("far", user.channel);
  await sayThere("far reply", thread);
  await together(() => lost.stop());

  await Promise.all([client.call("sendMany", user.channel, numbered(100)), app?.call("createTicket", user.name)]);
  await until("the far reply", () => client.bodies(thread).includes("far reply"));
  assert.deepEqual(await user.history(thread), ["far reply", "polished", "recent"]);
  await until("the last send", () => client.bodies(user.channel).includes("m99"));
  const expected = (...middle) => ["root", ...numbered(1_050, "copied"), ...middle, ...numbered(100)];
  assert.deepEqual(await user.history(), expected("far", "stranded"));
  assert.deepEqual(client.bodies(user.channel), expected("stranded", "far"));
  assert.equal(client.events.find(({ event }) => event === "resync")?.reason, "site_changed");
  await presses?.check();

  // A seq of the lost site now names another message, which must not be touched.
  assert.equal(far.seq, stranded.seq);
  await assert.rejects(client.call("react", stranded, "👍"), { code: "message_not_found" });
  assert.equal((await client.call("edit", root, "edited")).id, root.id);
  await together(async () => {
    await lost.serve();
    await other.dial(lost);
  });
});

uploadCase(each, { resumes: false });
