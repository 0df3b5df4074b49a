// The texts of calls, for the chat and the console.
import { needTexts, offerTexts } from "../i18n";
import { offerErrorTexts } from "../ui/error-text";

offerTexts({
  en: { calls: () => import("../i18n/locales/en.calls.json") },
  "zh-CN": { calls: () => import("../i18n/locales/zh-CN.calls.json") },
});
offerErrorTexts("calls.errors");

export const ready = () => needTexts("calls");
