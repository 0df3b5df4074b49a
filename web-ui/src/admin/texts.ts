// The console's texts, a part for each group of screens.
import { offerTexts } from "../i18n";

export type ConsoleTexts =
  | "overview"
  | "pairing"
  | "cluster"
  | "sites"
  | "feed"
  | "models"
  | "backups"
  | "staff"
  | "programs"
  | "directories"
  | "reach"
  | "security"
  | "system"
  | "compliance"
  | "transfer"
  | "update";

offerTexts({
  en: {
    console: () => import("../i18n/locales/en.console.json"),
    overview: () => import("../i18n/locales/en.overview.json"),
    pairing: () => import("../i18n/locales/en.pairing.json"),
    cluster: () => import("../i18n/locales/en.cluster.json"),
    sites: () => import("../i18n/locales/en.sites.json"),
    feed: () => import("../i18n/locales/en.feed.json"),
    models: () => import("../i18n/locales/en.models.json"),
    backups: () => import("../i18n/locales/en.backups.json"),
    staff: () => import("../i18n/locales/en.staff.json"),
    programs: () => import("../i18n/locales/en.programs.json"),
    directories: () => import("../i18n/locales/en.directories.json"),
    reach: () => import("../i18n/locales/en.reach.json"),
    security: () => import("../i18n/locales/en.security.json"),
    system: () => import("../i18n/locales/en.system.json"),
    compliance: () => import("../i18n/locales/en.compliance.json"),
    transfer: () => import("../i18n/locales/en.transfer.json"),
    update: () => import("../i18n/locales/en.update.json"),
  },
  "zh-CN": {
    console: () => import("../i18n/locales/zh-CN.console.json"),
    overview: () => import("../i18n/locales/zh-CN.overview.json"),
    pairing: () => import("../i18n/locales/zh-CN.pairing.json"),
    cluster: () => import("../i18n/locales/zh-CN.cluster.json"),
    sites: () => import("../i18n/locales/zh-CN.sites.json"),
    feed: () => import("../i18n/locales/zh-CN.feed.json"),
    models: () => import("../i18n/locales/zh-CN.models.json"),
    backups: () => import("../i18n/locales/zh-CN.backups.json"),
    staff: () => import("../i18n/locales/zh-CN.staff.json"),
    programs: () => import("../i18n/locales/zh-CN.programs.json"),
    directories: () => import("../i18n/locales/zh-CN.directories.json"),
    reach: () => import("../i18n/locales/zh-CN.reach.json"),
    security: () => import("../i18n/locales/zh-CN.security.json"),
    system: () => import("../i18n/locales/zh-CN.system.json"),
    compliance: () => import("../i18n/locales/zh-CN.compliance.json"),
    transfer: () => import("../i18n/locales/zh-CN.transfer.json"),
    update: () => import("../i18n/locales/zh-CN.update.json"),
  },
});
