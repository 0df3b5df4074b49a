// What an admin can do with one node.
import { ActionIcon, Menu } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { Icon } from "../../ui/icons";
import type { ClusterNode, ClusterStatus } from "./calls";
import type { NodeAction, Request } from "./Dialog";
import { canLead } from "./status";

export function NodeMenu({
  node,
  status,
  onAsk,
}: {
  node: ClusterNode;
  status: ClusterStatus;
  onAsk: (request: Request) => void;
}) {
  const { t } = useTranslation();
  const item = (action: NodeAction) => (
    <Menu.Item {...(action === "remove" ? { color: "red" } : {})} onClick={() => onAsk({ action, node })}>
      {t(`cluster.action.${action}`)}
    </Menu.Item>
  );
  const hasOthers = status.nodes.length > 1;
  return (
    <Menu position="bottom-end">
      <Menu.Target>
        <ActionIcon variant="subtle" color="gray" aria-label={t("cluster.action.menu", { number: node.number })}>
          <Icon name="more" size={16} />
        </ActionIcon>
      </Menu.Target>
      <Menu.Dropdown>
        {canLead(node, status) ? item("transfer") : null}
        {hasOthers ? item(node.drained ? "undrain" : "drain") : null}
        {item("zone")}
        {item(node.replica ? "upstreams" : "replace")}
        {hasOthers ? item("remove") : null}
      </Menu.Dropdown>
    </Menu>
  );
}
