// Working on one of the machines without anybody noticing; and, where no witness votes, holding automatic takeover back.
import { Button, Switch } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { Confirm } from "../../../ui/Confirm";
import { ErrorNote } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { useAct } from "../../reading";
import { Card } from "../../ui/Page";
import type { PairSettings, PairStatus } from "./calls";
import * as calls from "./calls";
import { judge, witness } from "./judge";
import { useNaming } from "./names";

export function Maintenance({
  status,
  settings,
  onSwitchOver,
}: {
  status: PairStatus;
  settings: PairSettings;
  onSwitchOver: () => void;
}) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { names } = useNaming(status);
  const [asking, setAsking] = useState(false);
  const set = useAct((on: boolean) => calls.updatePair(settings.version, { auto_promote: on }), [["pair"]]);
  return (
    <Card title={t("pairing.maintenance.title")} note={t("pairing.maintenance.note")}>
      {status.protected ? (
        <ul className="pr-needs">
          <li>{t("pairing.maintenance.standby", names)}</li>
          <li>{t("pairing.maintenance.active", names)}</li>
        </ul>
      ) : (
        <p className="pr-text">
          {t(
            judge(status) === "copying_files" ? "pairing.maintenance.copying_files" : "pairing.maintenance.not_now",
            names,
          )}
        </p>
      )}
      {canChange && status.protected ? (
        <div>
          <Button variant="default" size="xs" onClick={onSwitchOver}>
            {t("pairing.switchover.title")}
          </Button>
        </div>
      ) : null}
      {witness(status) ? (
        <p className="hf-dim ad-note">{t("pairing.maintenance.with_witness")}</p>
      ) : (
        <>
          <Switch
            label={t("pairing.maintenance.automatic")}
            description={t(settings.auto_promote ? "pairing.maintenance.is_on" : "pairing.maintenance.is_off")}
            checked={settings.auto_promote}
            disabled={!canChange || set.isPending}
            onChange={(event) => (event.currentTarget.checked ? set.mutate(true) : setAsking(true))}
          />
          <ErrorNote error={set.error} />
        </>
      )}
      <Confirm
        opened={asking}
        title={t("pairing.maintenance.off_title")}
        text={t("pairing.maintenance.off_text", names)}
        confirm={t("pairing.maintenance.off_confirm")}
        onConfirm={() => set.mutateAsync(false)}
        onClose={() => setAsking(false)}
      />
    </Card>
  );
}
