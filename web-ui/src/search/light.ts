// Marks the words that were found in a message of the conversation, without touching its elements.

const NAME = "hf-found";

/** Where the words stand in the texts of an element. */
function rangesOf(element: Element, words: readonly string[]): Range[] {
  const texts = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
  const ranges: Range[] = [];
  for (let node = texts.nextNode(); node; node = texts.nextNode()) {
    const text = node.nodeValue ?? "";
    for (const word of words) {
      for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + word.length)) {
        const range = new Range();
        range.setStart(node, at);
        range.setEnd(node, at + word.length);
        ranges.push(range);
      }
    }
  }
  return ranges;
}

/** Marks the words, and gives what takes the marks away. Browsers that cannot do it show the message as it is. */
export function light(element: Element, words: readonly string[]): () => void {
  if (typeof Highlight === "undefined" || !CSS.highlights) return () => undefined;
  const ranges = rangesOf(element, [...new Set(words)].filter(Boolean));
  CSS.highlights.set(NAME, new Highlight(...ranges));
  return () => void CSS.highlights.delete(NAME);
}
