// What does not depend on the kind of installation.
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { until } from "../web/machines.mjs";
import { replyCases, storageCases } from "./cases/bots.mjs";
import { pressCases } from "./cases/presses.mjs";
import { Single } from "./installation.mjs";
import { scratchPath } from "./node.mjs";
import { problem } from "./proxy.mjs";
import { expectMessages, numbered, suite } from "./suite.mjs";

// The burst is 300 sends.
const each = suite(new Single(), { config: "[limits]\nsends_per_second = 10\n" });
for (const define of [storageCases, replyCases, pressCases]) define(each);

async function listen(handler) {
  const server = createServer(handler);
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return { server, address: `127.0.0.1:${server.address().port}` };
}

each.everywhere("the server's rate limit keeps the order", async ({ user, open }) => {
  await (await open()).call("sendMany", user.channel, numbered(340));
  assert.deepEqual(await user.history(), numbered(340));
});

each("a backlog beyond the server's send buffer arrives", async ({ user, open }) => {
  const [storage, bodies] = [scratchPath(), numbered(270, "-".repeat(16_000))];
  const first = await open({ storage });
  await first.call("start");
  await first.call("close");
  await (await open()).call("sendMany", user.channel, bodies);
  const second = await open({ storage });
  await second.call("start");
  await expectMessages(second, user, bodies);
});

each.everywhere(
  "events arrive if the WebSocket is blocked, and after a handler fails",
  async ({ installation, user, open, fault }) => {
    const other = await installation.addUser(user.room);
    fault(undefined, () => undefined);
    const bot = await open({ echo: true });
    await bot.call("start");
    await other.say("-".repeat(16_384));
    await other.say("one");
    await until("the answer", () => bot.bodies(user.channel).includes("echo one"));
    assert.deepEqual(
      bot.errors.map(({ code }) => code),
      ["message_too_long"],
    );
  },
);

each.everywhere("small and empty files", async ({ adapter, user, open }) => {
  const client = await open();
  for (const content of ["内容", ""]) {
    const [source, target] = [scratchPath(), scratchPath()];
    writeFileSync(source, content);
    const files = [await client.call("upload", "a.txt", adapter.isBrowser ? content : source)];
    const returned = await client.call("download", await client.call("send", user.channel, "", { files }), target);
    assert.equal(returned ?? readFileSync(target, "utf8"), content);
  }
});

each("neither a redirect nor an announced address leads to HTTP", async ({ user, open, fault }) => {
  const { server, address } = await listen();
  let connections = 0;
  server.on("connection", () => connections++);
  const storage = scratchPath();
  const client = await open({ storage });
  fault(async ({ node }, forward) => ({
    ...(await forward()),
    headers: { "holdfast-nodes": `${node.url}, http://${address}` },
  }));
  await client.call("send", user.channel, "one");
  assert.doesNotMatch(readFileSync(`${storage}/holdfast-nodes`, "utf8"), /http:/);
  fault(() => problem(307, undefined, { location: `http://${address}/` }));
  await assert.rejects(client.call("me"), { status: 307 });
  assert.equal(connections, 0);
});

each("a POST that is not idempotent is not repeated", async ({ open, fault }) => {
  let attempts = 0;
  fault(() => void attempts++);
  await assert.rejects((await open()).call("request", "POST", "/channels", { body: {} }), { code: "network" });
  assert.equal(attempts, 1);
});

async function receiveWebhook({ admin }) {
  let received;
  const { address } = await listen(async (request, response) => {
    received = { headers: request.headers, body: await text(request) };
    response.end();
  });
  const { version } = await admin("GET", "/settings/addresses");
  await admin("PATCH", "/settings/addresses", { allowed: [address] }, { "if-match": `"${version}"` });
  const { channel } = await admin("POST", "/channels", { kind: "public", name: "通知" });
  const { secret, webhook } = await admin("POST", "/outgoing", {
    name: "通知",
    url: `http://${address}/`,
    channel_ids: [channel.id],
    hears: ["messages"],
  });
  await admin("POST", `/outgoing/${webhook.id}/test`);
  return { secret, ...received };
}

each("webhook signatures", async ({ installation, open, together }) => {
  const { secret, headers, body } = await together(() => receiveWebhook(installation));
  const client = await open();
  assert.equal(await client.call("verifyWebhook", secret, headers, body), true);
  const signed = (key, seconds) => ({
    "Webhook-Id": "1",
    "Webhook-Timestamp": String(seconds),
    "Webhook-Signature": `v1,old v1,${createHmac("sha256", key).update(`1.${seconds}.${body}`).digest("base64")}`,
  });
  const [key, now] = [Buffer.from(secret.slice("whsec_".length), "base64"), headers["webhook-timestamp"]];
  assert.equal(await client.call("verifyWebhook", secret, signed(key, now), body), true);
  for (const forged of [
    [secret, headers, `${body} `],
    [secret, {}, body],
    [secret, signed(key, now - 600), body],
    ["", signed("", now), body],
  ]) {
    assert.equal(await client.call("verifyWebhook", ...forged), false);
  }
});

each("a token and a CA work as editors save them", async ({ installation, user, open }) => {
  const saved = (text) => `\ufeff${text}\n`.replaceAll("\n", "\r\n");
  const client = await open({ token: saved(`Bearer ${user.token}`), ca: saved(installation.nodes[0].ca) });
  assert.equal((await client.call("send", user.channel, "one")).seq, 1);
});

each("a token function that returns an error page is called again", async ({ user, open }) => {
  const client = await open({ token: undefined, tokens: ["502 Bad Gateway", user.token] });
  assert.equal((await client.call("send", user.channel, "one")).seq, 1);
});
