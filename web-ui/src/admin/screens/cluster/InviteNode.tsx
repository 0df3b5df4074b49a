// Adding or replacing a node: the invitation for the new machine, then its progress.
import { Button, Modal } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { useAct } from "../../reading";
import { State } from "../../ui/State";
import { Instructions, Requirements } from "../pair/Invite";
import { type ClusterStatus, invite } from "./calls";

export function InviteNode({
  status,
  replace,
  onClose,
}: {
  status: ClusterStatus;
  /** The number of the node that the new one replaces. */
  replace: number | null;
  onClose: () => void;
}) {
  const { t } = useTranslation();
  const [known] = useState(() => status.nodes.map((node) => node.number));
  const make = useAct(invite, [["cluster"]]);
  const joined = status.nodes.find((node) => !known.includes(node.number));
  const action = replace === null ? "add" : "replace";
  return (
    <Modal
      opened
      onClose={onClose}
      size="lg"
      title={t(`cluster.ask.${action}.title`, { number: replace })}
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
        <Instructions kind="node" made={make.data} onAgain={() => make.mutate(replace)} />
      ) : (
        <Requirements
          intro={t(`cluster.ask.${action}.text`)}
          making={make}
          onMake={() => make.mutate(replace)}
          onClose={onClose}
        />
      )}
    </Modal>
  );
}
