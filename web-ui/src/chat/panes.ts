// The lists that stay open beside the conversation, as the address names them.
import { NARROW } from "./nav";

const INBOX_TABS = ["inbox", "mentions", "saved", "planned"] as const;
export type InboxTab = (typeof INBOX_TABS)[number];
export type PaneName = InboxTab | "search";

export interface PaneSearch {
  pane?: PaneName | undefined;
  /** The query of the search pane. */
  query?: string | undefined;
}

export const isInboxTab = (name: unknown): name is InboxTab => INBOX_TABS.includes(name as InboxTab);

export const readPane = ({ pane, query }: Record<string, unknown>): PaneSearch => ({
  pane: isInboxTab(pane) || pane === "search" ? pane : undefined,
  query: query ? String(query) : undefined,
});

/** Bookmarks and emails name the inbox as a dialog. */
export function withInboxAsPane(search: Record<string, unknown>): Record<string, unknown> {
  const { dialog, ...rest } = search;
  return isInboxTab(dialog) ? { ...rest, pane: dialog } : search;
}

/** Otherwise a pane is a page of its own. */
export const isPaneBeside = (): boolean => !window.matchMedia(NARROW).matches;

/** The pane after another conversation or thread is opened. */
export const keptPane = (search: PaneSearch): PaneSearch => readPane(isPaneBeside() ? { ...search } : {});
