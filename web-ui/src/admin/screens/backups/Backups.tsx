// The backups: how they stand, what there is, restores and drills, and the settings. Until the first backup is proven, a guide.
import "./backups.css";
import { Button, Tabs } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { offerErrorTexts } from "../../../ui/error-text";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { useAddress } from "../../address";
import { Icon } from "../../ui/icons";
import { Page } from "../../ui/Page";
import { BackUpNow } from "./BackUpNow";
import { Drills } from "./Drills";
import { useSettings } from "./data";
import { Encryption } from "./Encryption";
import { Guide } from "./guide/Guide";
import { Restore } from "./restore/Restore";
import { ServerRestoreNotice } from "./restore/ServerRestoreNotice";
import { Stored } from "./Stored";
import { Schedules } from "./schedule/Schedules";
import { Standing } from "./status/Standing";
import { Targets } from "./targets/Targets";

// The first that has a code says it.
offerErrorTexts("backups.codes");
offerErrorTexts("backups.merge.codes");
offerErrorTexts("restore.errors");

const TABS = {
  status: Standing,
  stored: Stored,
  restore: Restore,
  drills: Drills,
  targets: Targets,
  schedule: Schedules,
  encryption: Encryption,
} as const;
type Tab = keyof typeof TABS;
const NAMES = Object.keys(TABS) as Tab[];

/** What `?do=` opens, and on which tab. */
const TAB_OF: Record<string, Tab> = { target: "targets" };

export default function Backups() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { params, change } = useAddress();
  const settings = useSettings();
  const title = t("console.page.backups");
  if (!settings.data) {
    return (
      <Page title={title}>
        {settings.error ? <ErrorNote error={settings.error} onRetry={() => settings.refetch()} /> : <Loading />}
      </Page>
    );
  }
  const isNew = settings.data.targets.length === 0;
  // Whoever has no backups yet is led there, also by the search; a tab that was chosen is shown all the same.
  const guided = canChange && (params.guide !== undefined || (isNew && params.tab === undefined));
  if (guided) {
    return (
      <Page title={title} intro={t("backups.guide.intro")}>
        <Guide />
      </Page>
    );
  }
  const tab = NAMES.find((name) => name === params.tab) ?? TAB_OF[params.do ?? ""] ?? "status";
  const Panel = TABS[tab];
  return (
    <Page
      title={title}
      actions={
        canChange && !isNew ? (
          <Button leftSection={<Icon name="play" size={16} />} onClick={() => change({ do: "backup" })}>
            {t("console.action.backup")}
          </Button>
        ) : null
      }
    >
      <Tabs
        value={tab}
        onChange={(next) =>
          change(
            {
              tab: next ?? "",
              do: "",
              backup: "",
              job: "",
              drill: "",
              what: "",
              edit: "",
              from: "",
              history: "",
              at: "",
            },
            { back: true },
          )
        }
      >
        <Tabs.List aria-label={title}>
          {NAMES.map((name) => (
            <Tabs.Tab key={name} value={name}>
              {t(`backups.tab.${name}`)}
            </Tabs.Tab>
          ))}
        </Tabs.List>
        <Tabs.Panel value={tab} className="bk-panel">
          {tab === "restore" ? null : <ServerRestoreNotice />}
          <Panel />
        </Tabs.Panel>
      </Tabs>
      {canChange ? <BackUpNow opened={params.do === "backup" && !isNew} onClose={() => change({ do: "" })} /> : null}
    </Page>
  );
}
