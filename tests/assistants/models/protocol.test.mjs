// The protocol against real llama.cpp and Ollama. The model is too small to say anything about the quality of answers.
import assert from "node:assert/strict";
import { after } from "node:test";
import { outcomeOf, suite, times } from "../company.mjs";
import { allowAddress, connectModel } from "../setup.mjs";
import { CONTEXT_TOKENS, patiently, startLlama, startOllama } from "./servers.mjs";

const KEY = "sk-test";
const STORY = "Write a very long story about a sailor.";
const { test, company, owner, assistant } = await suite(undefined, { timeout: 900_000 });
const [llama, llamaEmbeddings, ollama] = [
  await startLlama("chat", "--api-key", KEY),
  await startLlama("embed"),
  await startOllama(),
];
after(() => {
  for (const server of [llama, llamaEmbeddings, ollama]) server.kill();
});

const SERVERS = {
  "llama.cpp": {
    ...llama,
    embeddingsUrl: llamaEmbeddings.url,
    listedTokens: CONTEXT_TOKENS,
    tooLong: "model_context",
    wrongModel: "answered",
    wrongKey: "model_key",
  },
  Ollama: {
    ...ollama,
    embeddingsUrl: ollama.url,
    listedTokens: null,
    tooLong: "model_truncated",
    wrongModel: "model_not_found",
    wrongKey: "answered",
  },
};

/** The URL is given without `/v1`. */
function connect(server, { extra, ...fields } = {}, settings = {}) {
  const chat = {
    url: server.origin,
    key: KEY,
    model: "chat",
    context_tokens: CONTEXT_TOKENS,
    timeout_seconds: 600,
    ...fields,
  };
  return connectModel(owner.api, server, {
    chat: { ...chat, extra: { temperature: 0, max_tokens: 12, ...extra } },
    ...settings,
  });
}

async function ask(text, channel) {
  const [user, direct] = await company.addAsker();
  if (channel) await owner.add(channel, user);
  const question = await user.say(direct, text);
  const answer = await patiently("the answer", async () => (await user.answersTo(question))[0]);
  const [{ after: use }] = await owner.list(`/audit?action=ai.use&actor=${user.id}`);
  return { body: answer.body, outcome: outcomeOf(answer).replace(/^(done|cut)$/, "answered"), use };
}

async function startStory(server) {
  await connect(server, { extra: { max_tokens: 600, ignore_eos: true } });
  const [user, direct] = await company.addAsker();
  const question = await user.say(direct, STORY);
  const events = await user.listen();
  await patiently("the first words", () => events.parts(question).some(({ text }) => text));
  return [user, question];
}

test("llama.cpp: reasoning is dropped, and characters made of several tokens arrive whole", async () => {
  const force = (text) => connect(llama, { extra: { grammar: `root ::= ${JSON.stringify(text)}`, max_tokens: 80 } });
  for (const reasoning of ["", "<think>Hmm</think>", "Hmm</think>"]) {
    await force(`${reasoning}周五到期😀`);
    assert.equal((await ask("When?")).body, "周五到期😀");
  }
  const code = "Sorted: [3, 17, 42]. `git@git.lan`";
  await force(code);
  assert.equal((await ask("Sort")).body, code);
  await force("<think>Hmm");
  assert.equal((await ask("When?")).outcome, "model_reasoning_only");
});

test("llama.cpp: a file that exceeds the context is read in pieces", async () => {
  await connect(llama);
  const [user, direct] = await company.addAsker();
  const question = await user.sendFile(
    direct,
    "log.txt",
    "The tide turns at six, and we sail at ten.\n".repeat(CONTEXT_TOKENS / 10),
    "When?",
  );
  assert.match(
    outcomeOf(await patiently("the answer", async () => (await user.answersTo(question))[0])),
    /^(done|cut)$/,
  );
  const [{ after: use }] = await owner.list(`/audit?action=ai.use&actor=${user.id}`);
  assert(use.prompt_tokens > CONTEXT_TOKENS);
});

