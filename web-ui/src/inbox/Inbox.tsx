// The inbox and the lists beside it. Each tab has its own address.
import "./inbox.css";
import { Tabs } from "@mantine/core";
import { useRef } from "react";
import { useTranslation } from "react-i18next";
import { useGo, useView } from "../chat/router";
import { Mentions, Saved } from "../marks/lists";
import { Planned } from "../planned/dialog";
import { Waiting } from "./Waiting";

const TABS = { inbox: Waiting, mentions: Mentions, saved: Saved, planned: Planned } as const;
type Tab = keyof typeof TABS;
const isTab = (name: string | null | undefined): name is Tab => name != null && name in TABS;

export function Inbox() {
  const { t } = useTranslation();
  const go = useGo();
  const { dialog } = useView();
  // It stays while the dialog fades out.
  const shown = useRef<Tab>("inbox");
  if (isTab(dialog)) shown.current = dialog;
  const Content = TABS[shown.current];
  return (
    <Tabs className="ib-tabs" value={shown.current} onChange={(next) => isTab(next) && go.dialog(next)}>
      <Tabs.List grow mb="sm">
        {Object.keys(TABS)
          .filter(isTab)
          .map((tab) => (
            <Tabs.Tab key={tab} value={tab} data-autofocus={tab === shown.current || undefined}>
              {t(`inbox.tabs.${tab}`)}
            </Tabs.Tab>
          ))}
      </Tabs.List>
      <Tabs.Panel key={shown.current} value={shown.current}>
        <Content />
      </Tabs.Panel>
    </Tabs>
  );
}
