// Everyone who is in the call, with the actions of its host and of moderators.
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { Avatar } from "../chat/Avatar";
import { useNames } from "../chat/names";
import { useLive } from "../store/live";
import { Confirm } from "../ui/Confirm";
import { Icon, IconButton } from "./icons";
import type { Participant } from "./link/frames";
import { appointHost, removeParticipant } from "./requests";
import type { CallSession } from "./session";

const SIGNS = {
  disconnected: "alert",
  muted: "microphone_off",
  speaking: "speaking",
  hand: "hand",
  poor_line: "poor_line",
} as const;

function Sign({ sign }: { sign: keyof typeof SIGNS | false | undefined }) {
  const { t } = useTranslation();
  return sign ? (
    <span className="vc-sign" role="img" aria-label={t(`calls.${sign}`)} title={t(`calls.${sign}`)}>
      <Icon name={SIGNS[sign]} size={15} />
    </span>
  ) : null;
}

export function VoiceSign({
  participant: { connected, muted, speaking, hand, poor_line },
}: {
  participant: Participant;
}) {
  return (
    <>
      <Sign sign={hand && "hand"} />
      <Sign sign={connected && poor_line && "poor_line"} />
      <Sign sign={!connected ? "disconnected" : muted ? "muted" : speaking && "speaking"} />
    </>
  );
}

export function Participants({
  session,
  leads,
  isDirect,
}: {
  session: CallSession;
  leads: boolean;
  isDirect: boolean;
}) {
  const { t } = useTranslation();
  const names = useNames();
  const meId = useLive((state) => state.me.id);
  const participants = session.state.usePart((state) => state.participants);
  const hostId = session.state.usePart((state) => state.hostId);
  const [removing, setRemoving] = useState("");
  const [appointing, setAppointing] = useState("");
  const row = (participant: Participant) => {
    const id = participant.user_id;
    const name = names(id);
    const hasActions = leads && id !== meId;
    return (
      <li key={id}>
        <Avatar id={id} name={name} size={26} />
        <span className="vc-name">{id === meId ? t("nav.you", { name }) : name}</span>
        {id === hostId && !isDirect ? <span className="ch-tag">{t("calls.host")}</span> : null}
        <VoiceSign participant={participant} />
        {hasActions && participant.connected && !participant.muted ? (
          <IconButton
            icon="microphone"
            look="quiet"
            label={t("calls.mute_name", { name })}
            onClick={() => session.order({ type: "mute", user_id: id })}
          />
        ) : null}
        {hasActions && hostId && participant.screen ? (
          <IconButton
            icon="screen"
            look="quiet"
            label={t("calls.stop_screen_name", { name })}
            onClick={() => session.order({ type: "stop_screen", user_id: id })}
          />
        ) : null}
        {hasActions && hostId && id !== hostId && participant.may_send ? (
          <IconButton
            icon="host"
            look="quiet"
            label={t("calls.appoint_name", { name })}
            onClick={() => setAppointing(id)}
          />
        ) : null}
        {hasActions ? (
          <IconButton
            icon="close"
            look="quiet"
            label={t("calls.remove_name", { name })}
            onClick={() => setRemoving(id)}
          />
        ) : null}
      </li>
    );
  };
  return (
    <>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it */}
      <ul className="vc-people" aria-label={t("calls.participants")} tabIndex={0}>
        {participants.map(row)}
      </ul>
      <Confirm
        opened={removing !== ""}
        title={t("calls.remove_name", { name: names(removing) })}
        text={t("calls.remove_hint")}
        confirm={t("calls.remove")}
        onConfirm={() => session.request((call, site) => removeParticipant(call, site, removing))}
        onClose={() => setRemoving("")}
      />
      <Confirm
        opened={appointing !== ""}
        calm
        title={t("calls.appoint_name", { name: names(appointing) })}
        text={t("calls.appoint_hint")}
        confirm={t("calls.appoint")}
        onConfirm={() => session.request((call, site) => appointHost(call, site, appointing))}
        onClose={() => setAppointing("")}
      />
    </>
  );
}
