// What the page asks about updates. Each machine is updated by itself, so what changes something goes to its own address; how it stands
// is asked through the one that answers, because a browser may reach only that one.
import { http, unwrap } from "../../../api/client";
import { askNode, sendFile } from "../../node";
import type { Update } from "./types";

const ROUTE = "/admin/update";
/** A new file is read whole before the answer. */
const LOOK_MS = 20_000;
/** A mirror may be slow. */
const FETCH_MS = 60_000;
const ACT_MS = 20_000;

/** How it stands on machine `number` of a pair, or on the one that is asked. */
export const look = (node: string, number?: number) =>
  askNode<Update>(node, number === undefined ? ROUTE : `${ROUTE}?node=${number}`, { waitMs: LOOK_MS });

/** The same on whichever node of a cluster serves. */
export const lookAnywhere = async () => (await unwrap(http.GET(`/api/v1${ROUTE}`))) as Update;

const post = (path: string, waitMs: number) => (node: string) =>
  askNode<Update>(node, `${ROUTE}${path}`, { method: "POST", waitMs });
export const lookForNew = post("/look", FETCH_MS);
export const accept = post("/accept", ACT_MS);
export const goBack = post("/back", ACT_MS);

export interface Wish {
  version: string;
  allow_downgrade: boolean;
  without_backup: boolean;
}
export const begin = (node: string, body: Wish) =>
  askNode<Update>(node, ROUTE, { method: "POST", body, waitMs: ACT_MS });

export const forget = (node: string) => askNode<Update>(node, `${ROUTE}/bundle`, { method: "DELETE", waitMs: ACT_MS });
export const upload = (node: string, sending: Parameters<typeof sendFile>[2]) =>
  sendFile<Update>(node, `${ROUTE}/bundle`, sending);
