// The user's keywords, and their marks in the text of a message.
import { http, unwrap } from "../api/client";
import type { LiveStore } from "../store/live";
import { findKeywords } from "./keyword-match";

let requests = 0;

/** After a failure the keywords are not marked until the next connection. */
export async function refreshKeywords(store: LiveStore): Promise<void> {
  const request = ++requests;
  const answer = await unwrap(http.GET("/api/v1/me/keywords"));
  if (request !== requests || String(answer.keywords) === String(store.get().keywords)) return;
  store.apply((state) => ({ ...state, keywords: answer.keywords }));
}

/** `html` is sanitised, and only gains elements around its text. */
export function markKeywords(html: string, keywords: readonly string[], titleOf: (keyword: string) => string): string {
  const template = document.createElement("template");
  template.innerHTML = html;
  const walker = document.createTreeWalker(template.content, NodeFilter.SHOW_TEXT);
  const nodes: Text[] = [];
  while (walker.nextNode()) nodes.push(walker.currentNode as Text);
  let hasChanged = false;
  for (const node of nodes.filter((text) => !text.parentElement?.closest("mark"))) {
    for (const { keyword, start, end } of findKeywords(node.data, keywords).reverse()) {
      const word = node.splitText(start);
      word.splitText(end - start);
      const mark = document.createElement("mark");
      mark.className = "mk-keyword";
      mark.title = titleOf(keyword);
      word.replaceWith(mark);
      mark.append(word);
      hasChanged = true;
    }
  }
  return hasChanged ? template.innerHTML : html;
}
