// Starts an embedded page. `main.tsx` loads it before the first render.
import type { MantineProviderProps } from "@mantine/core";
import { needTexts, offerTexts } from "../i18n";
import { forgetEmbedded } from "../session/forget";
import { offerErrorTexts } from "../ui/error-text";
import { embedOptions } from "./mode";
import { listenToParent, parentPage, tellParent } from "./parent";
import { takeAddressTicket } from "./ticket";

export { TicketSignIn } from "./TicketSignIn";

takeAddressTicket();
// Loading the same address with a new ticket does not reload the page by itself.
window.addEventListener("hashchange", () => window.location.hash.includes("ticket=") && window.location.reload());
listenToParent("panel", ({ data }) => {
  parentPage.isOpen = data.isOpen === true;
});
listenToParent("forget", ({ origin }) => void forgetEmbedded(origin).then(() => tellParent("forgotten")));
tellParent("loaded");

offerTexts({
  en: { embed: () => import("../i18n/locales/en.embed.json") },
  "zh-CN": { embed: () => import("../i18n/locales/zh-CN.embed.json") },
});
offerErrorTexts("embed.errors");

export const ready = () => needTexts("embed");

const theme = embedOptions.get("theme");
const ignore = () => undefined;

/** The theme comes from the address. The one that the ordinary client has stored is neither read nor changed. */
export const themeProps: MantineProviderProps = {
  colorSchemeManager: {
    get: () => (theme === "light" || theme === "dark" ? theme : "auto"),
    set: ignore,
    clear: ignore,
    subscribe: ignore,
    unsubscribe: ignore,
  },
};
