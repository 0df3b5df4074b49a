// Buttons and forms. An adapter's press handler replies "pressed", and returns the message's `data.completion`.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { until } from "../../web/machines.mjs";
import { blocksOf, installExamples, startScript } from "../examples.mjs";
import { scratchPath } from "../node.mjs";
import { problem } from "../proxy.mjs";
import { isBatch } from "../suite.mjs";

const BUTTONS = ["go", "throw"].map((id) => ({ id, label: id }));
const NOT_UPDATED = "The bot handled this, but could not update the message.";
export const DECIDED = { body: "decided", actions: { buttons: [] }, notice: "谢谢" };

const pathOf = ({ channel_id, seq }) => `/channels/${channel_id}/messages/${seq}`;
const isCompletion = ({ path }) => path.endsWith("/complete");
const buttonsOf = (message) => message.data?.["holdfast.actions"]?.buttons.map(({ id }) => id) ?? [];

export const offer = (client, bot, completion) =>
  client.call("send", bot.channel, "offer", { actions: { buttons: BUTTONS }, data: { completion } });

export const press = (user, message, button_id = "go", values) =>
  user.api("POST", `${pathOf(message)}/presses`, { client_id: randomUUID(), button_id, values });

/** Waits for the completion, and returns what the user sees. */
export async function resultOf(user, message) {
  const { state, notice } = await until("the completion", async () => {
    const { mine } = await user.api("GET", `${pathOf(message)}/presses`);
    return mine.state !== "pending" && mine;
  });
  const current = await user.api("GET", pathOf(message));
  return [state, notice || "", current.body, ...buttonsOf(current)];
}

export function pressCases(each) {
  backlogCase(each);
  each("a press is completed truthfully, whatever its handler does", async ({ installation, user, open }) => {
    const bot = await installation.addBot(user);
    const client = await open({ token: bot.token });
    await client.call("start");
    const first = await offer(client, bot);
    await press(user, first);
    await until("the wake-up", () => client.events.some(({ event }) => event === "press.created"));
    await client.call("handlePresses");
    await assert.rejects(client.call("handlePresses"), { code: "invalid_option" });
    const unchanged = ["offer", "go", "throw"];
    assert.deepEqual(await resultOf(user, first), ["done", "", ...unchanged]);
    await press(user, first, "throw");
    assert.deepEqual(await resultOf(user, first), ["failed", "", ...unchanged]);
    assert.deepEqual(await user.history(bot.channel), ["offer", "pressed", "pressed"]);
    for (const [completion, expected] of [
      [DECIDED, ["done", "谢谢", "decided"]],
      [{ ...DECIDED, notice: "-".repeat(201) }, ["done", "", "decided"]],
      [{ body: " " }, ["done", NOT_UPDATED, ...unchanged]],
      [{ body: "a message", seq: 1 }, ["done", "", ...unchanged]],
      [{ ...DECIDED, body: " " }, ["done", NOT_UPDATED, "offer"]],
      [{ ...DECIDED, unknown: 1 }, ["done", "", "decided"]],
    ]) {
      const message = await offer(client, bot, completion);
      await press(user, message);
      assert.deepEqual(await resultOf(user, message), expected);
    }
    const updated = await client.call("update", first, { body: "new", actions: { buttons: [BUTTONS[0]] } });
    assert.deepEqual([updated.body, ...buttonsOf(updated)], ["new", "go"]);
    assert.deepEqual(
      [client.presses.length, client.errors.length, client.errors[3].code],
      [8, 6, "invalid_completion"],
    );

    const stranger = await installation.addUser();
    await assert.rejects(client.call("sendDirect", stranger.id, "hello"), { code: "user_not_found" });
    await installation.admin("PATCH", `/bots/${bot.id}`, { writes_to_anyone: true });
    await client.call("sendDirect", stranger.id, "hello");
    assert.deepEqual(await stranger.directHistory(), ["hello"]);
  });

  each("an old server, and presses that are stuck or superseded", async ({ installation, user, open }) => {
    const bot = await installation.addBot(user);
    const client = await open({ token: bot.token });
    await client.call("handlePresses");
    bot.fault(({ path }, forward) => (path.endsWith("/presses") ? problem(404, "not_found") : forward()));
    await assert.rejects(client.call("start"), { code: "unsupported" });
    const messages = [await offer(client, bot), await offer(client, bot, DECIDED)];
    for (const message of messages) await press(user, message);
    let stuck;
    bot.fault(async (request, forward) => {
      if (isCompletion(request)) stuck ??= request.path;
      if (request.path === stuck) return problem(404, "press_not_found");
      const response = await forward();
      return { ...response, body: String(response.body).replaceAll('"superseded":false', '"superseded":true') };
    });
    await client.call("start");
    assert.deepEqual(await resultOf(user, messages[1]), ["superseded", "", "offer", "go", "throw"]);
    assert.deepEqual([client.presses, client.errors], [[], []]);
  });
}

