// The nodes that a read replica follows, in order of preference.
import { Checkbox } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { type ClusterNode, type ClusterStatus, setUpstreams } from "./calls";
import { FormDialog } from "./FormDialog";

export function UpstreamsField({
  nodes,
  value,
  onChange,
}: {
  nodes: readonly ClusterNode[];
  value: readonly number[];
  onChange: (upstreams: number[]) => void;
}) {
  const { t } = useTranslation();
  const choice = (number: number) =>
    value.includes(number) ? t("cluster.upstreams.choice", { place: value.indexOf(number) + 1 }) : null;
  return (
    <Checkbox.Group
      label={t("cluster.upstreams.label")}
      description={t("cluster.upstreams.text")}
      value={value.map(String)}
      onChange={(chosen) => onChange(chosen.map(Number))}
    >
      <div className="hf-stack cl-choices">
        {nodes.map(({ number, name, zone }) => (
          <Checkbox
            key={number}
            value={String(number)}
            label={t("cluster.node", { number })}
            description={[choice(number), name, zone].filter(Boolean).join(" · ")}
          />
        ))}
      </div>
    </Checkbox.Group>
  );
}

export function UpstreamsDialog({
  status,
  replica: { number, upstreams },
  onClose,
}: {
  status: ClusterStatus;
  replica: ClusterNode;
  onClose: () => void;
}) {
  const { t } = useTranslation();
  const [chosen, setChosen] = useState(upstreams);
  return (
    <FormDialog
      title={t("cluster.ask.upstreams.title", { number })}
      onSave={() => setUpstreams(number, chosen)}
      onClose={onClose}
    >
      <UpstreamsField
        nodes={status.nodes.filter((node) => node.number !== number)}
        value={chosen}
        onChange={setChosen}
      />
    </FormDialog>
  );
}
