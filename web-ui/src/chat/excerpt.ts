// A message on one line without its marks, for lists and pop-ups.
import type { TFunction } from "i18next";
import type { Message, Notification } from "../api/types";
import { callRecordOf } from "../voice-calls/message";

const CHARS_MAX = 200;
/** A word consumes the mark that follows it, so that mark opens no emphasis: `snake_case_name`. */
const WORD_OR_EMPHASIS = /[\p{L}\p{N}]+[*_]?|([*_])(\S(?:.*?\S)??)\1(?![\p{L}\p{N}])/gu;

/** What was said, or that something was sent without a word. */
export function lineOf(
  message: Pick<Message, "body" | "files" | "transcript" | "added" | "expired" | "data" | "forwarded">,
  t: TFunction,
): string {
  const { body, files } = message;
  if (message.expired) return t("retention.expired");
  // Their bodies are in the sender's language, for programs.
  if (message.transcript) return t("chat.sent_transcript");
  if (message.added) return t("chat.added_people");
  if (callRecordOf(message)) return t("call.line");
  if (body || !files) return excerpt(body);
  const pictures = files.every((file) => file.media_type.startsWith("image/"));
  return t(pictures ? "chat.sent_pictures" : "chat.sent_files", { count: files.length });
}

export const notificationText = ({ body, file }: Notification): string => excerpt(body) || (file ?? "");

export function excerpt(body: string): string {
  const text = body
    .replace(/^\s*(```|~~~).*$/gm, "")
    .replace(/!?\[([^\]]*)\]\((?=[^)]*[:/#])[^)]*\)/g, "$1")
    .replace(/^\s*(?:#{1,6}|>|[-*+]|\d+[.)])\s+/gm, "")
    .replace(/(\*\*|__|~~|`)(.+?)\1/g, "$2")
    .replace(WORD_OR_EMPHASIS, (word, _mark, emphasised?: string) => emphasised ?? word)
    .replace(/\s+/g, " ")
    .trim();
  const chars = [...text];
  return chars.length > CHARS_MAX ? `${chars.slice(0, CHARS_MAX).join("")}…` : text;
}
