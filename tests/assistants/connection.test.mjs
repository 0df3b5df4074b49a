// The settings, the admin's test, and everything that model servers are known to do.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { outcomeOf, refused, suite, times, until } from "./company.mjs";
import { CHAT_MODEL, DIMENSIONS, embedWords, FAILURES, piece, ScriptedModel } from "./scripted-model.mjs";
import { connectModel, ifMatch } from "./setup.mjs";
import { screensOf } from "./user.mjs";

const { test, company, installation, model, owner, assistant } = await suite();
const initial = await owner.get("/admin/ai");
const [user, direct] = await company.addAsker();

function askWith(script, question = "Hello") {
  model.script = script;
  return user.ask(direct, question);
}

test("AI is off until an admin turns it on", async () => {
  assert.deepEqual(
    [initial.enabled, initial.mcp_enabled, initial.concurrency, initial.daily_quota],
    [false, false, 2, 200],
  );
  await company.configure({ enabled: false });
  assert.equal(outcomeOf(await user.ask(direct, "Hello")), "ai_off");
  await refused(user.stream("/ai/translation", { channel_id: direct, text: "Hello" }), 409, "ai_off");
  assert.equal(model.calls.length, 0);
  assert.deepEqual((await company.testConnection()).failures, []);
});

test("settings are validated, and the URL is corrected", async () => {
  for (const url of [model.origin, `${model.url}/`, `${model.url}/chat/completions`]) {
    assert.equal((await company.configure({ chat: { url } })).chat.url, model.url);
  }
  const { url, models } = await owner.api("POST", "/admin/ai/models", { url: model.origin });
  assert.deepEqual([url, models[0]], [model.url, { id: CHAT_MODEL, context_tokens: 8192 }]);
  for (const bad of [
    { concurrency: 0 },
    { chat: { url: "" } },
    { chat: { context_tokens: 511 } },
    { chat: { timeout_seconds: 601 } },
  ]) {
    await refused(company.configure(bad), 422, "invalid_setting");
  }
  await refused(owner.api("PUT", "/admin/ai", { enabled: false }, ifMatch(initial)), 412, "stale_version");
});

test("the key and extra fields are sent, and the key never follows to another server", async () => {
  model.key = "sk-first";
  await company.configure({ chat: { key: model.key } });
  const extra = { chat_template_kwargs: { enable_thinking: false } };
  assert((await company.configure({ chat: { extra } })).chat.has_key);
  assert.equal(outcomeOf(await user.ask(direct, "Hello")), "done");
  assert.deepEqual(model.calls[0].body.chat_template_kwargs, extra.chat_template_kwargs);
  const other = await new ScriptedModel().start();
  assert(!(await connectModel(owner.api, other)).chat.has_key);
  await user.ask(direct, "Hello");
  assert.equal(other.calls[0].headers.authorization, undefined);
});

test("each failure has its own code, and its own sentence in both languages", async (t) => {
  const sentences = new Set();
  const askers = [await company.addAsker(), await company.addAsker({ locale: "zh-CN" })];
  const question = "A question that is long enough for a cut to show. ".repeat(40);
  for (const [code, script] of Object.entries(FAILURES)) {
    await t.test(code, async () => {
      await company.configure({ concurrency: 3, chat: { timeout_seconds: code === "model_timeout" ? 1 : 120 } });
      model.script = script;
      const asked = askers.map(([asker, channel]) => asker.ask(channel, question));
      const [english, chinese, { failures }] = await Promise.all([...asked, company.testConnection()]);
      assert.deepEqual([english, chinese].map(outcomeOf), [code, code]);
      assert.doesNotMatch(english.body, /\p{Script=Han}/u);
      assert.match(chinese.body, /\p{Script=Han}/u);
      assert.match(failures.join(), RegExp(`^\\w+: ${code}$`));
      assert.equal((await company.status()).last_error.code, code);
      sentences.add(english.body).add(chinese.body);
    });
  }
  assert.equal(sentences.size, 2 * Object.keys(FAILURES).length);
});

test("a server that is not allowed is never contacted, also by a redirect", async () => {
  const other = await new ScriptedModel().start();
  let connections = 0;
  other.server.on("connection", () => connections++);
  const location = `${other.url}/chat/completions`;
  assert.equal((await askWith(({ response }) => response.writeHead(307, { location }).end())).automatic.end, "failed");
  assert.equal((await owner.api("POST", "/admin/ai/models", { url: other.url })).failure.code, "model_not_allowed");
  await connectModel(owner.api, other);
  await owner.api("PATCH", "/settings/addresses", { allowed: [] }, ifMatch(await owner.get("/settings/addresses")));
  assert.equal(outcomeOf(await user.ask(direct, "Hello")), "model_not_allowed");
  assert.equal(connections, 0);
});

