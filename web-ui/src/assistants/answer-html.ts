// The last step in rendering an automatic message. It is in the first load, so the link allow-list never waits for a part.
import { normalizeLink } from "../chat/markdown";
import { isCitation, MARK } from "./citation-marks";

export interface AnswerRules {
  kind: string;
  /** In kind `ai`, the only addresses that may be links. */
  links: readonly string[];
  /** The numbers that are citations. Any other `[1]` is plain text. */
  citations: readonly number[];
}

/** For an answer in a forwarded chat history, which does not keep the list of links. */
export const NO_LINKS: AnswerRules = { kind: "ai", links: [], citations: [] };

/** Turns a link that is not allowed into text, with its address. */
function restrictLink(link: HTMLAnchorElement, links: readonly string[]): void {
  const [href, text] = [link.getAttribute("href") ?? "", link.textContent ?? ""];
  if (links.some((url) => normalizeLink(url) === href)) return;
  // The parser takes a citation mark right after an address for part of it.
  const [start = ""] = text.split(MARK);
  if (href === normalizeLink(text) && links.some((url) => normalizeLink(url) === normalizeLink(start))) {
    link.setAttribute("href", normalizeLink(start));
    link.textContent = start;
    link.after(text.slice(start.length));
  } else link.replaceWith(...link.childNodes, href.endsWith(normalizeLink(text)) ? "" : ` (${href})`);
}

/** Takes sanitised HTML. `label` gives the accessible name of a citation's button. */
export function applyAnswerRules(html: string, rules: AnswerRules, label: (number: number) => string): string {
  const template = document.createElement("template");
  template.innerHTML = html;
  if (rules.kind === "ai") for (const link of template.content.querySelectorAll("a")) restrictLink(link, rules.links);
  const toButton = (number: number) => {
    const button = Object.assign(document.createElement("button"), { type: "button", textContent: String(number) });
    button.dataset.citation = String(number);
    button.setAttribute("aria-label", label(number));
    return button;
  };
  const withButtons = (piece: string, at: number, pieces: string[]) => {
    if (!isCitation(piece, rules.citations)) return [piece];
    const parts = piece.split(/(\d+)/).map((part, index) => (index % 2 === 1 ? toButton(Number(part)) : part));
    // A list keeps its brackets, because it may be a list of plain numbers. So does what may be an index: `argv[1]`.
    return parts.length === 3 && !/\w$/.test(pieces[at - 1] ?? "") ? parts.slice(1, 2) : parts;
  };
  const visit = (parent: Node) => {
    for (const node of [...parent.childNodes]) {
      if (node instanceof Text) node.replaceWith(...node.data.split(MARK).flatMap(withButtons));
      else if (node.nodeName !== "A" && node.nodeName !== "CODE") visit(node);
    }
  };
  visit(template.content);
  return template.innerHTML;
}
