// What the sign-in page uses of directories, OpenID providers and the second factor.
import { needTexts, offerTexts } from "../i18n";
import { offerErrorTexts } from "../ui/error-text";

export { CodeField } from "./CodeField";
export { Locked } from "./Locked";
export { ProviderReturn, Providers } from "./Providers";

offerTexts({
  en: { entry: () => import("../i18n/locales/en.entry.json") },
  "zh-CN": { entry: () => import("../i18n/locales/zh-CN.entry.json") },
});
offerErrorTexts("entry.errors");

export const ready = () => needTexts("entry");
