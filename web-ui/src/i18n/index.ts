// Languages. Both are complete. Each has parts, so that a page loads only what it shows: before signing in, the set-up, the chat,
// the console and its screens.
// Choice: `lang` of an embedded page, else the account's language, else the last choice in this browser, else the browser's, else the server's default.
import i18next, { type PostProcessorModule, type TFunction } from "i18next";
import { initReactI18next } from "react-i18next";
import { clustered } from "../api/position";
import { embedOptions } from "../embed/mode";
import type backups from "./locales/en.backups.json";
import type buttons from "./locales/en.buttons.json";
import type calls from "./locales/en.calls.json";
import type cards from "./locales/en.cards.json";
import type chat from "./locales/en.chat.json";
import type cluster from "./locales/en.cluster.json";
import type compliance from "./locales/en.compliance.json";
import type console from "./locales/en.console.json";
import type contacts from "./locales/en.contacts.json";
import type desktop from "./locales/en.desktop.json";
import type directories from "./locales/en.directories.json";
import type embed from "./locales/en.embed.json";
import type emoji from "./locales/en.emoji.json";
import type entry from "./locales/en.entry.json";
import type exportTexts from "./locales/en.exports.json";
import type factor from "./locales/en.factor.json";
import type feed from "./locales/en.feed.json";
import type files from "./locales/en.files.json";
import type forward from "./locales/en.forward.json";
import type groups from "./locales/en.groups.json";
import type helpdesk from "./locales/en.helpdesk.json";
import type start from "./locales/en.json";
import type listed from "./locales/en.listed.json";
import type marks from "./locales/en.marks.json";
import type models from "./locales/en.models.json";
import type moderation from "./locales/en.moderation.json";
import type overview from "./locales/en.overview.json";
import type owner from "./locales/en.owner.json";
import type pairing from "./locales/en.pairing.json";
import type phones from "./locales/en.phones.json";
import type planned from "./locales/en.planned.json";
import type polls from "./locales/en.polls.json";
import type programs from "./locales/en.programs.json";
import type reach from "./locales/en.reach.json";
import type replies from "./locales/en.replies.json";
import type search from "./locales/en.search.json";
import type security from "./locales/en.security.json";
import type setup from "./locales/en.setup.json";
import type sidebar from "./locales/en.sidebar.json";
import type sites from "./locales/en.sites.json";
import type slash from "./locales/en.slash.json";
import type staff from "./locales/en.staff.json";
import type system from "./locales/en.system.json";
import type threads from "./locales/en.threads.json";
import type transfer from "./locales/en.transfer.json";
import type update from "./locales/en.update.json";
import type webhooks from "./locales/en.webhooks.json";
import type writing from "./locales/en.writing.json";

export const LOCALES = ["en", "zh-CN"] as const;
export type Locale = (typeof LOCALES)[number];
const KEY = "holdfast.locale";

declare module "i18next" {
  interface CustomTypeOptions {
    defaultNS: "translation";
    resources: {
      translation: typeof start &
        typeof setup &
        typeof chat &
        typeof calls &
        typeof cards &
        typeof contacts &
        typeof groups &
        typeof desktop &
        typeof directories &
        typeof embed &
        typeof emoji &
        typeof entry &
        typeof exportTexts &
        typeof factor &
        typeof files &
        typeof forward &
        typeof buttons &
        typeof polls &
        typeof helpdesk &
        typeof listed &
        typeof marks &
        typeof moderation &
        typeof phones &
        typeof reach &
        typeof replies &
        typeof planned &
        typeof programs &
        typeof webhooks &
        typeof search &
        typeof threads &
        typeof sidebar &
        typeof slash &
        typeof compliance &
        typeof console &
        typeof overview &
        typeof owner &
        typeof pairing &
        typeof cluster &
        typeof sites &
        typeof feed &
        typeof models &
        typeof backups &
        typeof staff &
        typeof security &
        typeof system &
        typeof transfer &
        typeof update &
        typeof writing;
    };
  }
}

type Part = string;

type Loader = () => Promise<{ default: unknown }>;

const LOADERS: Record<Locale, Record<Part, Loader>> = {
  en: {
    start: () => import("./locales/en.json"),
    setup: () => import("./locales/en.setup.json"),
    chat: () => import("./locales/en.chat.json"),
    search: () => import("./locales/en.search.json"),
  },
  "zh-CN": {
    start: () => import("./locales/zh-CN.json"),
    setup: () => import("./locales/zh-CN.setup.json"),
    chat: () => import("./locales/zh-CN.chat.json"),
    search: () => import("./locales/zh-CN.search.json"),
  },
};

