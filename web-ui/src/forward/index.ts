// What the rest of the client uses of forwarding and of adding people to a conversation.
import "./forward.css";
import { needTexts, offerTexts } from "../i18n";
import { offerErrorTexts } from "../ui/error-text";

export { AddPeople } from "./AddPeople";
export { Content } from "./Content";
export { ForwardDialog } from "./ForwardDialog";
export { SelectBox } from "./SelectBox";
export { SelectionBar } from "./SelectionBar";

offerTexts({
  en: { forward: () => import("../i18n/locales/en.forward.json") },
  "zh-CN": { forward: () => import("../i18n/locales/zh-CN.forward.json") },
});
offerErrorTexts("forward.errors");

export const ready = () => needTexts("forward");
