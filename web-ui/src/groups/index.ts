// What the chat uses of user groups and membership rules.
import "./groups.css";
import { needTexts, offerTexts } from "../i18n";
import { offerErrorTexts } from "../ui/error-text";

export { MemberRule } from "./MemberRule";
export { UserGroups } from "./UserGroups";

offerTexts({
  en: { groups: () => import("../i18n/locales/en.groups.json") },
  "zh-CN": { groups: () => import("../i18n/locales/zh-CN.groups.json") },
});
offerErrorTexts("user_groups.errors");

export const ready = () => needTexts("groups");
