// Prepares texts that move from one conversation or field to another.
import type { Message } from "../api/types";
import { chatMarkup } from "../chat/markup";
import { callsEverybody } from "../store/mention";
import { isCitation, MARK } from "./citation-marks";

/** Between backticks or tildes, or an indented line that is no list item. */
const CODE = /(`+|~{3,})[\s\S]*?\1|^(?: {4}|\t)(?!\s*(?:[-*+]|\d+\.) )[^`\n]*$/;
const markdown = chatMarkup();

/** A suggested reply becomes a person's message, in which the marks would lead nowhere. */
export const withoutCitations = (text: string, numbers: readonly number[]): string =>
  text.replace(new RegExp(`${CODE.source}| ?${MARK.source}`, "gm"), (found, _fence, mark = "") =>
    isCitation(mark, numbers) ? "" : found,
  );

/**
 * A person's message has no list of allowed links. This defangs what the server left unchanged as code, but chat would show as a link
 * or take for a mention of everybody. `original` is the draft that was translated.
 */
export function defangForDraft(text: string, links: readonly string[], original: string): string {
  const linksIn = (body: string) =>
    markdown
      .parse(body, {})
      .flatMap(({ children }) => children ?? [])
      .map((token) => String(token.attrGet("href") ?? ""));
  const allowed = [...links.map((url) => markdown.normalizeLink(url)), ...linksIn(original)];
  const hasForeign = (part: string) => linksIn(part).some((href) => /^http/i.test(href) && !allowed.includes(href));
  const defang = (word: string) => (hasForeign(word) ? word.replace(/:\/\/|[:.]/g, "[$&]") : word);
  const inert = hasForeign(text) ? text.replace(/\S+/g, defang) : text;
  if (!callsEverybody(inert) || callsEverybody(original)) return inert;
  return inert.replace(/[@＠]/g, (sign, at) =>
    callsEverybody(inert.slice(at).split(/\s/, 1).join()) ? `[${sign}]` : sign,
  );
}

export function withoutMention({ body, mentions }: Pick<Message, "body" | "mentions">, userId: string): string {
  const name = mentions?.find((mention) => mention.user_id === userId)?.name;
  if (!name) return body;
  const escaped = name.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
  return body.replace(new RegExp(`[@＠]${escaped}[,，:：]? ?`, "i"), "").trim();
}

export const appendToDraft = (draft: string, text: string): string =>
  draft.trim() === "" ? text : `${draft.trimEnd()}\n${text}`;

/** A request for a person is not the question that staff then answer. */
const HAND_OVER = /^(转人工|talk to a person)[.!。！]?$/i;

/** The visitor's last message before a reply. */
export function questionBefore(
  messages: readonly (Pick<Message, "seq" | "sender_id" | "body"> & { automatic?: { code?: string | null } | null })[],
  seq: number,
  visitorId: string,
): string {
  // After an offer, only the confirmation gets no automatic reply.
  const confirms = (index: number) =>
    messages[index - 1]?.automatic?.code === "hand_over_offer" && !messages[index + 1]?.automatic;
  const earlier = messages.filter(
    (message, index) => message.seq < seq && message.sender_id === visitorId && !confirms(index),
  );
  return earlier.findLast(({ body }) => body !== "" && !HAND_OVER.test(body))?.body ?? "";
}
