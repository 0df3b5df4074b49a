// What previews of linked messages ask of the server: one request for all that a page has.
import { http, unwrap } from "../api/client";
import type { components } from "../api/schema";

export type Found = components["schemas"]["Linked"];

export const linked = (places: readonly string[]) =>
  unwrap(http.GET("/api/v1/linked", { params: { query: { at: places.join(",") } } }));
