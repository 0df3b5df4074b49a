// What the rest of the client uses of moderation.
import "./moderation.css";
import { needTexts, offerTexts } from "../i18n";
import { offerErrorTexts } from "../ui/error-text";

export { refresh } from "./held";
export { Moderation } from "./Moderation";
export { ApprovalsRow, NewsRow } from "./NewsRow";
export { OfChannel } from "./OfChannel";
export { Report } from "./Report";
export { Suspend } from "./Suspend";

offerTexts({
  en: { moderation: () => import("../i18n/locales/en.moderation.json") },
  "zh-CN": { moderation: () => import("../i18n/locales/zh-CN.moderation.json") },
});
offerErrorTexts("moderation.errors");

export const ready = () => needTexts("moderation");
