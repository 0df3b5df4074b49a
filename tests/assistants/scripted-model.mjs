// An OpenAI-style model server on loopback that records its prompts and answers as a test tells it to.
//
//   const model = await new ScriptedModel().start();
//   model.script = (call) => call.answer("It is on Friday [1].");   // every request from now on
//   model.script = FAILURES.model_loading;
//   model.hold();                                                   // requests wait for the test:
//   const call = await model.next();
//   call.write("It is ");
//   call.answer("on Friday.");                                      // or: await call.closed
import { createHash } from "node:crypto";
import { EventEmitter, once } from "node:events";
import { createServer } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { text as readText } from "node:stream/consumers";

export const CHAT_MODEL = "scripted-chat";
export const EMBEDDING_MODEL = "scripted-embeddings";
export const DIMENSIONS = 64;
const PROBE_QUESTION = "What is 2 plus 3?";

/** A server-sent event with one piece of an answer. */
export const piece = (delta, finish_reason = null) =>
  `data: ${JSON.stringify({ object: "chat.completion.chunk", choices: [{ index: 0, delta, finish_reason }] })}\n\n`;

/** The numbered sources of a prompt's last message. */
export function parseSources(content) {
  const block = /<sources>\n(.*)<\/sources>/s.exec(content)?.[1] ?? "";
  const entries = block.matchAll(/\[(\d+)\] ([^\n]*):\n(.*?)(?=\n\n\[\d+\] [^\n]*:\n|$)/gs);
  return [...entries].map(([, number, heading, text]) => ({ number: Number(number), heading, text: text.trim() }));
}

/** One request. Nothing is sent before the first piece, not even headers, as with real servers. */
class Call {
  isClosed = false;
  completionTokens = 0;

  constructor({ headers }, response, body) {
    Object.assign(this, { headers, response, body });
    const contents = body.messages?.map(({ content }) => content) ?? [""];
    this.prompt = contents.join("\n");
    this.question = contents.at(-1).split("</sources>").at(-1).trim();
    this.sources = parseSources(contents.at(-1));
    this.promptTokens = Math.ceil(Buffer.byteLength(this.prompt) / 3);
    this.closed = once(response, "close").then(() => {
      this.isClosed = true;
    });
  }

  /** The mark, such as "[2]", of the first source that contains `text`; "" if there is none. */
  cite(text) {
    const source = this.sources.find((source) => source.text.includes(text));
    return source ? `[${source.number}]` : "";
  }

  /** Sends one HTTP chunk, and resolves when it has left. */
  raw(bytes) {
    if (!this.response.headersSent) this.response.writeHead(200, { "content-type": "text/event-stream" });
    return new Promise((resolve) => this.response.write(bytes, resolve));
  }

  /** Sends each text as one token. An object is sent as the `delta`, such as `{ reasoning_content: "…" }`. */
  write(...tokens) {
    for (const token of tokens) this.raw(piece(typeof token === "string" ? { content: token } : token));
    this.completionTokens += tokens.length;
    return this;
  }

  finish(reason = "stop", promptTokens = this.promptTokens) {
    const usage = { prompt_tokens: promptTokens, completion_tokens: this.completionTokens };
    this.raw(piece({}, reason));
    if (this.body.stream_options?.include_usage) this.raw(`data: ${JSON.stringify({ choices: [], usage })}\n\n`);
    this.response.end("data: [DONE]\n\n");
  }

  answer = (...tokens) => this.write(...tokens).finish();

  /** Cuts the connection, as a killed server does. */
  breakOff = () => this.raw("\n").then(() => this.response.destroy());

  json(body, status = 200) {
    this.response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  }

  refuse = (status, message, more) => this.json({ error: { code: status, message, ...more } }, status);
}

