// Machines that are sites, and a balancer in front of them.
import { execFile } from "node:child_process";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { promisify } from "node:util";
import { Machine, until } from "./machines.mjs";
import { ask, useServer } from "./people.mjs";

export class SiteMachine extends Machine {
  constructor({ name, ports: [port, pairPort, sitePort], ...machine }) {
    super({ ...machine, port, pairPort });
    Object.assign(this, { name, siteAddress: `${this.host}:${sitePort}` });
    this.configure(`[sites]\nlisten = "${this.siteAddress}"\n`);
  }

  async json(words, input) {
    const running = promisify(execFile)("./holdfast", [...words, "--json"], { cwd: this.folder, env: {} });
    running.child.stdin.end(input);
    return JSON.parse((await running).stdout);
  }

  site = (...words) => this.json(["site", ...words]);

  signal = (name) => process.kill(-this.child.pid, name);

  async join(inviter, ...flags) {
    const file = `${this.folder}/invitation`;
    const { passphrase } = await inviter.site("invite", this.name, "--out", file, ...flags);
    await this.json(["site", "join", file], passphrase);
  }

  async addStandby(standby) {
    await standby.json(["pair", "join", "--yes", (await this.json(["pair", "invite"])).invitation]);
    await standby.serve();
    await until("the pair", async () => (await this.json(["status"])).pair?.protected);
  }

  async formCluster(others) {
    await this.json(["cluster", "create"]);
    for (const node of others) {
      await node.json(["cluster", "join", "--yes", "--name", `node${node.port}`, (await this.json(["cluster", "invite"])).invitation]);
      await node.serve();
    }
    await until("the cluster", async () => (await this.json(["status"])).cluster?.condition === "protected");
  }

  async dial(other, ...flags) {
    await other.site("link", this.name, "--direct");
    await this.site("link", other.name, "--direct", other.siteAddress, ...flags);
  }

  /** Waits until the other site has confirmed everything. */
  flushTo = (other) =>
    until(`${other.name} to have everything`, async () =>
      (await this.site("status")).peers.some(({ name, in_sync }) => name === other.name && in_sync),
    );

  /** A request with a session of any site. */
  async ask({ token }, method, path, body, headers) {
    useServer(this.url, "");
    this.number ??= (await ask(null, "GET", "/server")).site;
    return ask(token, method, path, body, { ...headers, "holdfast-site": String(this.number) });
  }
}

/** Passes TCP connections to one machine. `switchTo` cuts them, and passes new ones to another. */
export async function startBalancer(first) {
  let target = first;
  const open = new Set();
  const server = createServer((client) => {
    const upstream = connect(target.port, "127.0.0.1");
    const cut = () => {
      open.delete(cut);
      client.destroy();
      upstream.destroy();
    };
    open.add(cut);
    for (const socket of [client, upstream]) socket.on("error", cut).on("close", cut);
    client.pipe(upstream).pipe(client);
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return {
    url: `https://127.0.0.1:${server.address().port}`,
    switchTo(machine) {
      target = machine;
      for (const cut of open) cut();
    },
  };
}
