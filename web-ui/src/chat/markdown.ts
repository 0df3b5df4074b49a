// Message text to HTML in two independent layers: markdown-it without raw HTML, then DOMPurify with a short list of
// allowed tags. Pictures from addresses would load from outside: their syntax stays text.
import DOMPurify from "dompurify";
import type { Call } from "./calls";
import { chatMarkup } from "./markup";

const markdown = chatMarkup();

const ALLOWED_TAGS = [
  "p",
  "br",
  "strong",
  "em",
  "s",
  "code",
  "pre",
  "blockquote",
  "ul",
  "ol",
  "li",
  "a",
  "h1",
  "h2",
  "h3",
  "h4",
  "h5",
  "h6",
  "hr",
  "table",
  "thead",
  "tbody",
  "tr",
  "th",
  "td",
  "mark",
];

/** Attributes that are no addresses. */
const PLAIN_ATTRIBUTES = [
  "target",
  "rel",
  "start",
  "value",
  "dir",
  "tabindex",
  "data-language",
  "data-digits",
  "data-call",
  "data-person",
  "data-label",
];

/** Bodies seldom change while they are shown, and rows render often. */
const CACHE_MAX = 600;
const cache = new Map<string, string>();
export const forgetRendered = (): void => cache.clear();

/** Safe HTML of a message body. `isAnswer`: a model wrote it. */
export function renderMarkdown(body: string, calls: readonly Call[] = [], isAnswer = false): string {
  const key = JSON.stringify([calls, isAnswer]) + body;
  const held = cache.get(key);
  if (held !== undefined) return held;
  const html = DOMPurify.sanitize(markdown.render(body, { calls, isAnswer }), {
    ALLOWED_TAGS,
    ALLOWED_ATTR: ["href", ...PLAIN_ATTRIBUTES],
    // Every other value is held against the pattern of addresses, and dropped in browsers when it is none.
    ADD_URI_SAFE_ATTR: PLAIN_ATTRIBUTES,
    ALLOWED_URI_REGEXP: /^(?:https?|mailto|tel):/i,
    ALLOW_DATA_ATTR: false,
  });
  if (cache.size >= CACHE_MAX) cache.delete(cache.keys().next().value ?? "");
  cache.set(key, html);
  return html;
}

/** An address as it appears in the `href` of rendered text. */
export const normalizeLink = (url: string): string => markdown.normalizeLink(url);

const FACE = "(?:\\p{RI}\\p{RI}|(?:\\p{Emoji_Presentation}|\\p{Emoji}\\ufe0f)[\\p{EMod}\\ufe0f\\u20e3]*)";
const FACES = new RegExp(`^\\s*(?:${FACE}(?:\\u200d${FACE})*\\s*){1,3}$`, "u");

/** Whether a message is nothing but one emoji, or two or three. */
export function isOnlyEmoji(body: string): boolean {
  return body.length < 60 && FACES.test(body);
}
