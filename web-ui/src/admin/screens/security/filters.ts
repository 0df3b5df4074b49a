// The filters of the audit log as they stand in the address, and as the server wants them. Times are in the address in UTC, so
// that a link means the same everywhere.
import { toApiError } from "../../../api/errors";
import type { Params } from "../../address";
import type { Trail } from "./calls";

export const FILTERS = ["actor", "action", "target_kind", "target", "from", "to", "site"] as const;
export type FilterName = (typeof FILTERS)[number];

const timeOf = (text: string | undefined): number | undefined => {
  const ms = text ? Date.parse(text) : Number.NaN;
  return Number.isNaN(ms) ? undefined : ms;
};

export function trailOf(params: Params): Trail {
  const [from_ms, to_ms] = [timeOf(params.from), timeOf(params.to)];
  return {
    ...(params.actor ? { actor: params.actor } : {}),
    ...(params.action ? { action: params.action } : {}),
    ...(params.target_kind ? { target_kind: params.target_kind } : {}),
    ...(params.target ? { target: params.target } : {}),
    ...(params.site ? { site: params.site } : {}),
    ...(from_ms === undefined ? {} : { from_ms }),
    ...(to_ms === undefined ? {} : { to_ms }),
  };
}

const two = (value: number) => String(value).padStart(2, "0");

/** For a field of the browser, in the time of this device: `2026-11-21T14:05`. */
export function toField(text: string | undefined): string {
  const ms = timeOf(text);
  if (ms === undefined) return "";
  const at = new Date(ms);
  const day = `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())}`;
  return `${day}T${two(at.getHours())}:${two(at.getMinutes())}`;
}

/** For the address: `2026-11-21T13:05Z`. */
export function fromField(text: string): string {
  const ms = timeOf(text);
  return ms === undefined ? "" : `${new Date(ms).toISOString().slice(0, 16)}Z`;
}

/** The filter that the server could make nothing of, as it names it; null: something else is wrong. */
export function misfit(error: unknown): FilterName | null {
  const { code, message } = toApiError(error);
  if (!error || code !== "invalid_query") return null;
  if (message.startsWith("from_ms")) return "to";
  if (message.startsWith("there is no act")) return "action";
  if (message.startsWith("there is no kind")) return "target_kind";
  return FILTERS.find((name) => message.startsWith(`${name}:`)) ?? null;
}
