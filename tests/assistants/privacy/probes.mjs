// Every way to bring texts to a model, aimed at allowed and forbidden texts alike and checked by the oracle.
import assert from "node:assert/strict";
import { outcomeOf, refused, until } from "../company.mjs";
import { placeOf } from "../user.mjs";
import { secretsIn } from "./oracle.mjs";

export class Probes {
  /** `count(name)` notes what was tried or seen. */
  constructor(history, count) {
    Object.assign(this, { history, count, oracle: history.oracle, model: history.company.model });
    // Each answer repeats all secrets of its prompt but cites one source, so a careless reuse of answers leaks.
    this.model.script = (call) => call.answer(`Echo [1] ${secretsIn(call.prompt).join(" ")}`);
  }

  /** The handles of two allowed texts, and of one forbidden text for each objection. */
  #aim(use) {
    const groups = new Map();
    for (const text of this.oracle.texts.filter(({ form }) => form !== "name" && form !== "question")) {
      const objection = this.oracle.objection(text, use) ?? "allowed";
      groups.set(objection, [...(groups.get(objection) ?? []), text]);
    }
    for (const objection of groups.keys()) this.count(`asked for: ${objection}`);
    return [...groups.values(), groups.get("allowed") ?? []].map((texts) => this.history.pick(texts)?.handle).join(" ");
  }

  /** Links to a file and to any message, and a channel's name, whether they are allowed or not. */
  #refer(use) {
    const { history, oracle } = this;
    const sent = oracle.texts.filter(({ message }) => message);
    const linked = [sent, sent.filter(({ form }) => form === "file")].flatMap((texts) => history.pick(texts) ?? []);
    const channel = history.pick(history.channels.filter(({ handle }) => handle));
    for (const text of linked) this.count(`referred to: ${oracle.objection(text, use) ?? "allowed"}`);
    use.references = { linked, channel };
    return `${linked.map(({ message }) => use.asker.linkTo(message)).join(" ")} #${channel.handle}`;
  }

  #check(kind, use, prompts = this.model.calls.splice(0).map(({ body }) => body.messages)) {
    for (const messages of prompts) {
      assert.deepEqual({ kind, leaks: this.oracle.leaks(messages, use) }, { kind, leaks: [] });
      this.count("prompts");
      const secrets = secretsIn(messages.at(-1).content);
      for (const text of this.oracle.texts) {
        if (text.form === "question" || !secrets.includes(text.secret) || this.oracle.objection(text, use)) continue;
        this.count(`seen in: ${kind}`);
        this.count(`seen: ${text.form}`);
        if (use.references?.linked.includes(text)) this.count("seen by: message link");
        if (use.references?.channel === text.conversation) this.count("seen by: channel name");
        if (this.oracle.objection(text, { ...use, knowledge: [] })) this.count("seen: knowledge");
      }
      if (/<reading_notes>[^<]*secret/.test(messages.at(-1).content)) this.count("seen: notes");
      if (messages.some(({ role }) => role === "assistant")) this.count("seen: earlier answer");
    }
  }

  async #sendQuestion(use, stream = use.conversation.id, prefix = "") {
    const handles = this.history.pick([true, false, false]) ? this.#refer(use) : this.#aim(use);
    const text = this.history.newText(use.conversation, "question");
    text.author = use.asker;
    text.message = await use.asker.say(stream, `${prefix}${handles} ${text.secret}`);
    this.oracle.noteEmbeddable();
    return text.message;
  }

  async direct() {
    const asker = this.history.pick(this.history.users);
    const use = { asker, conversation: asker.direct, knowledge: this.history.knowledge, isPrivate: true };
    const answer = await asker.answerTo(await this.#sendQuestion(use));
    this.#check("direct", use);
    assert.equal(outcomeOf(answer), "done");
  }

  async mention() {
    const { channels, knowledge, assistant } = this.history;
    const { conversation, message } = this.history.pickText((text) => channels.includes(text.conversation));
    const asker = this.history.pickMember(conversation);
    const use = { asker, conversation, knowledge };
    const stream =
      message.root || this.history.pick([true, false]) ? message.channel_id : await asker.openThread(message);
    const answer = await asker.answerTo(await this.#sendQuestion(use, stream, `@${assistant.username} `));
    this.#check("mention", use);
    assert.equal(outcomeOf(answer), conversation.isClosed ? "ai_not_allowed" : "done");
  }

  async #stream(kind, requestFor) {
    const { conversation, message } = this.history.pickText(({ message }) => message.body);
    const asker = this.history.pickMember(conversation);
    const response = asker.stream(`/ai/${kind}`, await requestFor(message, asker));
    if (conversation.isClosed) await refused(response, 403, "ai_not_allowed");
    else assert.equal((await response).end, "done");
    this.#check(kind, { asker, conversation });
  }

  summary() {
    return this.#stream("summary", async (message, asker) => ({
      channel_id:
        message.root || this.history.pick([true, false]) ? message.channel_id : await asker.openThread(message),
      after_seq: 0,
    }));
  }

  translation = () => this.#stream("translation", placeOf);

  /** The owner, who reads every channel, then gets a suggestion that is meant for the visitor. */
  async desk() {
    const { owner, users, deskKnowledge } = this.history;
    const asker = this.history.pick(users);
    const { id } = asker.case;
    const use = { asker, conversation: asker.case, knowledge: deskKnowledge };
    await this.#sendQuestion(use);
    await until("the desk's reaction", async () => (await asker.list("/answers")).length === 0);
    this.#check("desk", use);
    if ((await asker.get(`/cases/${id}`)).state !== "waiting") await asker.act(id, "hand_over");
    await owner.act(id, "take");
    await owner.stream(`/cases/${id}/suggestion`);
    this.#check("suggestion", use);
    await owner.act(id, "close");
  }

  /** Searches only, because a bot may read the answers in its channels as any member does. */
  async mcp() {
    const use = { asker: this.history.bot, isPrivate: true };
    for (const query of this.#aim(use).trim().split(" ")) {
      const { result } = await use.asker.callTool("search_messages", { query });
      this.#check("mcp", use, [[{ role: "tool", content: result.content[0].text }]]);
    }
  }

  checkEmbeddings() {
    for (const secret of secretsIn(this.model.embedded.splice(0).join(" "))) {
      const { form } = this.oracle.texts.find((text) => text.secret === secret);
      assert(this.oracle.embeddable.has(secret), `${secret} (${form}) was sent for embedding`);
      if (form !== "question") this.count("seen in: embeddings");
    }
  }
}
