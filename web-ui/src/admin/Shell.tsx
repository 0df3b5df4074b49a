// Around every screen: the navigation, the search, and what has to be said wherever somebody is.
import { ActionIcon, Button, Drawer, VisuallyHidden } from "@mantine/core";
import { useMediaQuery } from "@mantine/hooks";
import { Outlet } from "@tanstack/react-router";
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import * as calls from "../api/calls";
import { refusedChange } from "../api/second-person";
import { needTexts } from "../i18n";
import { LanguageChoice, ThemeChoice } from "../ui/choices";
import { useFreshPage } from "../ui/fresh-page";
import { useReloadGuard } from "../ui/new-version";
import { lazyPart } from "../ui/part";
import { RehearsalBanner } from "../ui/RehearsalBanner";
import { useAccess } from "./access";
import { usePageName } from "./address";
import { mayOpen } from "./duties";
import { Finder } from "./Finder";
import { Notices } from "./Notices";
import { PageMenu } from "./PageMenu";
import { Icon } from "./ui/icons";

const SecondPerson = lazyPart(
  async () => (await Promise.all([import("./screens/compliance/SecondPerson"), needTexts("compliance")]))[0],
);

const UNSAVED = 'form, [role="dialog"]';
/** The Updates page leads an update through its steps, and reloads by itself afterwards. */
const isBusy = (isUrgent: boolean): boolean =>
  document.querySelector(UNSAVED) !== null || (!isUrgent && window.location.pathname.endsWith("/updates"));

/** Below this width the navigation is behind a button. */
const NARROW = "(max-width: 900px)";

/** The account's language wins over the browser's choice at the next page load. If this fails, the choice lasts until then. */
async function saveLanguage(locale: string): Promise<void> {
  const { user } = await calls.me();
  if (user.locale !== "" && user.locale !== locale) await calls.updateMe(user, { locale });
}

export function Shell() {
  const { t } = useTranslation();
  const { me, canChange, server } = useAccess();
  const page = usePageName();
  const refused = refusedChange.use();
  const narrow = useMediaQuery(NARROW, window.matchMedia(NARROW).matches, { getInitialValueInEffect: false });
  const [menu, setMenu] = useState(false);
  const [finding, setFinding] = useState(false);
  useFreshPage(UNSAVED, server.addresses);
  useReloadGuard(isBusy);
  useEffect(() => {
    const press = (event: KeyboardEvent) => {
      if ((event.ctrlKey || event.metaKey) && event.key.toLowerCase() === "k" && !event.isComposing) {
        event.preventDefault();
        setFinding(true);
      }
    };
    window.addEventListener("keydown", press);
    return () => window.removeEventListener("keydown", press);
  }, []);
  const navigation = <Navigation onGo={() => setMenu(false)} onFind={() => setFinding(true)} />;
  return (
    <div className="ad-shell">
      {narrow ? (
        <header className="ad-top">
          <ActionIcon variant="subtle" color="gray" aria-label={t("console.menu")} onClick={() => setMenu(true)}>
            <Icon name="menu" />
          </ActionIcon>
          <strong>{t("console.title")}</strong>
          <ActionIcon variant="subtle" color="gray" aria-label={t("console.search")} onClick={() => setFinding(true)}>
            <Icon name="search" />
          </ActionIcon>
          <Drawer
            opened={menu}
            onClose={() => setMenu(false)}
            size={270}
            title={t("console.title")}
            closeButtonProps={{ "aria-label": t("common.close") }}
          >
            {navigation}
          </Drawer>
        </header>
      ) : (
        <aside className="ad-side">{navigation}</aside>
      )}
      <main className="ad-main">
        <RehearsalBanner />
        <Notices />
        {canChange ? null : <div className="hf-note">{t("console.read_only")}</div>}
        {mayOpen(me, page) ? <Outlet /> : <div className="hf-note">{t("refusals.duty_required")}</div>}
        {refused ? <SecondPerson change={refused} /> : null}
      </main>
      <Finder opened={finding} onClose={() => setFinding(false)} />
    </div>
  );
}

function Navigation({ onGo, onFind }: { onGo: () => void; onFind: () => void }) {
  const { t } = useTranslation();
  const { server } = useAccess();
  return (
    <>
      <div className="ad-brand">
        <strong>{server.organisation}</strong>
        <small className="hf-dim">{t("console.title")}</small>
      </div>
      <Button
        variant="default"
        size="sm"
        justify="flex-start"
        leftSection={<Icon name="search" size={16} />}
        onClick={onFind}
      >
        {t("console.search")}
      </Button>
      <PageMenu onGo={onGo} />
      <div className="ad-side-end">
        <a className="ad-nav-link" href="/">
          <Icon name="back" />
          <span>{t("console.to_chat")}</span>
        </a>
        <div className="hf-row">
          <LanguageChoice onChosen={(locale) => void saveLanguage(locale).catch(() => undefined)} />
          <ThemeChoice />
        </div>
      </div>
      <VisuallyHidden>{server.version}</VisuallyHidden>
    </>
  );
}
