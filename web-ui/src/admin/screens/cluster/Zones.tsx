// A node's zone, and the zone that the leader returns to.
import { Autocomplete, Radio } from "@mantine/core";
import { type ReactNode, useState } from "react";
import { useTranslation } from "react-i18next";
import { Card, Facts } from "../../ui/Page";
import { type ClusterNode, type ClusterStatus, preferZone, setZone } from "./calls";
import { FormDialog } from "./FormDialog";

const ZONE_CHARS_MAX = 40;

const zonesOf = (nodes: readonly ClusterNode[]): string[] => [...new Set(nodes.flatMap((node) => node.zone ?? []))];

/** A zone of read replicas alone cannot have the leader. */
const leaderZones = ({ nodes }: ClusterStatus): string[] => zonesOf(nodes.filter(({ replica }) => !replica));

export function ZoneDialog({
  status,
  node,
  onClose,
}: {
  status: ClusterStatus;
  node: ClusterNode;
  onClose: () => void;
}) {
  const { t } = useTranslation();
  const [typed, setTyped] = useState(node.zone ?? "");
  const title = t("cluster.ask.zone.title", { number: node.number });
  const save = async () => (typed.trim() === (node.zone ?? "") ? undefined : setZone(node.number, typed.trim()));
  return (
    <FormDialog title={title} onSave={save} onClose={onClose}>
      <Autocomplete
        label={t("cluster.column.zone")}
        description={t("cluster.ask.zone.text")}
        data={zonesOf(status.nodes)}
        openOnFocus={false}
        // Below the field, the suggestions would cover the buttons.
        comboboxProps={{ position: "top" }}
        maxLength={ZONE_CHARS_MAX}
        value={typed}
        onChange={setTyped}
        data-autofocus
      />
    </FormDialog>
  );
}

export function PreferredZone({ status, action }: { status: ClusterStatus; action: ReactNode }) {
  const { t } = useTranslation();
  if (leaderZones(status).length === 0) return null;
  return (
    <Card title={t("cluster.prefer.title")} note={t("cluster.prefer.note")} actions={action} wide>
      <Facts items={[[t("cluster.column.zone"), status.preferred_zone ?? t("console.none")]]} />
    </Card>
  );
}

export function PreferredZoneDialog({ status, onClose }: { status: ClusterStatus; onClose: () => void }) {
  const { t } = useTranslation();
  const [chosen, setChosen] = useState(status.preferred_zone ?? "");
  const save = async () => (chosen === (status.preferred_zone ?? "") ? undefined : preferZone(chosen));
  return (
    <FormDialog title={t("cluster.prefer.title")} onSave={save} onClose={onClose}>
      <Radio.Group label={t("cluster.column.zone")} value={chosen} onChange={setChosen}>
        <div className="hf-stack cl-choices">
          {["", ...leaderZones(status)].map((zone) => (
            <Radio key={zone} value={zone} label={zone || t("console.none")} />
          ))}
        </div>
      </Radio.Group>
    </FormDialog>
  );
}
