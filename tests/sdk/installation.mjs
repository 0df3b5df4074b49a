// A single server, a pair with a witness, a cluster of three or two sites, each with an owner and an app.
import { randomUUID } from "node:crypto";
import { stopAll, until } from "../web/machines.mjs";
import { Node } from "./node.mjs";
import { faults } from "./proxy.mjs";

export class Single {
  nodes = [];

  async start(options) {
    this.options = options;
    const first = await this.addNode("a");
    await first.serve();
    this.owner = { username: "olivia", password: randomUUID() };
    const setup = { token: first.setupLink().split("#")[1], organisation: "Acme", time_zone: "UTC", locale: "en" };
    this.token = (await this.api(null, "POST", "/setup", { ...setup, ...this.owner, display_name: "Olivia" })).token;
    const { app, key } = await this.admin("POST", "/apps", { name: "Orders" });
    Object.assign(this, { appId: app.id, key });
    await this.grow?.(first);
    await this.settle();
    return this;
  }

  async addNode(name) {
    this.nodes.push(await Node.create(name, this.options));
    return this.nodes.at(-1);
  }

  stop() {
    stopAll();
    for (const node of this.nodes) node.proxy?.closeAllConnections();
  }

  /** The first node that serves. */
  active() {
    return until("an active node", async () => {
      for (const node of this.nodes.filter(({ isUp }) => isUp)) {
        const info = await node.info();
        if (info?.node.role === "active") return Object.assign(node, { number: info.site });
      }
    });
  }

  leader() {
    return this.active();
  }

  /** Waits until the installation would survive a failure. */
  settle() {
    return this.active();
  }

  api(token, method, path, body, more) {
    return until(`${method} ${path}`, async () => {
      const node = await this.active();
      const headers = {
        "holdfast-consistency": "strong",
        ...(node.number != null && { "holdfast-site": node.number }),
        ...more,
      };
      return node.api(token, method, path, body, headers).catch((error) => {
        if (error.status < 503) throw error;
      });
    });
  }

  admin = (...request) => this.api(this.token, ...request);
  app = (method, path, body) => this.api(this.key, method, `/app${path}`, body);

  /** The options of a client, which is told of only one node. */
  async access() {
    return { addresses: [(await this.leader()).url], ca: [...new Set(this.nodes.map(({ ca }) => ca))].join("") };
  }

  /** A new user in a channel of the app. */
  async addUser(room = randomUUID()) {
    const name = randomUUID().slice(0, 8);
    const { id } = await this.app("PUT", `/users/${name}`, { display_name: name });
    const { id: channel } = await this.app("PUT", `/channels/${room}`, { name: room });
    await this.app("PUT", `/channels/${room}/members/${name}`);
    const newToken = async () => (await this.app("POST", `/users/${name}/sessions`, {})).token;
    const token = await newToken();
    const api = (...request) => this.api(token, ...request);
    const say = (body, id = channel, fields = {}) =>
      api("POST", `/channels/${id}/messages`, { client_id: randomUUID(), body, ...fields });
    const thread = async ({ seq }) => (await api("POST", `/channels/${channel}/messages/${seq}/thread`)).root.thread.id;
    const history = async (id = channel, after = 0) => {
      const { items, has_after } = await api("GET", `/channels/${id}/messages?limit=200&after=${after}`);
      return [...items.map(({ body }) => body), ...(has_after ? await history(id, items.at(-1).seq) : [])];
    };
    const directHistory = async () => {
      const direct = (await api("GET", "/channels")).items.find((entry) => entry.channel.kind === "direct");
      return direct ? history(direct.channel.id) : [];
    };
    return { id, name, room, channel, token, newToken, api, say, thread, history, directHistory };
  }

  /** A new open bot, in a new channel with these users. */
  async addBot(...users) {
    const name = `bot-${randomUUID().slice(0, 8)}`;
    const channel = (await this.admin("POST", "/channels", { kind: "private", name })).channel.id;
    for (const { id } of users) await this.admin("PUT", `/channels/${channel}/members/${id}`, {});
    const { bot, token } = await this.admin("POST", "/bots", { name, channel_ids: [channel], open: true });
    return { id: bot.user.id, channel, token, fault: (http) => faults.set(token, { http }) };
  }
}

export class Pair extends Single {
  async grow() {
    const invite = async (kind) => (await this.admin("POST", "/admin/pair/invitations", { kind })).invitation;
    const standby = await this.addNode("b");
    await standby.json(["pair", "join", "--yes", "--name", "b", await invite("standby")]);
    await standby.serve();
    await until("the standby", async () => (await this.admin("GET", "/admin/pair")).status.protected);
    const witness = await Node.create("w");
    const at = witness.pairAddress;
    witness.run(`./holdfast witness --yes --name w --listen ${at} --address ${at} --join '${await invite("witness")}'`);
  }

  settle() {
    return until("a protected pair", async () => {
      const { status } = await this.admin("GET", "/admin/pair");
      return status.members.length === 3 && status.protected && status.automatic_failover;
    });
  }

  switchOver = () =>
    until("a switchover", () => this.admin("POST", "/admin/pair/switchover", {}).catch(unlessConflict));
}

export class Cluster extends Single {
  async grow(first) {
    await first.json(["cluster", "create"]);
    for (const name of ["b", "c"]) {
      const node = await this.addNode(name);
      const { invitation } = await this.admin("POST", "/admin/cluster/invitations", {});
      await node.json(["cluster", "join", "--yes", "--name", name, invitation]);
      await node.serve();
    }
  }

  leader() {
    return until("a leader", async () => this.nodes[(await this.admin("GET", "/admin/cluster")).leader - 1]);
  }

  async settle() {
    for (const node of this.nodes) {
      const status = () => node.api(this.token, "GET", "/admin/cluster").catch(() => ({}));
      await until("a protected cluster", async () => (await status()).condition === "protected");
    }
  }

  switchOver = () => until("a transfer", () => this.admin("POST", "/admin/cluster/transfer", {}).catch(unlessConflict));
}

export class Sites extends Single {
  async grow(first) {
    const second = await this.addNode("b");
    await second.serve();
    await first.site("init", first.name);
    await second.join(first);
    await second.dial(first);
  }

  async settle() {
    const [first, second] = this.nodes;
    await until("the other site's address", async () => (await this.admin("GET", "/me/sites")).items[1]?.addresses[0]);
    await first.flushTo(second);
  }
}

function unlessConflict(error) {
  if (error.status !== 409) throw error;
}
