// Calls every tool with the official TypeScript client. Its input and output are those of `mcp_client.py`.
import { createRequire } from "node:module";
import { json } from "node:stream/consumers";

const load = createRequire(`${process.env.HOLDFAST_MCP_TYPESCRIPT}/`);
const { Client } = load("@modelcontextprotocol/sdk/client/index.js");
const { StreamableHTTPClientTransport } = load("@modelcontextprotocol/sdk/client/streamableHttp.js");

const { url, token, calls } = await json(process.stdin);
const client = new Client({ name: "test", version: "1" });
const requestInit = { headers: { authorization: `Bearer ${token}` } };
await client.connect(new StreamableHTTPClientTransport(new URL(url), { requestInit }));
const tools = (await client.listTools()).tools.map(({ name }) => name);
const results = {};
for (const name of tools) results[name] = (await client.callTool({ name, arguments: calls[name] })).content[0].text;
await client.close();
process.stdout.write(JSON.stringify({ tools, results }));
