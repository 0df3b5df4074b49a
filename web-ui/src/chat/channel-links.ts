// Links "#name" to the reader's channel of that name.

import { useEffect } from "react";
import type { ChannelEntry } from "../api/types";
import { beginsWithName } from "../store/mention";
import { isAmongPeople } from "../store/state";

/** Adds the links to sanitised HTML, outside code and other links. */
export function linkChannels(html: string, entries: readonly ChannelEntry[]): string {
  const channels = entries.filter((entry) => !isAmongPeople(entry) && entry.channel.name).map(({ channel }) => channel);
  // Of two names that begin alike, the longer is meant. Of equal ones, the public channel.
  channels.sort((a, b) => b.name.length - a.name.length || Number(a.kind === "private") - Number(b.kind === "private"));
  const template = document.createElement("template");
  template.innerHTML = html;
  const walker = document.createTreeWalker(template.content, NodeFilter.SHOW_TEXT);
  for (let node = walker.nextNode(); node instanceof Text; node = walker.nextNode()) {
    if (node.parentElement?.closest("a, code, mark")) continue;
    for (const { index } of node.data.matchAll(/\B[#＃]/g)) {
      const behind = node.data.slice(index + 1).toLowerCase();
      const channel = channels.find(({ name }) => beginsWithName(behind, name.toLowerCase()));
      if (!channel) continue;
      const name = node.splitText(index);
      name.splitText(Math.min(name.length, channel.name.length + 1));
      const link = Object.assign(document.createElement("a"), { href: `/c/${channel.id}`, textContent: name.data });
      link.dataset.channel = channel.id;
      name.replaceWith(link);
      break;
    }
  }
  return template.innerHTML;
}

/** Opens these links without loading the page again. */
export function useChannelLinks(open: (channelId: string) => void): void {
  useEffect(() => {
    const follow = (event: MouseEvent) => {
      const id = event.target instanceof HTMLAnchorElement ? event.target.dataset.channel : undefined;
      if (!id || event.ctrlKey || event.metaKey || event.shiftKey) return;
      event.preventDefault();
      open(id);
    };
    document.addEventListener("click", follow);
    return () => document.removeEventListener("click", follow);
  }, [open]);
}
