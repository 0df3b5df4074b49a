// The drawing, and one sentence for each site with what needs attention there.

import { ActionIcon, Button, Menu } from "@mantine/core";
import type { ReactNode } from "react";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { number } from "../../../i18n/format";
import { useAccess } from "../../access";
import { ago, span } from "../../format";
import { Icon } from "../../ui/icons";
import { Card } from "../../ui/Page";
import { State } from "../../ui/State";
import { Alarms } from "./Alarms";
import type { Network, Peer } from "./calls";
import { Drawing } from "./Drawing";
import { peerState, TONES } from "./network";
import { OwnSite } from "./OwnSite";
import { DIALOGS, type PeerAction } from "./PeerDialogs";
import { ResendCode } from "./ResendCode";
import { Loss } from "./Risk";
import { ZoneWarnings } from "./Zones";

/** The state and sentence of a peer already say these. */
const IN_SENTENCE = new Set(["site_behind", "site_lost", "site_unlinked", "site_files_lost"]);

export function Status({ network }: { network: Network }) {
  const { t } = useTranslation();
  const { isOwner } = useAccess();
  // Held here, because the result of a removal or rebuild outlives the site's card.
  const [request, setRequest] = useState<{ action: PeerAction; peer: Peer } | null>(null);
  const PeerDialog = request && DIALOGS[request.action];
  return (
    <>
      {network.peers.length > 0 ? (
        <Card>
          <Drawing network={network} />
        </Card>
      ) : null}
      {isOwner ? <ZoneWarnings network={network} /> : null}
      <OwnSite network={network} />
      {network.peers.map((peer) => (
        <PeerCard
          key={peer.number}
          network={network}
          peer={peer}
          actions={
            isOwner ? (
              <Actions network={network} peer={peer} onChoose={(action) => setRequest({ action, peer })} />
            ) : null
          }
        />
      ))}
      {network.removed
        ?.filter(({ loss }) => loss?.file_count || loss?.checklist.length)
        .map((peer) => (
          <Card key={peer.number} title={t("sites.loss.removed", { name: peer.name })}>
            <Loss peer={peer} />
          </Card>
        ))}
      {isOwner ? null : <p className="si-text hf-dim">{t("sites.owners_only")}</p>}
      {request && PeerDialog ? (
        <PeerDialog network={network} peer={request.peer} onClose={() => setRequest(null)} />
      ) : null}
    </>
  );
}

function PeerCard({ network, peer, actions }: { network: Network; peer: Peer; actions: ReactNode }) {
  const { t } = useTranslation();
  const state = peerState(network, peer);
  const { name, link } = peer;
  const values = {
    name,
    to: peer.lost_to,
    lag: span(Math.max(1, peer.lag_seconds) * 1_000),
    number: number(peer.backlog + (peer.pending_files ?? 0)),
  };
  const details = [
    link.carrier !== "none" &&
      `${t(`sites.carrier.${link.carrier}`)} ${link.broker?.url ?? (link.folder || link.addresses.join(", "))}`,
    link.unencrypted && t("sites.not_encrypted"),
    peer.pending_files && t("sites.risk.pending", { number: number(peer.pending_files) }),
    peer.skipped_files && t("sites.risk.skipped", { number: number(peer.skipped_files) }),
    peer.heard_ms && t("sites.heard", { time: ago(peer.heard_ms) }),
    peer.compared_ms &&
      t(peer.differing > 0 ? "sites.compared_differs" : "sites.compared", {
        time: ago(peer.compared_ms),
        number: number(peer.differing),
      }),
  ].filter(Boolean);
  return (
    <Card title={name} actions={actions}>
      <div className="hf-row si-wrap">
        <State tone={TONES[state]}>{t(`sites.state.${state}`)}</State>
        <span>{t(`sites.sentence.${state}`, values)}</span>
      </div>
      {details.length > 0 ? <p className="ad-note hf-dim si-wrap">{details.join(" · ")}</p> : null}
      <Alarms alarms={network.alarms.filter(({ code, names }) => names.includes(name) && !IN_SENTENCE.has(code))} />
      <Loss peer={peer} />
      <ResendCode peer={peer} alarms={network.alarms} />
    </Card>
  );
}

function Actions({
  network,
  peer,
  onChoose,
}: {
  network: Network;
  peer: Peer;
  onChoose: (action: PeerAction) => void;
}) {
  const { t } = useTranslation();
  const [linked, trusted] = [peer.link.carrier !== "none", !network.site.branch];
  if (!trusted && peer.branch) return null;
  const item = (action: PeerAction, offered: boolean) =>
    offered ? (
      <Menu.Item color={action === "remove" ? "red" : undefined} onClick={() => onChoose(action)}>
        {t(`sites.action.${action}`)}
      </Menu.Item>
    ) : null;
  return (
    <>
      <Button variant="default" size="xs" onClick={() => onChoose("link")}>
        {t(linked ? "sites.action.edit_link" : "sites.action.link")}
      </Button>
      {linked || trusted ? (
        <Menu position="bottom-end">
          <Menu.Target>
            <ActionIcon variant="subtle" color="gray" aria-label={t("sites.action.menu", { name: peer.name })}>
              <Icon name="more" size={16} />
            </ActionIcon>
          </Menu.Target>
          <Menu.Dropdown>
            {item("test", linked)}
            {item("resend", peer.link.one_way === "send")}
            {item("recover", peer.branch)}
            {item(peer.lost_to ? "undo_lost" : "lost", trusted)}
            {item("rebuild", trusted)}
            {item("remove", trusted)}
          </Menu.Dropdown>
        </Menu>
      ) : null}
    </>
  );
}