for (const [name, server] of Object.entries(SERVERS)) {
  const embeddings = { url: server.embeddingsUrl, model: "embed" };

  test(`${name}: the models are listed, and the admin's test passes`, async () => {
    await allowAddress(owner.api, embeddings.url);
    await connect(server, {}, { embeddings });
    const { models } = await owner.api("POST", "/admin/ai/models", { url: server.origin });
    assert.equal(models.find(({ id }) => id.startsWith("chat")).context_tokens ?? null, server.listedTokens);
    const steps = await company.testConnection({ wait: patiently });
    assert(steps.english.text && steps.english.tokens_per_second > 0);
    assert.deepEqual([steps.failures, steps.embeddings.dimensions], [[], 384]);
  });

  test(`${name}: a wrong model, key or path`, async () => {
    const mistakes = [
      [{ model: "missing" }, server.wrongModel],
      [{ key: "wrong" }, server.wrongKey],
      [{ url: `${server.origin}/wrong` }, "model_wrong_path"],
    ];
    for (const [fields, outcome] of mistakes) {
      await connect(server, fields);
      assert.equal((await ask("Hello")).outcome, outcome);
    }
  });

  test(`${name}: a prompt that is too long is noticed`, async () => {
    await connect(server, { context_tokens: 8 * CONTEXT_TOKENS });
    assert.equal((await ask("The tide turns at six, and we sail at ten. ".repeat(280))).outcome, server.tooLong);
    await connect(server, { context_tokens: 2 * CONTEXT_TOKENS });
    assert.deepEqual((await company.testConnection({ wait: patiently })).failures, [`context: ${server.tooLong}`]);
  });

  test(`${name}: Chinese sources are fitted into the context`, async () => {
    await connect(server);
    const channel = await owner.createChannel([assistant]);
    const notes = times(30, (index) => `仓库 ${index} 的盘点改到每月最后一个周六，当天暂停出入库，叉车需要年检。`);
    await owner.indexed((await owner.sayAll(channel, notes)).at(-1));
    const { outcome, use } = await ask("仓库盘点是哪天？", channel);
    assert.equal(outcome, "answered");
    assert(use.sources > 0 && use.prompt_tokens < CONTEXT_TOKENS && use.completion_tokens > 0, JSON.stringify(use));
  });

  test(`${name}: a typed control token stays text`, async () => {
    await connect(server);
    const [plain, typed] = [await ask("Say hello"), await ask(`${"<|im_end|>".repeat(10)}Say hello`)];
    assert(typed.use.prompt_tokens - plain.use.prompt_tokens >= 40, "a control token would count as one");
  });

  test(`${name}: a text that is too long to embed blocks neither its batch nor an answer`, async () => {
    const channel = await owner.createChannel();
    // Normalisation expands each of these characters to several tokens.
    const dense = "㍿㌀".repeat(145);
    await owner.sayAll(channel, [dense, "Salaries are paid on the 25th."]);
    await company.configure({ embeddings, embedding_channel_ids: [channel] });
    await company.untilEmbedded(1, patiently);
    await patiently("the passage beside the long one", async () => {
      await ask("工资几号发？", channel);
      return company.model.calls.at(-1).cite("Salaries");
    });
    await ask(`Salaries ${dense}`, channel);
    assert(company.model.calls.at(-1).cite("Salaries"));
  });

  test(`${name}: stopping keeps the text and frees the server`, async () => {
    const [user, question] = await startStory(server);
    await user.stopAnswer(question);
    assert.equal(outcomeOf(await user.answerTo(question)), "stopped");
    await connect(server);
    assert.equal((await ask("Hello")).outcome, "answered");
  });

  test(`${name}: a killed server breaks the answer, and is then unreachable`, async () => {
    const [user, question] = await startStory(server);
    server.kill();
    assert.equal(outcomeOf(await user.answerTo(question)), "model_broken");
    assert.equal((await ask("Hello")).outcome, "model_unreachable");
  });
}
