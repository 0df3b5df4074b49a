// Buttons and forms on the messages of bots; loaded on first use.
import "./buttons.css";
import { needTexts, offerTexts } from "../i18n";
import { offerErrorTexts } from "../ui/error-text";

export { MessageButtons } from "./MessageButtons";
export { changedPress } from "./use-press";

offerTexts({
  en: { buttons: () => import("../i18n/locales/en.buttons.json") },
  "zh-CN": { buttons: () => import("../i18n/locales/zh-CN.buttons.json") },
});
offerErrorTexts("buttons.errors");

export const ready = () => needTexts("buttons");
