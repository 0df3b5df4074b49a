// Runs each case in all SDKs at the same time, against one installation.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { until } from "../web/machines.mjs";
import { startAdapters, startBrowserAdapter } from "./adapter.mjs";
import { faults } from "./proxy.mjs";

const timeout = 180_000;

export const numbered = (count, prefix = "m") => Array.from({ length: count }, (_, index) => `${prefix}${index}`);
export const isBatch = ({ path }) => path === "/api/v1/messages";

/** Checks that the application was given exactly these messages, once a later one has arrived. */
export async function expectMessages(client, user, expected, channel = user.channel) {
  await user.say("end", channel);
  await until("the last message", () => client.bodies(channel).includes("end"));
  assert.deepEqual(client.bodies(channel), [...expected, "end"]);
  assert.deepEqual(await user.history(channel), [...expected, "end"]);
}

/** Returns a function for each party. Its action runs once, when all have called it. */
function barrier(parties) {
  const waiting = [];
  return (action) =>
    new Promise((resolve) => {
      if (waiting.push(resolve) < parties) return;
      const result = Promise.resolve().then(action);
      for (const release of waiting.splice(0)) release(result);
    });
}

/** Returns the function that defines a case. `everywhere` on it includes the browser. */
export function suite(installation, options) {
  const adapters = [];
  before(
    async () => {
      await installation.start(options);
      adapters.push(...(await startAdapters(installation.nodes[0])));
      adapters.push(await startBrowserAdapter(installation));
    },
    { timeout },
  );
  after(async () => {
    for (const adapter of adapters) await adapter.kill();
    installation.stop();
  });

  async function runCase(t, adapter, together, run) {
    const user = await installation.addUser();
    const open = async (more) => adapter.open({ ...(await installation.access()), token: user.token, ...more });
    const fault = (http, frame) => faults.set(user.token, { http, frame });
    try {
      await run({ t, installation, adapter, user, open, fault, together });
    } catch (error) {
      t.diagnostic(
        `${adapter.name} failed: ${JSON.stringify([...adapter.clients.values()].map(({ errors }) => errors))}`,
      );
      throw error;
    }
    await adapter.closeClients();
  }

  const define = (withBrowser) => (title, run) =>
    test(`${installation.constructor.name}: ${title}`, { timeout }, async (t) => {
      const chosen = adapters.filter(({ isBrowser }) => withBrowser || !isBrowser);
      const together = barrier(chosen.length);
      await Promise.all(chosen.map((adapter) => runCase(t, adapter, together, run)));
    });
  return Object.assign(define(false), { everywhere: define(true) });
}
