// A node's zone, and whether the leader returns to it.
import { Autocomplete, Checkbox } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { type ClusterNode, type ClusterStatus, preferZone, setZone } from "./calls";
import { FormDialog } from "./FormDialog";
import { isSameZone } from "./status";

const ZONE_CHARS_MAX = 40;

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
  const [choice, setChoice] = useState<boolean | null>(null);
  const zone = typed.trim();
  const wasPreferred = status.preferred_zone !== null && isSameZone(zone, status.preferred_zone);
  const isPreferred = zone !== "" && (choice ?? wasPreferred);
  const change = async () => {
    if (zone !== (node.zone ?? "")) await setZone(node.number, zone);
    if (isPreferred !== wasPreferred) await preferZone(isPreferred ? zone : "");
  };
  return (
    <FormDialog title={t("cluster.ask.zone.title", { number: node.number })} onSave={change} onClose={onClose}>
      <Autocomplete
        label={t("cluster.column.zone")}
        description={t("cluster.ask.zone.text")}
        data={[...new Set(status.nodes.flatMap((one) => one.zone ?? []))]}
        openOnFocus={false}
        maxLength={ZONE_CHARS_MAX}
        value={typed}
        onChange={setTyped}
        data-autofocus
      />
      <Checkbox
        label={t("cluster.ask.zone.prefer")}
        checked={isPreferred}
        disabled={zone === ""}
        onChange={(event) => setChoice(event.currentTarget.checked)}
      />
    </FormDialog>
  );
}
