// What the rest of the client uses of one's own second factor.
import "./factor.css";
import { loadEntry } from "../entry/load";
import { needTexts, offerTexts } from "../i18n";

export { FactorGate } from "./FactorGate";
export { OwnSignIn } from "./OwnSignIn";

offerTexts({
  en: { factor: () => import("../i18n/locales/en.factor.json") },
  "zh-CN": { factor: () => import("../i18n/locales/zh-CN.factor.json") },
});

export const ready = () => Promise.all([needTexts("factor"), loadEntry()]);
