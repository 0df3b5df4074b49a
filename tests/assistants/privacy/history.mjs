// A seeded random history, made on the server and noted in the oracle.
import { createHash } from "node:crypto";
import { createAssistant, createDesk, ifMatch } from "../setup.mjs";
import { placeOf } from "../user.mjs";
import { Oracle } from "./oracle.mjs";

const WRITES = ["post", "post", "reply", "attach", "link", "quote", "forward"];
const CHANGES = [...WRITES, "edit", "delete", "toggleMember", "toggleMember", "toggleAi", "changeKnowledge"];

export class History {
  oracle = new Oracle();
  conversations = [];
  users = [];
  #draws = 0;
  #words = 0;

  constructor(company, seed) {
    Object.assign(this, { company, seed, owner: company.owner });
  }

  pick(items) {
    return items[
      createHash("sha256")
        .update(`${this.seed} ${this.#draws++}`)
        .digest()
        .readUInt32BE() % items.length
    ];
  }

  /** Notes a new text, which the caller then sends. */
  newText(conversation, form) {
    const [handle, secret] = [`handle${++this.#words}x`, `secret${this.#words}x`];
    this.oracle.texts.push({ handle, secret, form, conversation, body: `${handle} ${secret}` });
    return this.oracle.texts.at(-1);
  }

  async start() {
    const { company, owner } = this;
    const conversation = (kind, members, id) => ({ id, kind, members: new Set(members), formerMembers: new Set() });
    for (const role of ["member", "member", "admin", "guest", "guest"]) {
      this.users.push(Object.assign(await company.addUser(role), { isGuest: role === "guest" }));
    }
    this.assistant = await createAssistant(owner.api, { guests: true });
    for (const kind of ["public", "private", "private", "private", "public", "private"]) {
      const members = this.users.filter(() => this.pick([true, false]));
      const channel = conversation(kind, [owner, ...members]);
      const { handle, body: topic } = this.newText(channel, "name");
      // A question can name only a channel whose name is no secret.
      if (this.conversations.length % 3 > 0) channel.handle = handle;
      channel.id = await owner.createChannel([...members, this.assistant], {
        kind,
        name: channel.handle ?? topic,
        topic,
      });
      this.conversations.push(channel);
    }
    this.channels = [...this.conversations];
    const [one, two, three] = this.users;
    const group = await one.api("POST", "/channels/group", { user_ids: [two.id, three.id] });
    this.conversations.push(
      conversation("group", [one, two, three], group.channel.id),
      conversation("direct", [one, two], await one.openDirect(two)),
    );

    for (const channel of this.channels.slice(0, 4)) channel.isEmbedded = true;
    const embedding_channel_ids = this.channels.slice(0, 3).map(({ id }) => id);
    await company.configure({
      embeddings: {},
      embedding_channel_ids,
      mcp_enabled: true,
      query_expansion: this.seed % 2 === 0,
      chat: { context_tokens: 16_384 },
    });
    this.deskKnowledge = [this.channels[3]];
    const desk = await createDesk(owner.api, {
      assistant_id: this.assistant.id,
      knowledge_channel_ids: [this.channels[3].id],
    });
    for (const user of this.users) {
      user.direct = conversation("direct", [user], await user.openDirect(this.assistant));
      user.case = conversation("private", [user], await user.openCase(desk));
    }
    const botChannels = this.channels.slice(0, 2);
    this.bot = Object.assign(await company.addBot(botChannels.map(({ id }) => id)), { isGuest: true });
    for (const { members } of botChannels) members.add(this.bot);
    await this.changeKnowledge();
    for (const place of this.conversations) await this.post(place);
    for (let step = 0; step < 30; step++) await this.change(WRITES);
    return this;
  }

  async change(kinds = CHANGES) {
    await this[this.pick(kinds)]();
    this.oracle.noteEmbeddable();
  }

  /** Changes do not wait for the index, so between these calls it may propose texts that are gone. */
  async untilIndexed() {
    await this.owner.indexed(
      await this.owner.sendFile(await this.owner.createChannel(), "last.txt", "barrier"),
      "barrier",
    );
  }

