// One server process (HOLDFAST_PROGRAM). Its public URL is that of its proxy; the driver's own requests go to it directly.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { request } from "node:https";
import { tmpdir } from "node:os";
import { buffer } from "node:stream/consumers";
import { freePorts } from "../support/ports.mjs";
import { SiteMachine } from "../web/site-machines.mjs";
import { startProxy } from "./proxy.mjs";

const scratch = mkdtempSync(`${tmpdir()}/holdfast-sdk-`);
process.on("exit", () => rmSync(scratch, { recursive: true, force: true, maxRetries: 5 }));
export const scratchPath = () => `${scratch}/${randomUUID()}`;

export class Node extends SiteMachine {
  static async create(name, { direct = false, config = "" } = {}) {
    const program = process.env.HOLDFAST_PROGRAM;
    assert(program, "set HOLDFAST_PROGRAM to the server's binary");
    const [front, ...ports] = await freePorts(4);
    const node = new Node({ name, ports, program, folder: scratchPath() });
    const url = direct ? node.url : `https://127.0.0.1:${front}`;
    const file = `${node.folder}/data/holdfast.toml`;
    writeFileSync(file, readFileSync(file, "utf8").replace(node.url, url) + config);
    return Object.assign(node, { url, direct });
  }

  run(line) {
    super.run(`exec ${line}`);
    this.ended = once(this.child, "exit");
  }

  async serve() {
    await super.serve();
    await this.loadCertificates();
    this.isUp = true;
  }

  /** A trusted site takes over the inviter's CA. */
  async join(...invitation) {
    await super.join(...invitation);
    await this.loadCertificates();
  }

  async loadCertificates() {
    const read = (name) => readFileSync(`${this.folder}/data/tls/${name}`, "utf8");
    this.ca = read("ca.pem");
    if (this.direct) return;
    const pem = read("node.pem");
    this.proxy?.setSecureContext({ key: pem, cert: pem });
    this.proxy ??= await startProxy(this, pem);
  }

  async stop(signal = "SIGKILL") {
    this.isUp = false;
    this.signal(signal);
    await this.ended;
  }

  pause(paused = true) {
    this.isUp = !paused;
    this.signal(paused ? "SIGSTOP" : "SIGCONT");
  }

  fetch(method, path, headers, body, signal) {
    return new Promise((resolve, reject) => {
      const read = async (response) => ({
        status: response.statusCode,
        headers: response.headers,
        body: await buffer(response),
      });
      request({ host: "127.0.0.1", port: this.port, ca: this.ca, method, path, headers, signal }, (response) =>
        resolve(read(response)),
      )
        .on("error", reject)
        .end(body);
    });
  }

  async api(token, method, path, body, more) {
    const headers = { "content-type": "application/json", ...(token && { authorization: `Bearer ${token}` }), ...more };
    const { status, body: bytes } = await this.fetch(method, `/api/v1${path}`, headers, JSON.stringify(body));
    if (status >= 300) throw Object.assign(new Error(`${method} ${path}: ${bytes}`), { status });
    return bytes.length > 0 ? JSON.parse(bytes) : {};
  }

  info = () => this.api(null, "GET", "/server").catch(() => undefined);
}
