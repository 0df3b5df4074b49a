// Where the browser finds files: their addresses have a ticket, since it loads them without the token.
import { useEffect, useState } from "react";
import { MOVED } from "../api/nodes";
import { getToken } from "../api/session";
import type { MessageFile } from "../api/types";
import type { Place } from "../store/place";
import * as calls from "./calls";

let held: { token: string | null; ticket: Promise<string>; told: string | null } | null = null;

/** The ticket of this session, asked for once. */
export function ticket(): Promise<string> {
  const token = getToken();
  if (held?.token !== token) held = null;
  if (!held) {
    const asked = { token, ticket: calls.ticket(), told: null as string | null };
    held = asked;
    asked.ticket.then(
      (told) => {
        asked.told = told;
      },
      () => {
        held = null;
      },
    );
  }
  return held.ticket;
}

export type AddressOf = (file: MessageFile, wanted?: calls.Wanted) => string;

/** The ticket; null until there is one. Whoever has it renders again when the page goes to another node. */
export function useTicket(): string | null {
  const [known, setKnown] = useState(() => (held?.token === getToken() ? held.told : null));
  const [, setMoves] = useState(0);
  useEffect(() => {
    let dropped = false;
    const ask = () => {
      setMoves((count) => count + 1);
      ticket().then(
        (told) => !dropped && setKnown(told),
        () => undefined,
      );
    };
    ask();
    window.addEventListener(MOVED, ask);
    return () => {
      dropped = true;
      window.removeEventListener(MOVED, ask);
    };
  }, []);
  return known;
}

/** Gives the addresses of a message's files; null until there is a ticket. */
export function useAddresses(place: Place): AddressOf | null {
  const known = useTicket();
  return known === null ? null : (file, wanted) => calls.addressOf(place, file, known, wanted);
}