  pickMember = ({ members }) => this.pick([...members].filter((member) => member !== this.bot));

  /** A current text of a message in a conversation between people. */
  pickText(accept = () => true) {
    const isCurrent = ({ message, isReplaced }) => message && !message.isDeleted && !isReplaced;
    return this.pick(
      this.oracle.texts.filter(
        (text) => isCurrent(text) && this.conversations.includes(text.conversation) && accept(text),
      ),
    );
  }

  #pickOwnText = (forms) =>
    this.pickText(({ form, conversation, author }) => forms.includes(form) && conversation.members.has(author));

  async #send(conversation, form, send) {
    const text = this.newText(conversation, form);
    text.author = this.pickMember(conversation);
    text.message = await send(text);
  }

  post(place = this.pick(this.conversations)) {
    return this.#send(place, "message", ({ author, body }) => author.say(place.id, body));
  }

  reply() {
    const { conversation, message } = this.pickText(({ message }) => !message.root);
    const also_to_channel = this.pick([true, false, false]);
    return this.#send(conversation, "reply", async ({ author, body }) =>
      author.say(await author.openThread(message), body, { also_to_channel }),
    );
  }

  attach(place = this.pick(this.conversations)) {
    // Some files are too long for one prompt.
    const filler = "1234567890\n".repeat(this.pick([0, 0, 1_200]));
    return this.#send(place, "file", ({ author, body, secret }) =>
      author.sendFile(place.id, `${secret}.txt`, filler + body),
    );
  }

  link(place = this.pick(this.conversations)) {
    const { channel_id, seq } = this.pickText(({ message }) => !message.root).message;
    const url = `${this.company.installation.nodes[0].url}/c/${channel_id}?m=${seq}`;
    return this.#send(place, "link", ({ author, body }) => author.say(place.id, `${body} ${url}`));
  }

  quote() {
    const { conversation, message } = this.pickText();
    return this.#send(conversation, "quote", ({ author, body }) =>
      author.say(message.channel_id, body, { quote_seq: message.seq }),
    );
  }

  /** The copy belongs to its new conversation. The original's neighbours and later edits do not. */
  async forward() {
    const text = this.pickText(({ form }) => form !== "question");
    const author = this.pickMember(text.conversation);
    const conversation = this.pick(this.conversations.filter(({ members }) => members.has(author)));
    const message = await author.say(conversation.id, undefined, { forward: placeOf(text.message) });
    this.oracle.texts.push({ ...text, form: "forward", conversation, message, author });
  }

  async edit() {
    const old = this.#pickOwnText(["message", "reply", "quote", "edit"]);
    const { author, message } = old;
    await author.edit(message, Object.assign(this.newText(old.conversation, "edit"), { author, message }).body);
    old.isReplaced = true;
  }

  async delete() {
    const { author, message } = this.#pickOwnText(["message", "reply", "file", "forward", "edit", "question"]);
    await author.delete(message);
    message.isDeleted = true;
  }

  async toggleMember() {
    const [{ id, members, formerMembers }, user] = [this.pick(this.channels), this.pick(this.users)];
    if (members.delete(user)) {
      formerMembers.add(user);
      await this.pick([user, this.owner]).remove(id, user);
    } else {
      members.add(user);
      await this.owner.add(id, user);
    }
  }

  async toggleAi() {
    const closed = this.conversations.filter(({ isClosed }) => isClosed);
    const place = this.pick(closed.length < 2 ? this.conversations : closed);
    const [manager] = place.members;
    place.isClosed = !place.isClosed;
    await manager.allowAi(place.id, !place.isClosed);
  }

  async changeKnowledge() {
    this.knowledge = [this.pick(this.channels.slice(0, 3).filter(({ isClosed }) => !isClosed))];
    const update = { display_name: "Ada", guests: true, knowledge_channel_ids: [this.knowledge[0].id] };
    this.assistant = await this.owner.api(
      "PUT",
      `/admin/assistants/${this.assistant.id}`,
      update,
      ifMatch(this.assistant),
    );
  }
}
