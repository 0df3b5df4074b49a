// The read-only MCP endpoint. HOLDFAST_MCP_PYTHON is a Python that has the official client, and
// HOLDFAST_MCP_TYPESCRIPT the folder in which the TypeScript one is installed.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { refused, suite, until } from "./company.mjs";
import { uniqueName } from "./setup.mjs";

const { test, company, installation, owner } = await suite();
const enable = () => company.configure({ enabled: false, mcp_enabled: true });

/** A channel, and for each tool the arguments with which it returns `secret`. */
async function fillChannel(secret, kind = "private") {
  const conversation_id = await owner.createChannel([], { kind, name: secret });
  await owner.say(conversation_id, `Turbine ${secret}`);
  const { seq } = await owner.indexed(await owner.sendFile(conversation_id, "notes.txt", `Blades ${secret}`), "blades");
  const calls = {
    list_conversations: {},
    read_file: { conversation_id, seq },
    read_messages: { conversation_id },
    search_messages: { query: "turbine" },
  };
  return { id: conversation_id, secret, calls };
}

async function toolsThatShow(bot, { secret, calls }) {
  const tools = [];
  for (const [name, input] of Object.entries(calls)) {
    if (JSON.stringify(await bot.callTool(name, input)).includes(secret)) tools.push(name);
  }
  return tools;
}

async function useClient(program, script) {
  await enable();
  const { id, calls } = await fillChannel(uniqueName("marmalade"));
  const bot = await company.addBot([id]);
  const [{ url, ca, folder }] = installation.nodes;
  for (const name of ["HOLDFAST_MCP_PYTHON", "HOLDFAST_MCP_TYPESCRIPT"])
    assert(process.env[name], `set ${name}, as the Makefile does`);
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: `${folder}/data/tls/ca.pem` };
  const running = promisify(execFile)(program, [fileURLToPath(new URL(script, import.meta.url))], { env });
  running.child.stdin.end(JSON.stringify({ url: `${url}/api/v1/mcp`, ca, token: bot.token, calls }));
  const { tools, results } = JSON.parse((await running).stdout);
  assert.deepEqual(tools.sort(), Object.keys(calls));
  for (const tool of tools) assert.match(JSON.stringify(JSON.parse(results[tool])), /marmalade/, tool);
  const uses = () => owner.list(`/audit?action=ai.use&actor=${bot.id}`);
  await until("four records", async () => (await uses()).length === 4);
  assert.deepEqual((await uses()).map(({ after }) => after.model).sort(), tools);
  assert.doesNotMatch(JSON.stringify(await uses()), /turbine|blades/i);
}

test("the official clients list and call the tools, and each call is audited", async () => {
  await useClient(process.env.HOLDFAST_MCP_PYTHON, "mcp_client.py");
  await useClient(process.execPath, "mcp-client.mjs");
});

test("tools show only the bot's channels that are open to AI", async () => {
  await enable();
  const [closed, left] = [await fillChannel("quince"), await fillChannel("damson")];
  const foreign = [await fillChannel("medlar"), await fillChannel("loquat", "public")];
  const bot = await company.addBot([closed.id, left.id]);
  for (const channel of [closed, left]) assert.equal((await toolsThatShow(bot, channel)).length, 4);
  await owner.allowAi(closed.id, false);
  await owner.remove(left.id, bot);
  for (const channel of [closed, left, ...foreign]) assert.deepEqual(await toolsThatShow(bot, channel), []);
});

test("the endpoint needs its switch, a bot's token and no foreign origin", async () => {
  const bot = await company.addBot([await owner.createChannel()]);
  const ping = { jsonrpc: "2.0", id: "a", method: "ping" };
  await refused(bot.api("POST", "/mcp", ping), 403, "mcp_off");
  await enable();
  assert.deepEqual(await bot.api("POST", "/mcp", ping), { jsonrpc: "2.0", id: "a", result: {} });
  await refused(installation.api(null, "POST", "/mcp", ping), 401);
  await refused(owner.api("POST", "/mcp", ping), 403);
  await refused(bot.api("POST", "/mcp", ping, { origin: "https://evil.example" }), 403);
  assert.equal((await bot.fetch("POST", "/mcp", '{"jsonrpc":"2.0","method":"notifications/initialized"}')).status, 202);
  assert.equal((await bot.fetch("GET", "/mcp")).status, 405);
  assert.equal((await bot.api("POST", "/mcp", { ...ping, method: "unknown" })).error.code, -32601);
  for (const call of [["send_message"], ["read_messages"], ["read_file", { conversation_id: [], seq: -1 }]]) {
    const { error, result } = await bot.callTool(...call);
    assert(error ?? result.isError);
  }
});