function backlogCase(each) {
  each("a press in a backlog has its current message", async ({ installation, user, open }) => {
    const bot = await installation.addBot(user);
    const client = await open({ token: bot.token });
    const [first, deleted, edited] = [await offer(client, bot), await offer(client, bot), await offer(client, bot)];
    for (const message of [first, deleted, edited]) await press(user, message);
    bot.fault(async (request, forward) => {
      if (!isCompletion(request)) return forward();
      bot.fault();
      await installation.api(bot.token, "DELETE", pathOf(deleted), undefined, { "if-match": '"1"' });
      await installation.api(bot.token, "PATCH", `${pathOf(edited)}/actions`, { body: "edited" });
      return forward();
    });
    await client.call("handlePresses");
    await client.call("start");
    await until("the last press", () => client.presses.at(-1)?.message.id === edited.id);
    const seen = client.presses.map(({ message, message_changed }) => `${message.body} ${message_changed}`);
    assert.deepEqual(seen, ["offer false", "edited true"]);
  });
}

export function pressFailoverCase(each) {
  each("a press through kills of the bot and its node", async ({ installation, adapter, user, open, together }) => {
    const [bot, storage] = [await installation.addBot(user), scratchPath()];
    const start = async () => {
      const client = await open({ token: bot.token, storage });
      await client.call("handlePresses");
      await client.call("start");
      return client;
    };
    const message = await offer(await start(), bot, DECIDED);
    bot.fault((request, forward) => forward().then((response) => (isBatch(request) ? undefined : response)));
    await press(user, message);
    await until("the handler's reply", async () => (await user.history(bot.channel)).includes("pressed"));
    await adapter.restart();
    let attempts = 0;
    bot.fault((request, forward) => (isCompletion(request) ? void attempts++ : forward()));
    await start();
    await until("the handler's result", () => attempts > 0);
    await adapter.restart();
    const client = await start();
    const node = await together(() => installation.leader());
    await together(() => node.stop());
    bot.fault();
    assert.deepEqual(await resultOf(user, message), ["done", "谢谢", "decided"]);
    assert.deepEqual([await user.history(bot.channel), client.presses], [["decided", "pressed"], []]);
    await together(() => node.serve());
    await together(() => installation.settle());
  });
}

export function leaveBotCase(each) {
  each("the manual's leave bot through a failover", async ({ t, installation, adapter, user, together }) => {
    const blocks = blocksOf(`SDK-${adapter.name.toUpperCase()}`);
    const [code, run] = blocks.slice(blocks.findIndex((block) => /^\S+ leave\./i.test(block)));
    assert(code.trim().split("\n").length <= 40);
    const approver = await installation.addUser();
    const bot = await installation.addBot(user, approver);
    const cwd = await installExamples(await installation.leader(), blocks[0], [code]);
    await together(() => installation.settle());
    const node = await together(() => installation.leader());
    const start = () =>
      startScript(t, run, cwd, { CHAT_URL: node.url, CHAT_TOKEN: bot.token, APPROVER_ID: approver.id });
    const kill = start();
    await until("the bot", () => existsSync(`${cwd}/leave-state/holdfast-cursor`));
    await user.say("!leave", bot.channel);
    const form = await until(
      "the form",
      async () => (await user.api("GET", `/channels/${bot.channel}/messages`)).items[1],
    );

    await assert.rejects(press(approver, form, "ask", { from: "2027-03-01", days: "1" }), /press_not_allowed/);
    let attempts = 0;
    bot.fault((request, forward) => (isCompletion(request) && request.node === node ? void attempts++ : forward()));
    await press(user, form, "ask", { from: "2027-03-01", days: "3" });
    await until("the handler's result", () => attempts > 0);
    await together(() => node.stop());
    const request = `${user.name} asks for 3 days from 2027-03-01.`;
    assert.deepEqual(await resultOf(user, form), ["done", "", "Sent for approval."]);
    const direct = (await approver.api("POST", "/channels/direct", { user_id: bot.id })).channel.id;
    const [approval] = (await approver.api("GET", `/channels/${direct}/messages`)).items;

    await kill();
    assert.equal((await press(approver, approval, "Approved")).mine.state, "pending");
    start();
    const decision = `${request} Approved by ${approver.name}.`;
    assert.deepEqual(await resultOf(approver, approval), ["done", "", decision]);
    assert.deepEqual(await approver.directHistory(), [decision]);
    assert.deepEqual(await user.directHistory(), [decision]);
    await together(() => node.serve());
    await together(() => installation.settle());
  });
}
