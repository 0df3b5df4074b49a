// Exports, for the preferences and the console.
import "./exports.css";
import { needTexts, offerTexts } from "../i18n";
import { offerErrorTexts } from "../ui/error-text";

export { OwnExport } from "./OwnExport";

offerTexts({
  en: { exports: () => import("../i18n/locales/en.exports.json") },
  "zh-CN": { exports: () => import("../i18n/locales/zh-CN.exports.json") },
});
offerErrorTexts("exports.errors");

export const ready = () => needTexts("exports");
