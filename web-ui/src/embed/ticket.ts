// Gets a one-time ticket, from the parent page or from a web view's address, and exchanges it for a session token.
import { http, unwrap } from "../api/client";
import { ApiError } from "../api/errors";
import { setToken } from "../api/session";
import { noteEmbeddedUser } from "../session/embedded";
import { forgetEmbedded } from "../session/forget";
import { isWebView } from "./mode";
import { listenToParent, parentPage, tellParent } from "./parent";

/** The error code for a parent page that supplied no ticket. */
export const NO_TICKET = "no_ticket";
const PARENT_TIMEOUT_MS = 30_000;

interface Ticket {
  ticket: string;
  /** Of the parent page, as the browser reports it. The server checks it against the app's origins. */
  origin?: string;
}

/** The ticket in a web view's address, until it is used. */
let addressTicket: string | undefined;
let userId: string | undefined;

/** A frame ignores a ticket in its address, which would bypass the check of the parent's origin. */
export function takeAddressTicket(): void {
  const { hash, pathname, search } = window.location;
  const ticket = new URLSearchParams(hash.slice(1)).get("ticket");
  if (ticket === null) return;
  window.history.replaceState(null, "", pathname + search);
  if (!isWebView) return;
  addressTicket = ticket;
  // It may be another user's.
  setToken(null);
}

function fromAddress(): Ticket {
  if (!addressTicket) throw new ApiError({ code: "no_session" });
  return { ticket: addressTicket };
}

function fromParent(): Promise<Ticket> {
  return new Promise((resolve, reject) => {
    const end = (answer?: MessageEvent) => {
      stopListening();
      clearTimeout(timer);
      if (typeof answer?.data.ticket === "string") resolve({ ticket: answer.data.ticket, origin: answer.origin });
      else reject(new ApiError({ code: NO_TICKET }));
    };
    const stopListening = listenToParent("ticket", end);
    const timer = setTimeout(() => end(), PARENT_TIMEOUT_MS);
    tellParent("ticket-request");
  });
}

/** Throws ApiError. */
export async function redeemTicket(): Promise<string> {
  const body = isWebView ? fromAddress() : await fromParent();
  const { token, user_id } = await unwrap(http.POST("/api/v1/embed/sessions", { body }));
  addressTicket = undefined;
  await forgetEmbedded(body.origin ?? "", user_id);
  userId ??= user_id;
  if (userId !== user_id) {
    // Someone else has signed in to the parent page, and modules still cache the previous user's data.
    window.location.reload();
    return new Promise(() => undefined);
  }
  parentPage.origin = body.origin;
  noteEmbeddedUser(user_id, body.origin ?? "");
  return token;
}
