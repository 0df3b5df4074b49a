// Removing nodes permanently. Voters leave two at a time, so the dialog lets the admin choose more than one.
// A read replica leaves alone.
import { Checkbox } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { ApiError } from "../../../api/errors";
import { TypedConfirm } from "../../ui/TypedConfirm";
import { type ClusterNode, type ClusterStatus, remove } from "./calls";
import { roleOf } from "./status";

export function RemoveNodes({
  status,
  first,
  onClose,
}: {
  status: ClusterStatus;
  first: ClusterNode;
  onClose: () => void;
}) {
  const { t } = useTranslation();
  const [chosen, setChosen] = useState([String(first.number)]);
  // Null until the server has refused because files may be lost.
  const [acceptsLoss, setAcceptsLoss] = useState<boolean | null>(null);
  const [files, setFiles] = useState("");
  const removeChosen = () =>
    remove(chosen.map(Number), acceptsLoss === true).catch((error: unknown) => {
      if (error instanceof ApiError && error.code === "cluster_last_copy") {
        setFiles(/(\d+) files/.exec(error.message)?.[1] ?? "?");
        setAcceptsLoss(false);
      }
      throw error;
    });
  return (
    <TypedConfirm
      opened
      title={t("cluster.ask.remove.title")}
      word={t("cluster.ask.remove.word")}
      confirm={t("cluster.action.remove")}
      onConfirm={removeChosen}
      onClose={onClose}
    >
      {first.replica ? (
        <p className="pr-text">{t("cluster.ask.remove.replica", { number: first.number })}</p>
      ) : (
        <Checkbox.Group label={t("cluster.ask.remove.text")} value={chosen} onChange={setChosen}>
          <div className="hf-stack cl-choices">
            {status.nodes
              .filter(({ replica }) => !replica)
              .map((node) => (
                <Checkbox
                  key={node.number}
                  value={String(node.number)}
                  label={t("cluster.node", { number: node.number })}
                  description={[
                    node.name,
                    t(`cluster.role.${roleOf(node, status)}`),
                    t(`cluster.state.${node.trouble ?? "in_sync"}`),
                  ].join(" · ")}
                  disabled={node.number === first.number}
                />
              ))}
          </div>
        </Checkbox.Group>
      )}
      {acceptsLoss === null ? null : (
        <Checkbox
          mt="lg"
          color="red"
          label={t("cluster.ask.remove.force")}
          description={t("cluster.ask.remove.force_text", { files })}
          checked={acceptsLoss}
          onChange={(event) => setAcceptsLoss(event.currentTarget.checked)}
        />
      )}
    </TypedConfirm>
  );
}
