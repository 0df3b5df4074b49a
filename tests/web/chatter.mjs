// A person who keeps sending messages in an open conversation, every third with a file, and notes every error that the page shows.
import { setTimeout } from "node:timers/promises";
import { attach } from "./browser.mjs";

const PAUSE_MS = 1_500;
const FILE_EVERY = 3;

function watchFailures() {
  new MutationObserver(() => {
    for (const found of document.querySelectorAll('[role="alert"], [data-unsent="failed"]')) globalThis.noteProblem(found.textContent);
  }).observe(document, { childList: true, subtree: true, attributeFilter: ["data-unsent"] });
}

export class Chatter {
  /** The messages that the page has confirmed. */
  sent = [];
  problems = [];
  #stopped = false;
  #running;

  /** The contents of the files that belong to a message. */
  static filesOf = (body) => (body.endsWith("with a file") ? [`${body}，附件\n`.repeat(2_000)] : []);

  static async start(page, name) {
    const chatter = Object.assign(new Chatter(), { page, name });
    page.on("pageerror", (error) => chatter.problems.push(String(error)));
    page.on("load", () => chatter.#stopped || chatter.problems.push("the page has reloaded itself"));
    await page.exposeFunction("noteProblem", (text) => chatter.problems.push(text));
    await page.addInitScript(watchFailures);
    await chatter.visit(page.url());
    return chatter;
  }

  /** Loads the chat from this address, between two messages. */
  async visit(url) {
    await this.stop();
    await this.page.goto(url);
    this.#stopped = false;
    this.#running = this.#chat().catch((error) => this.problems.push(String(error)));
  }

  async stop() {
    this.#stopped = true;
    await this.#running;
  }

  shows = (body) => this.page.getByRole("log").locator("article[data-seq]").filter({ hasText: body }).waitFor();

  /** Waits until more messages, one of them with a file, are confirmed. */
  async sendsMore(until) {
    const count = this.sent.length + FILE_EVERY;
    await until(`messages of ${this.name}`, () => {
      if (this.problems.length > 0) throw new Error(`${this.name} saw: ${this.problems[0]}`);
      return this.sent.length >= count;
    });
  }

  async #chat() {
    const composer = this.page.locator(".ch-composer textarea");
    while (!this.#stopped) {
      const number = this.sent.length + 1;
      const body = `${this.name} says ${number}, ${number % FILE_EVERY === 1 ? "with a file" : "in words"}`;
      for (const content of Chatter.filesOf(body)) {
        const name = `${this.name}-${number}.txt`;
        await attach(this.page, { name, mimeType: "text/plain", buffer: Buffer.from(content) });
        await this.page.locator(".fi-tray li").waitFor();
      }
      await composer.fill(body);
      await composer.press("Enter");
      await this.shows(body);
      this.sent.push(body);
      await setTimeout(PAUSE_MS);
    }
  }
}
