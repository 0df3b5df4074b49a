// Brings the query cache up to date after events were lost or messages have expired.
import type { QueryClient } from "@tanstack/react-query";
import { toApiError } from "../api/errors";

export async function refreshQueries(queries: QueryClient): Promise<void> {
  // A result that is not shown now would appear for a moment later. An entry without a request is the user's draft.
  queries.removeQueries({
    predicate: (query) => query.getObserversCount() === 0 && query.options.queryFn !== undefined,
  });
  await queries.invalidateQueries();
  // A failed query keeps its previous result, even if that no longer exists.
  await queries.resetQueries({
    predicate: ({ state }) =>
      state.data !== undefined && state.error !== null && toApiError(state.error).status === 404,
  });
}
