// Adding a node or a read replica, or replacing a node: the invitation for the new machine, then its progress.
import { Button, Modal } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { useAct } from "../../reading";
import { State } from "../../ui/State";
import type { Invitation } from "../pair/calls";
import { Instructions, Requirements } from "../pair/Invite";
import { type ClusterStatus, invite } from "./calls";
import { UpstreamsField } from "./Upstreams";

export function InviteNode({
  status,
  request,
  onClose,
}: {
  status: ClusterStatus;
  request: { action: "add" | "add_replica" } | { action: "replace"; number: number };
  onClose: () => void;
}) {
  const { t } = useTranslation();
  const [known] = useState(() => status.nodes.map((node) => node.number));
  const [upstreams, setUpstreams] = useState<number[]>([]);
  const { action } = request;
  const replaced = action === "replace" ? request.number : undefined;
  const replica = action === "add_replica";
  const make = useAct<void, Invitation>(
    () => invite(replaced === undefined ? { replica, upstreams } : { replace: replaced }),
    [["cluster"]],
  );
  const joined = status.nodes.find((node) => !known.includes(node.number));
  return (
    <Modal
      opened
      onClose={onClose}
      size="lg"
      title={t(`cluster.ask.${action}.title`, { number: replaced })}
      closeButtonProps={{ "aria-label": t("common.close") }}
    >
      {joined ? (
        <div className="hf-stack" role="status">
          <div className="hf-row pr-wrap">
            <State tone={joined.trouble ? "work" : "good"}>{t(`cluster.state.${joined.trouble ?? "in_sync"}`)}</State>
            <strong>{t("cluster.joined", { number: joined.number })}</strong>
          </div>
          <div className="hf-row" data-end>
            <Button onClick={onClose}>{t("console.done")}</Button>
          </div>
        </div>
      ) : make.data ? (
        <Instructions kind="node" made={make.data} onAgain={() => make.mutate()} />
      ) : (
        <Requirements
          intro={t(`cluster.ask.${action}.text`)}
          making={make}
          onMake={() => make.mutate()}
          onClose={onClose}
        >
          {replica ? <UpstreamsField nodes={status.nodes} value={upstreams} onChange={setUpstreams} /> : null}
        </Requirements>
      )}
    </Modal>
  );
}
