// The latest change that the server refused for lack of a second person. The console offers to request its approval.
import { shared } from "../ui/shared";

export interface RefusedChange {
  method: string;
  /** Without `/api/v1`, with the query. */
  path: string;
  body: unknown;
}

export const refusedChange = shared<RefusedChange | null>(null);

export function noteRefusal(problem: unknown, change: RefusedChange): void {
  const { code } = (problem ?? {}) as { code?: string };
  // The change must not be replaced while the user types the reason for it.
  if (code === "second_person_required" && !refusedChange.get()) refusedChange.put(change);
}
