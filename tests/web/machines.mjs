// Machines for `console.mjs` and `screens.mjs`: folders on this one, each with the program and its data as the manual has them,
// in which a line is run as somebody types it there.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { existsSync, mkdirSync, openSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { patience } from "./browser.mjs";

const START_MS = 60_000;
const LOG_TAIL_CHARS = 4_000;
/** What is set for these scripts is nothing to the machines. */
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("HOLDFAST_")));
/** Every process that runs; whoever leaves takes them along. */
const running = new Set();

const stop = (child) => {
  running.delete(child);
  try {
    // The shell and what it started.
    process.kill(-child.pid, "SIGKILL");
  } catch {
    // It has ended by itself.
  }
};
export const stopAll = () => running.forEach(stop);
process.on("exit", stopAll);
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => process.exit(1));

/** Each machine's log, kept open because its folder may be removed before this process ends. */
const logs = new Map();
process.on("exit", (code) => {
  if (!code && !process.exitCode) return;
  for (const [{ url }, descriptor] of logs) {
    const log = readFileSync(descriptor, "utf8");
    const earlierPanic = /^.*panicked at.*\n.*\n/m.exec(log.slice(0, -LOG_TAIL_CHARS))?.[0] ?? "";
    console.log(`--- the last lines of ${url} ---\n${earlierPanic}${log.slice(-LOG_TAIL_CHARS)}`);
  }
});

export const until = patience(START_MS);

export class Machine {
  /** `port` is for browsers, `pairPort` for the other machines. */
  constructor({ folder, program, port, pairPort, host = "127.0.0.1" }) {
    Object.assign(this, { folder, host, port, pairPort });
    this.url = `https://${host}:${port}`;
    this.pairAddress = `${host}:${pairPort}`;
    mkdirSync(folder, { recursive: true });
    symlinkSync(resolve(program), `${folder}/holdfast`);
  }

  /** The ports are all that a machine of its own would not need. */
  configure(more = "") {
    mkdirSync(`${this.folder}/data`, { mode: 0o700 });
    const server = `[server]\nlisten = "${this.host}:${this.port}"\npublic_url = "${this.url}"\n`;
    writeFileSync(`${this.folder}/data/holdfast.toml`, `${server}[pair]\nlisten = "${this.pairAddress}"\n${more}`);
    return this;
  }

  /** Types a line into the machine's shell and leaves it running. */
  run(line) {
    const out = openSync(`${this.folder}/said.txt`, "a");
    if (!logs.has(this)) logs.set(this, openSync(`${this.folder}/said.txt`, "r"));
    // Otherwise the shell can end before the server has released its lock.
    const command = line === "./holdfast serve" ? `exec ${line}` : line;
    this.child = spawn("sh", ["-c", command], { cwd: this.folder, env, detached: true, stdio: ["ignore", out, out] });
    running.add(this.child);
  }

  async serve() {
    // A machine whose power failed has left its address behind.
    rmSync(`${this.folder}/data/run/address`, { force: true });
    this.run("./holdfast serve");
    await this.listening();
  }

  /** What the machine has said so far, for a failure's message. */
  said = (chars = 2_000) => readFileSync(`${this.folder}/said.txt`, "utf8").slice(-chars);

  async listening() {
    await until(`${this.url} to listen`, () => {
      assert.equal(this.child.exitCode, null, `it ended:\n${this.said()}`);
      return existsSync(`${this.folder}/data/run/address`);
    });
  }

  /** Its power is gone. */
  kill = () => stop(this.child);

  setupCode = () => /setup code (\S+)/.exec(this.said(Number.POSITIVE_INFINITY))[1];

  /** Runs a command of the program to its end, and returns its output. */
  command = (...words) => execFileSync("./holdfast", words, { cwd: this.folder, env, encoding: "utf8" });

  setupLink() {
    return JSON.parse(this.command("init", "--link", "--json")).setup_link;
  }
}
