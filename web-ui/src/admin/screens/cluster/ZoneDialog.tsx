// A node's zone, and whether the leader returns to it.
import { Autocomplete, Button, Checkbox, Modal } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { ErrorNote } from "../../../ui/feedback";
import { useAct } from "../../reading";
import { type ClusterNode, type ClusterStatus, preferZone, setZone } from "./calls";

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
  const wasPreferred = zone.toLowerCase() === status.preferred_zone?.toLowerCase();
  const isPreferred = zone !== "" && (choice ?? wasPreferred);
  const change = async () => {
    if (zone !== (node.zone ?? "")) await setZone(node.number, zone);
    if (isPreferred !== wasPreferred) await preferZone(isPreferred ? zone : "");
  };
  const save = useAct<void, void>(change, [], onClose);
  return (
    <Modal
      opened
      onClose={onClose}
      title={t("cluster.ask.zone.title", { number: node.number })}
      closeButtonProps={{ "aria-label": t("common.close") }}
    >
      <form
        className="hf-stack"
        onSubmit={(event) => {
          event.preventDefault();
          save.mutate();
        }}
      >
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
        <ErrorNote error={save.error} />
        <div className="hf-row" data-end>
          <Button variant="default" onClick={onClose}>
            {t("common.cancel")}
          </Button>
          <Button type="submit" loading={save.isPending}>
            {t("common.save")}
          </Button>
        </div>
      </form>
    </Modal>
  );
}
