// Handles each press in the bot's queue once. See "Presses" in DESIGN.md.
import { type Connection, isTemporary } from "./connection.js";
import { ApiError, hasCode } from "./errors.js";
import type { Outbox } from "./outbox.js";
import type { Serial } from "./serial.js";
import type { Completion, Page, Press } from "./types.js";

export const WAKE_EVENTS = ["press.created", "resync", "channel.created"];
const RESULTS_MAX = 1_000;
const COMPLETION_FIELDS = ["outcome", "notice", "body", "actions"];
const NOT_UPDATED = "The bot handled this, but could not update the message.";
const NOT_UPDATED_ZH = "机器人已处理，但未能更新这条消息。";

interface Result {
  number: number;
  id: string;
  completion: Completion;
}

/** The completion, and what to try if the server refuses it. The outcome stays, because the handler did run. */
function fallbacksOf(press: Press, completion: Completion): Completion[] {
  const { body, actions } = completion;
  const outcome = completion.outcome === "failed" || completion.outcome === "superseded" ? completion.outcome : "done";
  if (body === undefined && actions === undefined) return [completion, { outcome }];
  const notUpdated = press.user.locale === "zh-CN" ? NOT_UPDATED_ZH : NOT_UPDATED;
  const bare: Completion = { outcome, notice: outcome === "done" ? notUpdated : undefined };
  const removal = actions?.buttons?.length === 0 ? [{ ...bare, actions: { buttons: [] } }] : [];
  return [completion, { outcome, body, actions }, ...removal, bare];
}

function toCompletion(value: unknown): Completion | undefined {
  if (value == null) return {};
  if (typeof value !== "object") return;
  if (!("actions" in value) && Object.keys(value).some((name) => !COMPLETION_FIELDS.includes(name))) return;
  try {
    return JSON.parse(JSON.stringify({ ...value }));
  } catch {
    return undefined;
  }
}

export class Presses {
  private readonly results: Result[] = [];
  private due = false;
  private running = false;

  /** All handlers run in `turns`. */
  constructor(
    private readonly connection: Connection,
    private readonly outbox: Outbox,
    private readonly turns: Serial,
    private readonly handler: (press: Press) => unknown,
  ) {
    for (;;) {
      const result = connection.store.load<Result>(`press-${this.results.length}`);
      if (!result) break;
      this.results.push(result);
    }
  }

  async fetch(): Promise<Press[]> {
    try {
      return (await this.connection.json<Page<Press>>("GET", "/presses", { site: null })).items;
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 404)) throw error;
      throw new ApiError({
        code: "unsupported",
        status: 404,
        detail: "Buttons need a server of version 0.3 or later.",
      });
    }
  }

  async wake(): Promise<void> {
    this.due = true;
    if (this.running) return;
    this.running = true;
    while (this.due && !this.connection.failure) {
      this.due = false;
      await this.drain().catch((error) => {
        if (hasCode(error, "unsupported")) return this.connection.onError(error);
        this.due = true;
        return this.connection.recover(error);
      });
    }
    this.running = false;
  }

  private async drain(): Promise<void> {
    let tried: string[] = [];
    for (;;) {
      // Any handler may change a message, so each press is fetched in its own turn.
      const next = await this.turns.run(async () => {
        const { site } = this.connection.nodes;
        const listed = await this.fetch();
        // A press that cannot be completed waits for the next wake-up.
        tried = tried.filter((id) => listed.some((press) => press.id === id));
        const press = listed.find(({ id }) => !tried.includes(id));
        return press && { press, site, completion: await this.decide(press) };
      });
      if (!next) return;
      tried.push(next.press.id);
      await this.complete(next.press, next.completion, next.site);
    }
  }

  private async decide(press: Press): Promise<Completion> {
    if (press.superseded) return { outcome: "superseded" };
    const known = this.results.find(({ id }) => id === press.id);
    if (known) return known.completion;
    const number = Math.max(0, ...this.results.map((result) => result.number + 1));
    const result = { number, id: press.id, completion: await this.runHandler(press) };
    this.results[number % RESULTS_MAX] = result;
    this.connection.store.save(`press-${number % RESULTS_MAX}`, result);
    return result.completion;
  }

  private async runHandler(press: Press): Promise<Completion> {
    this.connection.checkOpen();
    try {
      const completion = toCompletion(await this.handler(press));
      if (completion) return completion;
      const detail = "A press handler returns nothing, or JSON with only outcome, notice, body and actions.";
      this.connection.onError(new ApiError({ code: "invalid_completion", detail }));
      return {};
    } catch (error) {
      // A press that was interrupted by `close` comes again at the next start.
      this.connection.checkOpen();
      this.connection.onError(error);
      return { outcome: "failed" };
    }
  }

  private async complete(press: Press, completion: Completion, site: number | null): Promise<void> {
    const path = `/presses/${encodeURIComponent(press.id)}/complete`;
    for (const body of fallbacksOf(press, completion)) {
      try {
        await this.connection.send("POST", path, { body, repeatable: true, site });
        return this.outbox.noteUpdate(press.message, body);
      } catch (error) {
        if (hasCode(error, "press_not_found")) return;
        if (!(error instanceof ApiError) || [0, 401].includes(error.status) || isTemporary(error)) throw error;
        if (body === completion) this.connection.onError(error);
      }
    }
  }
}
