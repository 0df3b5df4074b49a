// What the search asks of the server.
import { http, unwrap } from "../api/client";
import type { components } from "../api/schema";

export type Answer = components["schemas"]["SearchAnswer"];
export type Hit = components["schemas"]["SearchHit"];

interface SearchOptions {
  limit: number;
  /** Where the page before ended. */
  before?: string | undefined;
  /** Also in public channels that one has not joined. */
  unjoined?: boolean;
}

/** One page of what is found, the newest first. */
export const search = (q: string, { limit, before, unjoined }: SearchOptions): Promise<Answer> => {
  const time_zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const query = {
    q,
    limit,
    ...(before ? { before } : {}),
    ...(time_zone ? { time_zone } : {}),
    ...(unjoined ? { include_unjoined: true } : {}),
  };
  return unwrap(http.GET("/api/v1/search", { params: { query } }));
};
