// The dialog for each change of a cluster.
import { useQueryClient } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { Confirm } from "../../../ui/Confirm";
import { offerErrorTexts } from "../../../ui/error-text";
import { CopiesDialog } from "./Copies";
import type { ClusterNode, ClusterStatus } from "./calls";
import * as calls from "./calls";
import { InviteNode } from "./InviteNode";
import { Recovery } from "./Recovery";
import { RemoveNodes } from "./RemoveNodes";
import { UpstreamsDialog } from "./Upstreams";
import { PreferredZoneDialog, ZoneDialog } from "./Zones";

offerErrorTexts("cluster.errors");

export type NodeAction = "transfer" | "drain" | "undrain" | "zone" | "upstreams" | "replace" | "remove";
export type ClusterAction = "add" | "add_replica" | "copies" | "prefer" | "dissolve" | "recover";
export type Request = { action: NodeAction; node: ClusterNode } | { action: ClusterAction };

export function Dialog({ request, status, onClose }: { request: Request; status: ClusterStatus; onClose: () => void }) {
  const { t } = useTranslation();
  const queries = useQueryClient();
  const close = () => {
    void queries.invalidateQueries({ queryKey: ["cluster"] });
    onClose();
  };
  const confirm = (action: "transfer" | "drain" | "undrain" | "dissolve", act: () => Promise<unknown>, number = 0) => (
    <Confirm
      opened
      calm
      title={t(`cluster.ask.${action}.title`, { number })}
      text={t(`cluster.ask.${action}.text`)}
      confirm={t(`cluster.action.${action}`)}
      onConfirm={act}
      onClose={close}
    />
  );
  switch (request.action) {
    case "add":
    case "add_replica":
      return <InviteNode status={status} request={{ action: request.action }} onClose={close} />;
    case "replace":
      return (
        <InviteNode status={status} request={{ action: "replace", number: request.node.number }} onClose={close} />
      );
    case "remove":
      return <RemoveNodes status={status} first={request.node} onClose={close} />;
    case "zone":
      return <ZoneDialog status={status} node={request.node} onClose={close} />;
    case "upstreams":
      return <UpstreamsDialog status={status} replica={request.node} onClose={close} />;
    case "copies":
      return <CopiesDialog status={status} onClose={close} />;
    case "prefer":
      return <PreferredZoneDialog status={status} onClose={close} />;
    case "recover":
      return <Recovery status={status} onClose={close} />;
    case "dissolve":
      return confirm("dissolve", calls.dissolve);
    case "transfer":
      return confirm("transfer", () => calls.transfer(request.node.number), request.node.number);
    default: {
      const { number } = request.node;
      return confirm(request.action, () => calls.setDrained(number, request.action === "drain"), number);
    }
  }
}
