// Starts llama.cpp and Ollama on loopback from HOLDFAST_MODELS, the folder that `make models` fills.
import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { mkdirSync, openSync, writeFileSync } from "node:fs";
import { promisify } from "node:util";
import { freePort } from "../../support/ports.mjs";

const folder = process.env.HOLDFAST_MODELS;
assert(folder, "set HOLDFAST_MODELS, as `make test-models` does");
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => process.exit(1));

export const CONTEXT_TOKENS = 1024;

/** Waits long and polls seldom, because the models need the CPU. */
export async function patiently(what, condition) {
  const deadline = Date.now() + 1_800_000;
  while (Date.now() < deadline) {
    const value = await condition();
    if (value) return value;
    await new Promise((resolve) => setTimeout(resolve, 500));
  }
  assert.fail(`waited too long for: ${what}`);
}

async function launch({ name, port, command: [program, ...words], env, readyPath }) {
  const log = `${folder}/${name}.log`;
  const output = openSync(log, "w");
  const child = spawn(`${folder}/${program}`, words, {
    cwd: folder,
    env,
    detached: true,
    stdio: ["ignore", output, output],
  });
  const kill = () => {
    process.off("exit", kill);
    // The whole group, with Ollama's runners.
    if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid, "SIGKILL");
  };
  process.on("exit", kill);
  const origin = `http://127.0.0.1:${port}`;
  await patiently(name, async () => {
    assert.equal(child.exitCode ?? child.signalCode, null, `${name} ended: see ${log}`);
    return (await fetch(origin + readyPath).catch(() => undefined))?.ok;
  });
  return { origin, url: `${origin}/v1`, kill };
}

/** `model` is "chat" or "embed". */
export async function startLlama(model, ...flags) {
  const port = await freePort();
  const mode = model === "chat" ? ["-c", CONTEXT_TOKENS] : ["-c", 512, "--embeddings"];
  const options = `-m ${model}.gguf --alias ${model} --host 127.0.0.1 --port ${port} -t 1 -np 1 --offline`.split(" ");
  return launch({
    name: `llama-${model}`,
    port,
    command: ["llama/bin/llama-server", ...options, ...mode, ...flags],
    readyPath: "/health",
  });
}

/** Serves both "chat" and "embed". */
export async function startOllama() {
  const port = await freePort();
  const env = { HOME: `${folder}/ollama-home`, OLLAMA_HOST: `127.0.0.1:${port}`, OLLAMA_NO_CLOUD: "1" };
  mkdirSync(env.HOME, { recursive: true });
  const server = await launch({
    name: "ollama",
    port,
    command: ["ollama/bin/ollama", "serve"],
    env,
    readyPath: "/api/version",
  });
  for (const [model, tokens] of Object.entries({ chat: CONTEXT_TOKENS, embed: 512 })) {
    const file = `${folder}/${model}.Modelfile`;
    writeFileSync(file, `FROM ./${model}.gguf\nPARAMETER num_ctx ${tokens}\nPARAMETER num_thread 1\n`);
    await promisify(execFile)(`${folder}/ollama/bin/ollama`, ["create", model, "-f", file], { env });
  }
  return server;
}
