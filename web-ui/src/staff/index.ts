// What the chat uses of the staff directory.
import "./staff.css";
import { needTexts, offerTexts } from "../i18n";
import { offerErrorTexts } from "../ui/error-text";

export { AddDepartment } from "./AddDepartment";
export { Directory } from "./Directory";

offerTexts({
  en: { contacts: () => import("../i18n/locales/en.contacts.json") },
  "zh-CN": { contacts: () => import("../i18n/locales/zh-CN.contacts.json") },
});
offerErrorTexts("contacts.errors");

export const ready = () => needTexts("contacts");
