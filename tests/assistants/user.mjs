// A signed-in user, and what tests do as one.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { requireTool } from "../../sdk/packaging/project.mjs";
import { until } from "../web/machines.mjs";
import { ifMatch, uniqueName } from "./setup.mjs";

const { WebSocket } = requireTool("ws");

export const pathOf = ({ channel_id, seq }) => `/channels/${channel_id}/messages/${seq}`;
export const placeOf = ({ channel_id, seq }) => ({ channel_id, seq });

/** The text on the screen after each of these parts. */
export function screensOf(parts) {
  let shown = "";
  return parts.map(({ offset, text }) => {
    assert(offset <= shown.length, "a part was skipped");
    shown = shown.slice(0, offset) + text;
    return shown;
  });
}

export class User {
  /** Without `node`, requests go to the first node that serves, and are repeated during a failover. */
  constructor({ installation, token, id, username, password, node }) {
    Object.assign(this, { installation, token, id, username, password, node });
  }

  at = (node) => new User({ ...this, node });

  /** A session of another site. */
  async signInAt(node) {
    const { token } = await node.api(null, "POST", "/login", { username: this.username, password: this.password });
    return new User({ ...this, node, token });
  }

  api = (method, path, body, headers) =>
    (this.node ?? this.installation).api(this.token, method, path, body, {
      "holdfast-consistency": "strong",
      ...headers,
    });

  get = (path) => this.api("GET", path);
  list = async (path) => (await this.get(path)).items;

  async fetch(method, path, body, headers, signal) {
    const node = this.node ?? (await this.installation.active());
    const all = { authorization: `Bearer ${this.token}`, "content-type": "application/json", ...headers };
    return node.fetch(method, `/api/v1${path}`, all, body, signal);
  }

  /** Returns a streamed response's final text and result, and all its lines. */
  async stream(path, request, signal) {
    const { status, body } = await this.fetch("POST", path, JSON.stringify(request), {}, signal);
    if (status !== 200) throw Object.assign(new Error(`POST ${path}: ${body}`), { status });
    const lines = String(body)
      .split("\n")
      .filter(Boolean)
      .map((line) => JSON.parse(line));
    const { state, text, result } = lines.at(-1);
    assert.equal(state, "ended");
    return { ...result, text, lines };
  }

  callTool = (name, input = {}) =>
    this.api("POST", "/mcp", { jsonrpc: "2.0", id: 1, method: "tools/call", params: { name, arguments: input } });
  summarise = (channel_id, fields) => this.stream("/ai/summary", { channel_id, ...fields });

  async createChannel(members = [], fields = {}) {
    const { channel } = await this.api("POST", "/channels", { kind: "private", name: uniqueName("room"), ...fields });
    for (const member of members) await this.add(channel.id, member);
    return channel.id;
  }

  add = (channel, { id }, fields = {}) => this.api("PUT", `/channels/${channel}/members/${id}`, fields);
  remove = (channel, { id }) => this.api("DELETE", `/channels/${channel}/members/${id}`);
  allowAi = (channel, allowed) => this.api("PUT", `/channels/${channel}/ai`, { allowed });
  openDirect = async ({ id }) => (await this.api("POST", "/channels/direct", { user_id: id })).channel.id;
  openThread = async (message) => (await this.api("POST", `${pathOf(message)}/thread`)).root.thread.id;
  openCase = async ({ id }) => (await this.api("POST", `/desks/${id}/case`)).channel_id;
  act = (channel, action) => this.api("POST", `/cases/${channel}/actions`, { action });
  assign = (channel, { id }) => this.api("PUT", `/cases/${channel}/assignee`, { user_id: id });
  history = (channel) => this.list(`/channels/${channel}/messages?limit=200`);
  sourcesOf = (answer) => this.list(`${pathOf(answer)}/sources`);
  edit = async (message, body) =>
    this.api("PATCH", pathOf(message), { body }, ifMatch(await this.get(pathOf(message))));
  delete = async (message) => this.api("DELETE", pathOf(message), undefined, ifMatch(await this.get(pathOf(message))));
  say = (channel, body, fields) =>
    this.api("POST", `/channels/${channel}/messages`, { client_id: randomUUID(), body, ...fields });

