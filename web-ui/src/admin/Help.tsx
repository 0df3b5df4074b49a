// Help: the manual that lies in the program, in the reader's language and a tab of its own. `help.json` says which place of it belongs
// to a page, to one of its tabs (`?tab=`) or to what is done there (`?do=`); the build checks that each is there.
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { currentLocale } from "../i18n";
import { useAccess } from "./access";
import { useAddress, usePageName } from "./address";
import places from "./help.json";
import { Icon } from "./ui/icons";

export function ManualLink({ to, children }: { to: string; children: ReactNode }) {
  const { t } = useTranslation();
  return (
    <a
      className="ad-help"
      href={`/manual/${currentLocale()}/${to}`}
      target="_blank"
      rel="noopener"
      title={t("console.help_hint")}
    >
      {children}
    </a>
  );
}

/** The place of the manual for what is open now. */
export function HelpLink() {
  const { t } = useTranslation();
  const { params } = useAddress();
  const { isCluster } = useAccess();
  const page = usePageName();
  const known: Record<string, string | undefined> = places;
  const place = known[`${page}.${params.do}`] ?? known[`${page}.${params.tab}`] ?? places[page];
  return (
    <ManualLink to={(isCluster && known[`cluster.${page}`]) || place}>
      <Icon name="help" size={16} />
      <span>{t("console.help")}</span>
    </ManualLink>
  );
}
