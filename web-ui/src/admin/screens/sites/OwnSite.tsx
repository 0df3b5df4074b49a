// This site: its state, and resuming it after a restore.

import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { number } from "../../../i18n/format";
import { useAccess } from "../../access";
import { Card } from "../../ui/Page";
import { ActionDialog } from "./ActionDialog";
import { Alarms } from "./Alarms";
import * as calls from "./calls";
import { UndoLost } from "./PeerDialogs";
import { SafePosition } from "./Risk";
import { Verify } from "./Verify";

function ownState({ site, peers }: calls.Network) {
  if (site.indexed_rows !== null) return "indexing";
  if (site.lost_to) return "lost";
  if (site.paused || site.catching_up) return "closed";
  return peers.length === 0 ? "alone" : "serving";
}

export function OwnSite({ network }: { network: calls.Network }) {
  const { t } = useTranslation();
  const { isOwner } = useAccess();
  const { site } = network;
  const [open, setOpen] = useState<"verify" | "resume" | "admit" | "undo_lost" | null>(null);
  const close = () => setOpen(null);
  const button = (action: NonNullable<typeof open>, offered: boolean) =>
    offered ? (
      <Button variant={action === "resume" ? "filled" : "default"} size="xs" onClick={() => setOpen(action)}>
        {t(`sites.action.${action}`)}
      </Button>
    ) : null;
  const actions = (
    <>
      {button("resume", site.paused)}
      {button("admit", site.catching_up && !site.paused)}
      {button("undo_lost", site.lost_to !== null && !site.branch)}
      {button("verify", site.indexed_rows === null)}
    </>
  );
  return (
    <Card title={site.name} actions={isOwner ? actions : null}>
      <span>{t(`sites.own.${ownState(network)}`, { number: number(site.indexed_rows ?? 0), to: site.lost_to })}</span>
      <SafePosition network={network} />
      {site.awaited_files > 0 ? (
        <p className="ad-note hf-dim">{t("sites.own.awaited", { number: number(site.awaited_files) })}</p>
      ) : null}
      <Alarms alarms={network.alarms.filter(({ names }) => names.length === 0)} />
      {open === "verify" ? <Verify onClose={close} /> : null}
      {open === "undo_lost" ? <UndoLost peer={site} onClose={close} /> : null}
      {open === "resume" || open === "admit" ? (
        <ActionDialog
          danger={open === "admit"}
          title={t(`sites.action.${open}`)}
          confirm={t(`sites.action.${open}`)}
          run={() => calls.resume({ admit_all: open === "admit" })}
          onClose={close}
        >
          <span>{t(`sites.confirm.${open}`)}</span>
        </ActionDialog>
      ) : null}
    </Card>
  );
}
