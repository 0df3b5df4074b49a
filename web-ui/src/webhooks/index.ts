// What the rest of the client uses of webhooks.
import "./webhooks.css";
import { needTexts, offerTexts } from "../i18n";
import { offerErrorTexts } from "../ui/error-text";

export { Copied } from "./Address";
export { Done, NewWebhook } from "./NewWebhook";
export { OfChannel } from "./OfChannel";
export { Readers } from "./Readers";
export { Row } from "./Row";

offerTexts({
  en: { webhooks: () => import("../i18n/locales/en.webhooks.json") },
  "zh-CN": { webhooks: () => import("../i18n/locales/zh-CN.webhooks.json") },
});
offerErrorTexts("webhooks.errors");

export const ready = () => needTexts("webhooks");