/** Scripts by the code that they must cause. `model_timeout` needs a short `timeout_seconds`. */
export const FAILURES = {
  model_timeout: () => undefined,
  model_broken: (call) => call.write("Half an ans").breakOff(),
  model_protocol: ({ response }) => response.writeHead(200, { "content-type": "text/html" }).end("<h1>Welcome</h1>"),
  model_key: (call) => call.refuse(401, "Invalid API Key", { type: "authentication_error" }),
  model_not_found: (call) => call.refuse(404, `model '${call.body.model}' not found`, { type: "not_found_error" }),
  model_wrong_path: ({ response }) => response.writeHead(404).end("404 page not found"),
  model_loading: (call) => call.refuse(503, "Loading model", { type: "unavailable_error" }),
  model_overloaded: (call) => call.refuse(429, "Too many requests"),
  model_quota: (call) => call.refuse(403, "user quota is not enough", { code: "insufficient_user_quota" }),
  model_context: (call) =>
    call.refuse(400, "the request exceeds the available context size, try increasing it", {
      type: "exceed_context_size_error",
      n_prompt_tokens: call.promptTokens,
      n_ctx: 512,
    }),
  model_truncated: (call) => call.write("From a cut prompt.").finish("stop", Math.ceil(call.promptTokens / 8)),
  model_reasoning_only: (call) => call.write({ reasoning_content: "Let me think." }).finish("length"),
  model_empty: (call) => call.answer({ role: "assistant", content: null }),
  model_error: (call) => call.refuse(500, "out of memory"),
};

/** Texts that share words or Chinese characters get similar vectors. */
export function embedWords(text) {
  const vector = Array(DIMENSIONS).fill(0.001);
  for (const word of text.toLowerCase().match(/[a-z0-9]+|\p{Script=Han}/gu) ?? []) {
    vector[createHash("sha256").update(word).digest()[0] % DIMENSIONS] += 1;
  }
  return vector;
}

export class ScriptedModel extends EventEmitter {
  constructor() {
    super();
    this.reset();
  }

  /** Answers what is held, forgets all requests and restores the default scripts. */
  reset() {
    this.release();
    /** All chat requests, oldest first. */
    this.calls = [];
    /** Answers the question that a node asks before it first uses a model. That request is not in `calls`. */
    this.probe = (call) => call.answer("Five.");
    /** If false, there is no list of models. */
    this.listsModels = true;
    /** All texts sent for embedding. */
    this.embedded = [];
    /** Returns a text's vector. If it throws, the whole batch gets status 500. */
    this.embed = embedWords;
    /** If set, every route but the list of models requires this key. */
    this.key = undefined;
  }

  /** `tls` is `{ key, cert }`. */
  async start(tls) {
    const handle = (request, response) => this.#handle(request, response);
    this.server = tls ? createTlsServer(tls, handle) : createServer(handle);
    this.server.keepAliveTimeout = 0;
    await once(this.server.listen(0, "127.0.0.1").unref(), "listening");
    this.server.on("connection", (socket) => socket.unref());
    this.origin = `${tls ? "https" : "http"}://127.0.0.1:${this.server.address().port}`;
    this.url = `${this.origin}/v1`;
    return this;
  }

  stop() {
    this.server.close();
    this.server.closeAllConnections();
  }

  /** Leaves chat requests unanswered until `next` or `release` takes them. */
  hold() {
    this.script = (call) => {
      this.held.push(call);
      this.emit("held");
    };
  }

  /** Takes the oldest held request, waiting for one if necessary. */
  async next() {
    while (this.held.length === 0) await once(this, "held", { signal: AbortSignal.timeout(60_000) });
    return this.held.shift();
  }

  /** Runs `script` for the held requests and all later ones. */
  release(script = (call) => call.answer("Scripted ", "answer", call.sources.length > 0 ? " [1]." : ".")) {
    this.script = script;
    for (const call of this.held ?? []) script(call);
    this.held = [];
  }

  async #handle(request, response) {
    const text = await readText(request).catch(() => undefined);
    if (text === undefined) return;
    const call = new Call(request, response, JSON.parse(text || "{}"));
    const route = `${request.method} ${request.url}`;
    if (route === "GET /v1/models" && this.listsModels) {
      return call.json({ object: "list", data: [{ id: CHAT_MODEL, meta: { n_ctx: 8192 } }, { id: EMBEDDING_MODEL }] });
    }
    if (this.key && request.headers.authorization !== `Bearer ${this.key}`) return FAILURES.model_key(call);
    if (route === "POST /v1/embeddings") return this.#answerEmbeddings(call);
    if (route !== "POST /v1/chat/completions") return FAILURES.model_wrong_path(call);
    if (call.question.endsWith(PROBE_QUESTION)) return this.probe(call);
    this.calls.push(call);
    await this.script(call);
  }

  #answerEmbeddings(call) {
    const input = [call.body.input].flat();
    this.embedded.push(...input);
    try {
      call.json({ object: "list", data: input.map((text, index) => ({ index, embedding: this.embed(text) })) });
    } catch (error) {
      call.refuse(500, error.message);
    }
  }
}