/** The parts that the page needs in whatever language it is shown. */
const parts = new Set<Part>(["start"]);
const loaded = new Set<string>();
/** The language that was asked for last: loading its texts takes a moment. */
let wanted: Locale = "en";

async function loadParts(locale: Locale): Promise<void> {
  const missing = [...parts].filter((part) => !loaded.has(`${locale} ${part}`));
  await Promise.all(
    missing.map(async (part) => {
      const texts = await (LOADERS[locale][part] as Loader)();
      i18next.addResourceBundle(locale, "translation", texts.default, true, true);
      loaded.add(`${locale} ${part}`);
    }),
  );
}

/** Makes further parts known: those of screens that most people never see. */
export function offerTexts(more: Record<Locale, Record<Part, Loader>>): void {
  for (const locale of LOCALES) Object.assign(LOADERS[locale], more[locale]);
}

/** Loads the texts of a part, now and for every language chosen later. */
export async function needTexts(part: Part): Promise<void> {
  parts.add(part);
  // The language may be changing just now: what is shown until then must be complete too.
  await Promise.all([...new Set([wanted, currentLocale()])].map(loadParts));
}

/** The texts of one language, whichever the page is shown in: for paper that goes to people whose language nobody knows. */
export async function textsIn(locale: Locale): Promise<TFunction> {
  await loadParts(locale);
  return i18next.getFixedT(locale);
}

/** The supported language nearest to a language tag, if any: every Chinese tag means Simplified Chinese here. */
export function nearestLocale(tag: string | null | undefined): Locale | null {
  if (!tag) return null;
  const language = tag.toLowerCase().split("-")[0];
  if (language === "zh") return "zh-CN";
  return language === "en" ? "en" : null;
}

const embedLocale = nearestLocale(embedOptions.get("lang"));

function storedLocale(): Locale | null {
  try {
    return nearestLocale(localStorage.getItem(KEY));
  } catch {
    return null;
  }
}

function browserLocale(): Locale | null {
  return navigator.languages.map(nearestLocale).find((found) => found !== null) ?? null;
}

export function currentLocale(): Locale {
  return nearestLocale(i18next.language) ?? "en";
}

/** In a cluster, the text `KEY_cluster` replaces `KEY`, which speaks of a pair. */
const clusterWording: PostProcessorModule = {
  type: "postProcessor",
  name: "cluster",
  process(text, keys, options) {
    if (!clustered()) return text;
    const key = `${[keys].flat()[0]}_cluster`;
    const translate = i18next.t as (key: string, options: object) => string;
    return i18next.exists(key, options) ? translate(key, options) : text;
  },
};

export async function startI18n(): Promise<void> {
  const locale = embedLocale ?? storedLocale() ?? browserLocale() ?? "en";
  wanted = locale;
  await i18next
    .use(initReactI18next)
    .use(clusterWording)
    .init({
      resources: {},
      lng: locale,
      fallbackLng: false,
      interpolation: { escapeValue: false },
      postProcess: clusterWording.name,
      returnNull: false,
      initAsync: false,
    });
  await setLocale(locale, false);
}

/** Shows everything in another language; `remember` keeps the choice in this browser. */
export async function setLocale(locale: Locale, remember = true): Promise<void> {
  wanted = locale;
  await loadParts(locale);
  if (wanted !== locale) return;
  await i18next.changeLanguage(locale);
  document.documentElement.lang = locale;
  if (!remember) return;
  try {
    localStorage.setItem(KEY, locale);
  } catch {
    // Without storage the choice lasts as long as the page.
  }
}

/** Follows the account's language; without one: the choice in this browser, the browser's language, the server's default. */
export function followAccount(accountLocale: string, defaultLocale: string): void {
  const locale =
    embedLocale ??
    nearestLocale(accountLocale) ??
    storedLocale() ??
    browserLocale() ??
    nearestLocale(defaultLocale) ??
    "en";
  if (locale !== wanted) void setLocale(locale, false);
}

/** Forgets the choice made in this browser. */
export function forgetChoice(): void {
  try {
    localStorage.removeItem(KEY);
  } catch {
    // Nothing was kept then.
  }
}
