// The cluster: its status, its nodes, and what an admin can do with them. It takes the place of the pair's page.
import { Button } from "@mantine/core";
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { hasNewNodes } from "../../../ui/fresh-page";
import { useAccess } from "../../access";
import { Page } from "../../ui/Page";
import { Conflicts } from "../pair/Conflicts";
import { ClusterVirtualIp } from "../pair/VirtualIp";
import { Copies } from "./Copies";
import { useCluster } from "./calls";
import { type ClusterAction, Dialog, type Request } from "./Dialog";
import { Invitations } from "./Invitations";
import { NodeMenu } from "./NodeMenu";
import { StatusCards } from "./StatusCards";
import { lacksMajority } from "./status";
import { PreferredZone } from "./Zones";

export function Cluster() {
  const { t } = useTranslation();
  const { server, canChange } = useAccess();
  const status = useCluster().data;
  const [request, setRequest] = useState<Request | null>(null);
  const hasNew = status?.nodes.some((node) => !server.addresses.includes(node.client_url)) ?? false;
  const needsReload = hasNew && request === null;
  // The page could not fail over to a node that joined after it was loaded.
  useEffect(() => {
    if (needsReload) void hasNewNodes(server.addresses).then((found) => found && window.location.reload());
  }, [needsReload, server]);
  const button = (action: ClusterAction) => (
    <Button variant={action === "add" ? "filled" : "default"} onClick={() => setRequest({ action })}>
      {t(`cluster.action.${action}`)}
    </Button>
  );
  const actions =
    status && canChange ? (
      <>
        {status.serves && status.nodes.length === 1 ? button("dissolve") : null}
        {lacksMajority(status) ? null : button("add_replica")}
        {lacksMajority(status) ? button("recover") : button("add")}
      </>
    ) : null;
  return (
    <Page title={t("console.page.pair")} intro={t("cluster.intro")} actions={actions}>
      <StatusCards
        menu={canChange && status ? (node) => <NodeMenu node={node} status={status} onAsk={setRequest} /> : undefined}
      />
      <Invitations />
      {status ? <PreferredZone status={status} action={canChange ? button("prefer") : null} /> : null}
      {status ? <Copies status={status} action={canChange ? button("copies") : null} /> : null}
      {status ? <ClusterVirtualIp /> : null}
      {/* A node that joins again after a forced recovery may bring conflicting changes. */}
      <Conflicts />
      {request && status ? <Dialog request={request} status={status} onClose={() => setRequest(null)} /> : null}
    </Page>
  );
}
