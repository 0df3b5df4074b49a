// What the rest of the client uses of commands.
import "./slash.css";
import { needTexts, offerTexts } from "../i18n";
import { offerErrorTexts } from "../ui/error-text";

export { Answers } from "./Answers";
export { heardOf, isCommand, use } from "./held";

offerTexts({
  en: { slash: () => import("../i18n/locales/en.slash.json") },
  "zh-CN": { slash: () => import("../i18n/locales/zh-CN.slash.json") },
});
offerErrorTexts("slash.errors");

export const ready = () => needTexts("slash");