test("a certificate needs its CA, and a stopped server is unreachable", async () => {
  const [node] = installation.nodes;
  const pem = readFileSync(`${node.folder}/data/tls/node.pem`);
  const secure = await new ScriptedModel().start({ key: pem, cert: pem });
  await connectModel(owner.api, secure);
  assert.equal(outcomeOf(await user.ask(direct, "Hello")), "model_certificate");
  await owner.api("PATCH", "/settings/addresses", { ca_pem: node.ca }, ifMatch(await owner.get("/settings/addresses")));
  assert.equal(outcomeOf(await user.ask(direct, "Hello")), "done");
  secure.stop();
  assert.equal(outcomeOf(await user.ask(direct, "Hello")), "model_unreachable");
});

test("other forms of failures and ends are recognised", async () => {
  const message = "This model's maximum context length is 512 tokens. However, you requested 900 tokens.";
  const scripts = [
    ["model_context", (call) => call.json({ object: "error", type: "BadRequestError", message }, 400)],
    // SGLang, Xinference, one-api and RAGFlow.
    [
      "model_context",
      (call) => call.json({ message: "Input length (900 tokens) exceeds the maximum allowed length" }, 400),
    ],
    ["model_not_found", (call) => call.json({ detail: "Model not found in the model list, uid: chat" }, 400)],
    ["model_not_found", (call) => call.refuse(503, "当前分组 default 下对于模型 chat 无可用渠道")],
    ["model_error", (call) => call.json({ code: 102, message: "You don't own the chat" })],
    ["model_key", (call) => call.refuse(403, "Forbidden")],
    ["model_broken", (call) => call.write("Half").response.end()],
    ["model_broken", (call) => call.write("Half").response.end("data: [DONE]\n\n")],
    ["model_error", (call) => call.write("Half").response.end('data: {"error":{"message":"out of memory"}}\n\n')],
    ["model_protocol", (call) => call.write("").response.end("data: not JSON\n\n")],
    ["model_reasoning_only", (call) => call.write("<think>", "On and on").finish("length")],
    ["model_empty", (call) => call.answer(" \n")],
    ["cut", (call) => call.write("Half").finish("length")],
    ["done", (call) => call.write("No usage").response.end(piece({}, "stop"))],
  ];
  const outcomes = [];
  for (const [, script] of scripts) outcomes.push(outcomeOf(await askWith(script)));
  assert.deepEqual(
    outcomes,
    scripts.map(([outcome]) => outcome),
  );
});

const repeat = (send) => (call) => {
  const timer = setInterval(() => send(call), 20);
  void call.closed.then(() => clearInterval(timer));
};

test("silence after a piece, and reasoning without end, time out", async () => {
  await company.configure({ chat: { timeout_seconds: 1 } });
  for (const script of [(call) => call.write("Half"), repeat((call) => call.write({ reasoning: "more" }))]) {
    assert.equal(outcomeOf(await askWith(script)), "model_timeout");
  }
  await until("closed connections", () => model.calls.every(({ isClosed }) => isClosed));
});

test("a text without end is cut at the size of a message, and a line without end fails", async () => {
  const answer = await askWith(repeat((call) => call.write("没完没了".repeat(250))));
  assert.equal(outcomeOf(answer), "cut");
  assert(Buffer.byteLength(answer.body) <= 16_384);
  assert.match(answer.body, /^[没完了]{4000,}…?$/);
  assert.equal(outcomeOf(await askWith(repeat((call) => call.raw("x".repeat(200_000))))), "model_protocol");
  await until("closed connections", () => model.calls.every(({ isClosed }) => isClosed));
});

test("a stream may be split at every byte, with comments, CRLF and null content", async () => {
  const deltas = [{ role: "assistant", content: null }, { content: "<think>想</think>周五😀" }, { content: " é < b" }];
  const stream = `: ping\n\n${deltas.map((delta) => piece(delta)).join("")}`;
  for (const text of [stream, stream.replaceAll("\n", "\r\n").replaceAll("data: ", "data:")]) {
    const answer = await askWith(async (call) => {
      for (const byte of Buffer.from(text)) await call.raw(Buffer.of(byte));
      call.finish();
    });
    assert.equal(answer.body, "周五😀 é < b");
  }
});

test("every form of reasoning is dropped, and named by the admin's test", async () => {
  const forms = [
    ["field", [{ reasoning_content: "Hmm" }]],
    ["field", [{ reasoning: "Hmm", content: "" }]],
    ["tags", [..."\n<think>Hmm</think>\n\n"]],
    ["closing_tag", [..."Hmm\n</think>\n\n"]],
  ];
  for (const [form, tokens] of forms) {
    assert.equal((await askWith((call) => call.answer(...tokens, "Friday."))).body, "Friday.");
    assert.equal((await company.testConnection()).english.reasoning, form);
  }
});

