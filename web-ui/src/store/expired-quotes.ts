// Drafts store the message that they quote. This removes it once it has expired, also if the page was closed then.

import { toApiError } from "../api/errors";
import { isThisSite } from "../api/site";
import { message } from "../threads/calls";
import type { LiveStore } from "./live";
import { channelOf } from "./place";

export async function dropExpiredQuotes(store: LiveStore): Promise<void> {
  for (const [id, { quote, quote_site }] of Object.entries(store.get().beside)) {
    if (!quote || !isThisSite(quote_site) || !store.get().channels[channelOf(quote)]?.channel.first_seq) continue;
    const isGone = await message(quote.channel_id, quote.seq).then(
      ({ expired }) => expired,
      (cause) => toApiError(cause).status === 404 || Promise.reject(cause),
    );
    if (isGone && !store.stopped && store.get().beside[id]?.quote === quote) store.accompany(id, { quote: undefined });
  }
}
