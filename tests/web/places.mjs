// Message actions are tested twice: on a message of a channel, and on a reply in a thread.
import { randomUUID } from "node:crypto";
import { audit } from "./audit.mjs";
import { URL_BASE, ask } from "./people.mjs";

export const PLACES = ["channel", "thread"];

/** Sends a message to a channel or thread, by its ID. */
export const say = (token, id, body, more = {}) =>
  ask(token, "POST", `/channels/${id}/messages`, { client_id: randomUUID(), body, ...more });

/**
 * Creates a private channel and gives the stream to test in: the channel, or a thread of it. In the thread's case the channel has
 * other messages with the same numbers as the first replies, so that code which confuses the two acts on the wrong one.
 */
export async function createPlace(kind, token, { name, member_ids = [] }) {
  const channel = (await ask(token, "POST", "/channels", { kind: "private", name: `${name}-${kind}`, member_ids })).channel.id;
  if (kind === "channel") return place({ kind, channel, id: channel, path: `/c/${channel}`, area: "#messages" });
  const root = await say(token, channel, "The start of the thread");
  for (const number of [2, 3, 4]) await say(token, channel, `Channel message ${number}`);
  const { thread } = (await ask(token, "POST", `/channels/${channel}/messages/${root.seq}/thread`)).root;
  const path = `/c/${channel}?m=${root.seq}&panel=thread-${root.seq}`;
  return place({ kind, channel, id: thread.id, root, path, area: ".th-page" });
}

function place({ area, ...facts }) {
  const pane = (page) => page.locator(area);
  return {
    ...facts,
    /** The part of the page with the messages and their message box. */
    pane,
    row: (page, text) => pane(page).locator("article[data-seq]").filter({ hasText: text }).last(),
    field: (page) => pane(page).locator(".ch-composer textarea"),
    /** What says that there is something to read: the channel's row in the list, or the line under the thread's first message. */
    unread: (page) => page.locator(facts.root ? "#messages .th-told[data-unread]" : `[data-row="${facts.id}"][data-unread]`),
    /** The address of one of its messages. */
    link: (seq) => `${URL_BASE}${facts.root ? `${facts.path}-${seq}` : `${facts.path}?m=${seq}`}`,
    say: (token, body, more) => say(token, facts.id, body, more),
    messages: async (token) => (await ask(token, "GET", `/channels/${facts.id}/messages`)).items,
    /** Looks for barriers in the first of the places only: the screens are the same in both. */
    audit: async (...what) => {
      if (facts.kind === PLACES[0]) await audit(...what);
    },
    open: async (page) => {
      await page.goto(`${URL_BASE}${facts.path}`);
      await pane(page).getByRole("log").waitFor();
    },
  };
}
