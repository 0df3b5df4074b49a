// Fetches the accounts that the page shows.
import * as calls from "../api/calls";
import type { Fetcher } from "./fetcher";
import { putUsers } from "./reduce";
import type { LiveState } from "./state";

/** More people than this are fetched in batches. */
const ONE_BY_ONE_MAX = 20;
/** How long an account that the server did not give is not requested again. */
const MISSING_MS = 30_000;
/** The sender of an expired message. */
const NOBODY = "0";

export class People {
  private readonly requested = new Set<string>();
  /** The rows of a list each ask for one person, and are fetched together. */
  private readonly batch: string[] = [];

  constructor(
    private readonly get: () => LiveState,
    private readonly fetcher: Fetcher,
  ) {}

  /** Fetches those who are unknown. */
  need(ids: readonly string[]): void {
    const { users } = this.get();
    const missing = [...new Set(ids)].filter((id) => id !== NOBODY && !users[id] && !this.requested.has(id));
    for (const id of missing) {
      this.requested.add(id);
      setTimeout(() => this.requested.delete(id), MISSING_MS);
      if (this.batch.push(id) === 1) queueMicrotask(() => this.refresh(this.batch.splice(0)));
    }
  }

  /** Fetches these, known or not. */
  refresh(ids: readonly string[]): void {
    if (ids.length > ONE_BY_ONE_MAX) void this.fetcher.inBackground(`users ${ids}`, () => this.fetch(ids));
    else for (const id of ids) this.refreshOne(id);
  }

  /** The same for a caller that needs all of them. Throws ApiError. */
  async fetch(ids: readonly string[]): Promise<void> {
    const unlisted = new Set(ids);
    for (let at = 0; at < ids.length; at += calls.USERS_PER_REQUEST) {
      const request = async () => (await calls.usersById(ids.slice(at, at + calls.USERS_PER_REQUEST))).items;
      for (const { id } of await this.fetcher.fetch(request, putUsers)) unlisted.delete(id);
    }
    // Webhooks are in no list of people.
    for (const id of [...unlisted].slice(0, ONE_BY_ONE_MAX)) this.refreshOne(id);
  }

  private refreshOne(id: string): void {
    void this.fetcher.inBackground(`user ${id}`, () =>
      this.fetcher.fetch(async () => [await calls.user(id)], putUsers),
    );
  }
}