  async sayAll(channel_id, bodies) {
    const messages = [];
    for (let start = 0; start < bodies.length; start += 50) {
      const items = bodies
        .slice(start, start + 50)
        .map((body) => ({ channel_id, message: { client_id: randomUUID(), body } }));
      const sent = await this.api("POST", "/messages", { items });
      messages.push(...sent.items.map(({ message, error }) => message ?? assert.fail(error.detail)));
    }
    return messages;
  }

  sendFile = async (channel, name, text, body = "") =>
    this.say(channel, body, { files: [await this.upload(name, text)] });

  async upload(name, text) {
    const metadata = { "upload-length": Buffer.byteLength(text), "upload-metadata": `filename ${btoa(name)}` };
    const { id } = await this.api("POST", "/files/uploads", undefined, metadata);
    const headers = { "upload-offset": 0, "content-type": "application/offset+octet-stream" };
    assert.equal((await this.fetch("PATCH", `/files/uploads/${id}`, text, headers)).status, 204);
    return id;
  }

  /** The web client's link to a message. */
  linkTo({ channel_id, seq, root }) {
    const place = root ? `${root.channel_id}?m=${root.seq}&panel=thread-${root.seq}-${seq}` : `${channel_id}?m=${seq}`;
    return `${this.installation.nodes[0].url}/c/${place}`;
  }

  /** Waits until search finds the message by a word, by default its first. */
  async indexed(message, word = /\p{L}+/u.exec(message.body)[0]) {
    const search = () => this.list(`/search?q=${encodeURIComponent(word)}`);
    await until(`"${word}" in the index`, async () => (await search()).some((hit) => hit.message.id === message.id));
    return message;
  }

  /** Sends a message that later questions can find. */
  publish = async (...message) => this.indexed(await this.say(...message));

  async setKeywordRules(channel, rules) {
    const path = `/channels/${channel}/keyword-replies`;
    return this.api("PUT", path, { rules }, ifMatch(await this.get(path)));
  }

  /** The automatic replies to a message, beside it or in its thread. */
  async answersTo({ id, channel_id }) {
    const messages = await this.history(channel_id);
    const thread = messages.find((message) => message.id === id)?.thread;
    if (thread) messages.push(...(await this.history(thread.id)));
    return messages.filter(({ automatic }) => automatic?.question_id === id);
  }

  /** Waits for a reply, and checks that it is the only one so far. */
  answerTo = (question) =>
    until(`the answer to "${question.body.slice(0, 80)}"`, async () => {
      const [answer, ...others] = await this.answersTo(question);
      assert.deepEqual(others, []);
      return answer;
    });

  ask = async (...message) => this.answerTo(await this.say(...message));
  stopAnswer = ({ id }) => this.api("DELETE", `/answers/${id}`);
  untilWritten = ({ id }, text) =>
    until(`"${text}" so far`, async () => (await this.get(`/answers/${id}`)).text === text);

  /** Opens a WebSocket and collects its events. It ends with the server. */
  async listen() {
    const { port, ca } = this.node ?? (await this.installation.active());
    const socket = new WebSocket(`wss://127.0.0.1:${port}/api/v1/ws`, { ca });
    const frames = [];
    socket.on("message", (data) => frames.push(JSON.parse(data))).on("error", () => undefined);
    await once(socket, "open");
    socket.send(JSON.stringify({ id: "1", op: "hello", token: this.token }));
    await until("the response to hello", () => frames.some(({ ok }) => ok));
    const named = (name) => frames.filter(({ event }) => event === name);
    const parts = ({ id }) => named("answer.part").filter(({ question_id }) => question_id === id);
    const untilShown = (question, text) =>
      until(`"${text}" on the screen`, () => screensOf(parts(question)).at(-1) === text);
    return { named, parts, untilShown };
  }
}
