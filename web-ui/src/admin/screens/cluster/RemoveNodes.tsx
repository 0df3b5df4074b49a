// Removing nodes permanently. Voters leave two at a time, so the dialog lets the admin choose more than one.
import { Checkbox } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { TypedConfirm } from "../../ui/TypedConfirm";
import { type ClusterStatus, remove } from "./calls";

export function RemoveNodes({ status, first, onClose }: { status: ClusterStatus; first: number; onClose: () => void }) {
  const { t } = useTranslation();
  const [chosen, setChosen] = useState([String(first)]);
  return (
    <TypedConfirm
      opened
      title={t("cluster.ask.remove.title")}
      word={t("cluster.ask.remove.word")}
      confirm={t("cluster.action.remove")}
      onConfirm={() => remove(chosen.map(Number))}
      onClose={onClose}
    >
      <Checkbox.Group label={t("cluster.ask.remove.text")} value={chosen} onChange={setChosen}>
        <div className="hf-stack cl-choices">
          {status.nodes.map(({ number, name }) => (
            <Checkbox
              key={number}
              value={String(number)}
              label={t("cluster.node", { number })}
              description={name}
              disabled={number === first}
            />
          ))}
        </div>
      </Checkbox.Group>
    </TypedConfirm>
  );
}
