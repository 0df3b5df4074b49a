// The inbox and the lists beside it. Each tab has its own address.
import "./inbox.css";
import { Tabs } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { type InboxTab, isInboxTab } from "../chat/panes";
import { useGo } from "../chat/router";
import { Mentions, Saved } from "../marks/lists";
import { Planned } from "../planned/dialog";
import { Waiting } from "./Waiting";

const TABS = { inbox: Waiting, mentions: Mentions, saved: Saved, planned: Planned } as const;

export function Inbox({ tab: shown }: { tab: InboxTab }) {
  const { t } = useTranslation();
  const go = useGo();
  const Content = TABS[shown];
  return (
    <Tabs className="ib-tabs" value={shown} onChange={(next) => isInboxTab(next) && go.pane(next)}>
      <Tabs.List grow>
        {Object.keys(TABS)
          .filter(isInboxTab)
          .map((tab) => (
            <Tabs.Tab key={tab} value={tab} data-autofocus={tab === shown || undefined}>
              {t(`inbox.tabs.${tab}`)}
            </Tabs.Tab>
          ))}
      </Tabs.List>
      <Tabs.Panel key={shown} value={shown}>
        <Content />
      </Tabs.Panel>
    </Tabs>
  );
}
