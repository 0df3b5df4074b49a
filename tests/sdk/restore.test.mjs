// After a restore, the log reaches a client's stored position a second time.
import assert from "node:assert/strict";
import { cpSync, mkdirSync } from "node:fs";
import { until } from "../web/machines.mjs";
import { Single } from "./installation.mjs";
import { scratchPath } from "./node.mjs";
import { numbered, suite } from "./suite.mjs";

const each = suite(new Single());
const backups = scratchPath();

async function backUp({ nodes: [node] }) {
  mkdirSync(backups);
  await node.json(["backup", "target", "add", "disk", "--directory", backups]);
  await node.json(["backup", "now"]);
}

async function restore(installation) {
  const [node] = installation.nodes;
  await node.stop("SIGTERM");
  // An unencrypted backup has neither certificates nor configuration.
  const kept = ["tls", "holdfast.toml"].map((name) => [`${node.folder}/data/${name}`, scratchPath()]);
  for (const [path, copy] of kept) cpSync(path, copy, { recursive: true });
  await node.json(["restore", "--from", backups, "--force"]);
  for (const [path, copy] of kept) cpSync(copy, path, { recursive: true });
  await node.serve();
  installation.token = (await installation.api(null, "POST", "/login", installation.owner)).token;
  const checklist = async () => JSON.stringify(await installation.admin("GET", "/admin/restore/checklist"));
  await assert.rejects(installation.app("GET", "/sites"), { status: 401 });
  assert.match(await checklist(), /Orders/);
  installation.key = (await installation.admin("POST", `/apps/${installation.appId}/key`)).key;
  assert.doesNotMatch(await checklist(), /Orders/);
}

each("a client misses no message after a restore", async ({ installation, user, open, together }) => {
  const storage = scratchPath();
  const first = await open({ storage });
  await first.call("start");
  await together(() => backUp(installation));
  await first.call("sendMany", user.channel, numbered(20, "lost"));
  await until("the messages", () => first.bodies(user.channel).length === 20);
  await first.call("close");
  await together(() => restore(installation));
  const second = await open({ storage, token: await user.newToken() });
  await second.call("sendMany", user.channel, numbered(100));
  await second.call("start");
  await until("the catch-up", () => second.bodies(user.channel).includes(numbered(100).at(-1)));
  assert.deepEqual(second.bodies(user.channel), numbered(100));
  assert.equal(second.events.find(({ event }) => event === "resync")?.reason, "history_replaced");
});
