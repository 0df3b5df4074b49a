// Drives the packages that a server offers at /sdk/. An adapter reads and writes JSON lines:
//   → {id, name, call, args}   a call on the client `name`: `open`, `sendMany`, `handlePresses`, or one of the SDK's own
//   ← {id, ok} or {id, error}
//   ← {name, list, value}      an entry for the client's `events`, `errors`, `tokens`, `presses` or `queued`
// SDK_JAVA and SDK_PYTHON name other runtimes than `java` and `python3`.
import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { launch } from "../web/browser.mjs";
import { scratchPath } from "./node.mjs";

const ADAPTERS = `${import.meta.dirname}/adapters`;

export const shell = async (script, cwd, env) =>
  (await promisify(execFile)("sh", ["-ec", script], { cwd, env: { ...process.env, ...env } })).stdout;

/** Downloads and verifies all packages, and returns their directory. */
export async function downloadPackages(node) {
  const directory = scratchPath();
  mkdirSync(directory);
  const sums = String((await node.fetch("GET", "/sdk/SHA256SUMS")).body);
  assert.match(sums, /\.jar$/m, "the server was built without Java");
  for (const name of ["SHA256SUMS", ...sums.match(/\S+$/gm)])
    writeFileSync(`${directory}/${name}`, (await node.fetch("GET", `/sdk/${name}`)).body);
  await shell("sha256sum -c SHA256SUMS", directory);
  return directory;
}

class Adapter {
  clients = new Map();
  waiting = new Map();

  receive({ id, ok, error, name, list, value }) {
    if (list) return void this.clients.get(name)?.[list].push(value);
    const { resolve, reject, call } = this.waiting.get(id);
    this.waiting.delete(id);
    if (error) reject(Object.assign(new Error(`${this.name} ${call}: ${error.detail}`), error));
    else resolve(ok);
  }

  async open(options) {
    const name = randomUUID();
    const client = {
      events: [],
      errors: [],
      tokens: [],
      presses: [],
      queued: [],
      call: (call, ...args) =>
        new Promise((resolve, reject) => {
          const id = randomUUID();
          this.waiting.set(id, { resolve, reject, call });
          this.write({ id, name, call, args });
        }),
      /** The bodies of the new messages that the application was given. */
      bodies: (channel) =>
        client.events
          .filter(({ event, message }) => event === "message.created" && message.channel_id === channel)
          .map(({ message }) => message.body),
    };
    await client.call("open", this.isBrowser ? { ...options, ca: undefined } : options);
    this.clients.set(name, client);
    return client;
  }

  async closeClients() {
    for (const client of this.clients.values()) await client.call("close");
    this.clients.clear();
  }
}

class ProcessAdapter extends Adapter {
  constructor(name, script, cwd) {
    super();
    Object.assign(this, { name, script, cwd });
    this.start();
  }

  start() {
    this.child = spawn("sh", ["-c", this.script], { cwd: this.cwd, stdio: ["pipe", "pipe", "inherit"] });
    createInterface({ input: this.child.stdout }).on("line", (line) => this.receive(JSON.parse(line)));
    this.ended = once(this.child, "close");
  }

  write = (order) => this.child.stdin.write(`${JSON.stringify(order)}\n`);

  /** Starts another process. */
  clone = () => new ProcessAdapter(this.name, this.script, this.cwd);

  async restart() {
    await this.kill();
    this.start();
  }

  async kill() {
    this.child.kill("SIGKILL");
    await this.ended;
    this.clients.clear();
  }
}

export async function startAdapters(node) {
  const cwd = await downloadPackages(node);
  await shell(`tar -xzf *.tgz; jar xf *.zip; javac --release 8 -cp 'lib/*' -d . '${ADAPTERS}/Adapter.java'`, cwd);
  const { SDK_JAVA = "java", SDK_PYTHON = "python3" } = process.env;
  return [
    new ProcessAdapter("TypeScript", `exec node --expose-gc '${ADAPTERS}/node.mjs' "$PWD/package/node.js"`, cwd),
    new ProcessAdapter("Python", `PYTHONPATH=$(ls *.whl) exec ${SDK_PYTHON} -S '${ADAPTERS}/adapter.py'`, cwd),
    new ProcessAdapter("Java", `exec ${SDK_JAVA} -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp 'lib/*:.' Adapter`, cwd),
  ];
}

/** Opens a page of another origin, which the installation's app allows. `files` maps paths to their content. */
export async function openPage(installation, files) {
  const server = createServer(({ url }, response) =>
    response.setHeader("content-type", url.endsWith(".mjs") ? "text/javascript" : "text/html").end(files[url]),
  );
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  const origin = `http://127.0.0.1:${server.address().port}`;
  await installation.admin("PATCH", `/apps/${installation.appId}`, { origins: [origin] });
  const browser = await launch();
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  page.setDefaultTimeout(60_000);
  await page.goto(origin);
  return { browser, page };
}

export async function startBrowserAdapter(installation) {
  const { browser, page } = await openPage(installation, {
    "/": "<p>",
    "/calls.mjs": readFileSync(`${ADAPTERS}/calls.mjs`),
  });
  const adapter = Object.assign(new Adapter(), {
    name: "Chromium",
    isBrowser: true,
    write: (order) => page.evaluate((line) => void window.execute(JSON.parse(line)), JSON.stringify(order)),
    kill: () => browser.close(),
  });
  await page.exposeFunction("report", (lines) => {
    for (const line of JSON.parse(lines)) adapter.receive(line);
  });
  await page.evaluate(async (url) => {
    const lines = [];
    setInterval(() => lines.length > 0 && window.report(JSON.stringify(lines.splice(0))), 20);
    window.execute = (await import("/calls.mjs")).createAdapter(await import(url), (line) => lines.push(line), {
      upload: (client, name, text) => client.upload(name, new Blob([text])),
      download: async (client, message) => (await client.download(message, message.files[0])).text(),
    });
  }, `${installation.nodes[0].url}/sdk/holdfast.js`);
  return adapter;
}
