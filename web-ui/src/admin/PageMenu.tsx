// The console's pages in collapsible groups. Opening a page expands its group.
import { useId, useState } from "react";
import { useTranslation } from "react-i18next";
import { useAccess } from "./access";
import { PageLink, usePageName } from "./address";
import { mayOpen } from "./duties";
import { useFeaturesInUse } from "./in-use";
import { type GroupName, PAGE_GROUPS, type PageName, PLACES } from "./places";
import { Icon } from "./ui/icons";

const GROUPS = Object.entries(PAGE_GROUPS) as [GroupName, readonly PageName[]][];
/** The overview is in no group, and expands the first. */
const groupOf = (page: PageName) => GROUPS.find(([, pages]) => pages.includes(page))?.[0] ?? "organisation";

export function PageMenu({ onGo }: { onGo: () => void }) {
  const { t } = useTranslation();
  const { me } = useAccess();
  const id = useId();
  const current = usePageName();
  const inUse: Partial<Record<PageName, boolean>> = useFeaturesInUse();
  const [expanded, setExpanded] = useState<Partial<Record<GroupName, boolean>>>({ [groupOf(current)]: true });
  const [previous, setPrevious] = useState(current);
  if (previous !== current) {
    setPrevious(current);
    setExpanded({ ...expanded, [groupOf(current)]: true });
  }
  const link = (page: PageName) => (
    <PageLink key={page} to={page} className="ad-nav-link" onClick={onGo}>
      <Icon name={PLACES[page].icon} />
      <span>{t(`console.page.${page}`)}</span>
    </PageLink>
  );
  return (
    <nav className="ad-nav" aria-label={t("console.pages")}>
      {link("overview")}
      {GROUPS.map(([group, pages]) => {
        const isOpen = expanded[group] === true;
        const listed = pages.filter((page) => mayOpen(me, page) && (page === current || inUse[page] !== false));
        if (listed.length === 0) return null;
        return (
          <div key={group} className="ad-nav-group">
            <button
              type="button"
              className="ad-nav-link"
              aria-expanded={isOpen}
              aria-controls={id + group}
              onClick={() => setExpanded({ ...expanded, [group]: !isOpen })}
            >
              <Icon name="chevron" />
              <span>{t(`console.group.${group}`)}</span>
            </button>
            <div id={id + group} hidden={!isOpen}>
              {listed.map(link)}
            </div>
          </div>
        );
      })}
    </nav>
  );
}
