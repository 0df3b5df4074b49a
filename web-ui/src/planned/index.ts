// What the rest of the client uses of what is put off.
import "./planned.css";
import { needTexts, offerTexts } from "../i18n";
import { offerErrorTexts } from "../ui/error-text";

export { heardOf, refresh } from "./held";
export { Later, LaterButton } from "./Later";
export { Planned } from "./Planned";
export { PlanRow } from "./PlanRow";
export { Scheduled } from "./Scheduled";
export { When } from "./When";

offerTexts({
  en: { planned: () => import("../i18n/locales/en.planned.json") },
  "zh-CN": { planned: () => import("../i18n/locales/zh-CN.planned.json") },
});
offerErrorTexts("planned.errors");

export const ready = () => needTexts("planned");
