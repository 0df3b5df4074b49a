// What the chat uses of phones and mail.
import "./phones.css";
import { needTexts, offerTexts } from "../i18n";
import { offerErrorTexts } from "../ui/error-text";

export { Phones } from "./Phones";

offerTexts({
  en: { phones: () => import("../i18n/locales/en.phones.json") },
  "zh-CN": { phones: () => import("../i18n/locales/zh-CN.phones.json") },
});
offerErrorTexts("phones.errors");

export const ready = () => needTexts("phones");
