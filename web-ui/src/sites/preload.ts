// Scripts come from the page's origin, which may be the site that is lost. So with sites, all parts of the chat are loaded in advance.
// They are imported and not just fetched, because browsers cache nothing from a server whose certificate they do not trust.

export const PARTS = import.meta.glob([
  "../{assistants,drafts,emoji,entry,factor,files,forward,groups,links,marks,moderation,people,phones,pictures}/index.ts",
  "../{buttons,exports,highlight,planned,polls,screenshot,sidebar,slash,staff,threads,voice,webhooks,writing}/index.ts",
  "../files/{lists,preview}/index.ts",
  "../slash/held.ts",
  "../{inbox,search,unsaved}/index.ts",
  "../custom-emoji/{index.ts,Manage.tsx}",
  "../voice-calls/index.ts",
  "../chat/{Aspects,Begin}.tsx",
  "../owner/index.ts",
  "../desktop/{PairDialog.tsx,reports.ts}",
  "../i18n/locales/*.{desktop,emoji,owner}.json",
  "../chat/dialogs/{BrowseChannels,CreateChannel,Invite,NewDirect,Preferences}.tsx",
  "../login/PasswordGate.tsx",
  "../i18n/locales/{en,zh-CN}.json",
  "../i18n/locales/*.{cards,chat,contacts,entry,factor,files,forward,groups,helpdesk,listed,marks,moderation,phones}.json",
  "../i18n/locales/*.{buttons,calls,exports,planned,polls,replies,search,sidebar,slash,threads,webhooks,writing}.json",
]);

/** One at a time, which leaves the connection to the chat. */
export async function preloadChat(): Promise<void> {
  for (const load of Object.values(PARTS)) await load().catch(() => undefined);
}
