// The Sites page: an introduction until this installation is a site, then its tabs.
import "./sites.css";
import { Button, Tabs } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { number } from "../../../i18n/format";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { useAddress } from "../../address";
import { LIVE_MS, useRead } from "../../reading";
import { Page } from "../../ui/Page";
import { Conflicts } from "./Conflicts";
import * as calls from "./calls";
import { Drills } from "./Drills";
import { Homes } from "./Homes";
import { Introduction } from "./Introduction";
import { Invite } from "./Invite";
import { Status } from "./Status";
import { Stick } from "./stick/Stick";
import { Zones } from "./Zones";

const OWNER_TABS = ["status", "conflicts", "zones", "homes", "stick", "drills"] as const;
const READER_TABS = ["status", "conflicts", "homes", "drills"] as const;

export default function Sites() {
  const { t } = useTranslation();
  const { isOwner } = useAccess();
  const { params, change } = useAddress();
  const { data, error, refetch } = useRead(["sites", "status"], calls.status, { everyMs: LIVE_MS });
  const network = data?.site && {
    ...data,
    site: data.site,
    peers: data.peers.filter((peer) => !peer.removed),
    removed: data.peers.filter((peer) => peer.removed),
  };
  const invites = isOwner && network && !network.site.branch && network.site.indexed_rows === null;
  return (
    <Page
      title={t("console.page.sites")}
      intro={t("sites.intro")}
      actions={invites ? <Button onClick={() => change({ do: "site" })}>{t("sites.invite.title")}</Button> : null}
    >
      <ErrorNote error={error} onRetry={refetch} />
      {network ? <SiteTabs network={network} /> : data ? <Introduction /> : error ? null : <Loading />}
      {invites && params.do === "site" ? <Invite onClose={() => change({ do: "" })} /> : null}
    </Page>
  );
}

function SiteTabs({ network }: { network: calls.Network }) {
  const { t } = useTranslation();
  const { isOwner } = useAccess();
  const { params, change } = useAddress();
  const tabs = isOwner ? OWNER_TABS : READER_TABS;
  const tab = tabs.find((name) => name === params.tab) ?? "status";
  const Panel = { status: Status, conflicts: Conflicts, zones: Zones, homes: Homes, stick: Stick, drills: Drills }[tab];
  const { conflicts } = network.site;
  return (
    <Tabs value={tab} keepMounted={false} onChange={(next) => change({ tab: next ?? "" })}>
      <Tabs.List mb="md">
        {tabs.map((name) => (
          <Tabs.Tab key={name} value={name}>
            {t(`sites.tab.${name}`)}
            {name === "conflicts" && conflicts > 0 ? ` (${number(conflicts)})` : null}
          </Tabs.Tab>
        ))}
      </Tabs.List>
      {tabs.map((name) => (
        <Tabs.Panel key={name} value={name}>
          {name === tab ? (
            <div className="hf-stack">
              <Panel network={network} />
            </div>
          ) : null}
        </Tabs.Panel>
      ))}
    </Tabs>
  );
}