test("reasoning without an opening tag is never shown or stored, also first thing after a restart", async () => {
  model.probe = (call) => call.answer("Hmm</think>Five.");
  await installation.nodes[0].stop();
  await installation.nodes[0].serve();
  const events = await user.listen();
  model.hold();
  const ends = {
    model_reasoning_only: (call) => call.finish("length"),
    stopped: (_, question) => user.stopAnswer(question),
    done: (call) => call.answer("</th", "ink>", "Friday"),
  };
  for (const [outcome, end] of Object.entries(ends)) {
    const question = await user.say(direct, "Hello");
    const call = (await model.next()).write("Let me see");
    await until("a part", () => events.parts(question).length > 0);
    await end(call, question);
    const answer = await user.answerTo(question);
    assert.equal(outcomeOf(answer), outcome);
    assert.doesNotMatch(answer.body + screensOf(events.parts(question)), /Let me/);
  }
});

test("a server may lack the list of models and the system role, and count only the last turn", async () => {
  model.listsModels = false;
  model.script = (call) =>
    call.body.messages[0].role === "system"
      ? call.json({ object: "error", message: "System role not supported", type: "BadRequestError" }, 400)
      : call.answer("Yes.");
  model.probe = model.script;
  assert.deepEqual((await company.testConnection()).failures, []);
  assert.equal((await user.ask(direct, "Hello")).body, "Yes.");
  assert.match(model.calls.at(-1).prompt, /^You are Ada/);

  await company.configure();
  model.calls = [];
  model.script = (call) =>
    call.write("Certainly. ".repeat(200)).finish("stop", call.body.messages.at(-1).content.length);
  model.probe = model.script;
  for (const question of ["Hello", "Why?"]) assert.equal(outcomeOf(await user.ask(direct, question)), "done");
  assert.equal(model.calls.length, 2);
});

for (const code of ["model_context", "model_truncated"]) {
  test(`after ${code} the sources are halved once`, async () => {
    await company.configure({ chat: { context_tokens: 2048 } });
    const channel = await owner.createChannel([assistant]);
    const notes = await owner.sayAll(
      channel,
      times(30, (index) => `Pump ${index} ${"needs a new seal and more oil. ".repeat(9)}`),
    );
    await owner.indexed(notes.at(-1));
    model.script = (call) => (model.calls.length === 1 ? FAILURES[code](call) : call.answer("Fits."));
    assert.equal((await owner.ask(channel, "@ada which pump?")).body, "Fits.");
    const [first, second] = model.calls;
    assert(first.promptTokens + (first.body.max_tokens ?? 0) <= 2048);
    assert(second.sources.length > 0 && second.sources.length <= Math.ceil(first.sources.length / 2));
    model.script = FAILURES[code];
    assert.equal(outcomeOf(await owner.ask(channel, "@ada which pump?")), code);
    assert.equal(model.calls.length, 4);
  });
}

test("the admin's test reports each step, and finds a context that is smaller than configured", async () => {
  await company.configure({ embeddings: {} });
  const { failures, english, chinese, context, embeddings } = await company.testConnection();
  assert.deepEqual(
    [failures, english.text, chinese.text, embeddings.dimensions],
    [[], "Scripted answer.", "Scripted answer.", DIMENSIONS],
  );
  assert(english.first_token_ms >= 0 && context.prompt_tokens > 2048);
  for (const size of [512, 2048]) {
    model.script = (call) => call.write("Yes.").finish("stop", Math.min(call.promptTokens, size));
    await company.configure({ chat: { context_tokens: size * 2 } });
    assert.deepEqual((await company.testConnection()).failures, ["context: model_truncated"], `${size} tokens`);
  }
});

test("embeddings find other words, skip a refused passage, follow the model and fall back to words", async () => {
  const reader = await company.addUser();
  const [channel, conversation] = [await owner.createChannel([reader]), await reader.openDirect(assistant)];
  await owner.sayAll(channel, ["Salaries arrive monthly", ...times(30, (index) => `Filler ${index}`), "Oversized"]);
  await owner.publish(channel, "Parking costs nothing");
  model.embed = (text) => {
    if (text.includes("Oversized")) throw new Error("input is too large to process. increase the physical batch size");
    return embedWords(/Salaries|工资/.test(text) ? "pay" : "other");
  };
  await company.configure({ embeddings: {}, embedding_channel_ids: [channel] });
  await company.untilEmbedded(32);
  assert((await reader.get(`/channels/${channel}/ai`)).embedded);
  await reader.ask(conversation, "工资几号发？");
  assert.equal(model.calls.at(-1).cite("Salaries"), "[1]");
  model.embedded = [];
  await company.configure({ embeddings: { model: "newer" }, embedding_channel_ids: [channel] });
  await until("new vectors", () => model.embedded.some((text) => text.includes("Salaries")));
  model.embed = () => assert.fail("out of memory");
  assert.equal(outcomeOf(await reader.ask(conversation, "Parking?")), "done");
  assert(model.calls.at(-1).cite("costs nothing"));
});
