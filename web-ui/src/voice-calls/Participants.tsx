// Everyone who is in the call, with the actions of moderators.
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { Avatar } from "../chat/Avatar";
import { useNames } from "../chat/names";
import { useLive } from "../store/live";
import { Confirm } from "../ui/Confirm";
import { Icon, IconButton } from "./icons";
import type { Participant } from "./link/frames";
import type { CallSession } from "./session";

const SIGNS = { disconnected: "alert", muted: "microphone_off", speaking: "speaking" } as const;

export function VoiceSign({ participant: { connected, muted, speaking } }: { participant: Participant }) {
  const { t } = useTranslation();
  const sign = !connected ? "disconnected" : muted ? "muted" : speaking && "speaking";
  return sign ? (
    <span className="vc-sign" role="img" aria-label={t(`calls.${sign}`)}>
      <Icon name={SIGNS[sign]} size={15} />
    </span>
  ) : null;
}

export function Participants({ session, mayModerate }: { session: CallSession; mayModerate: boolean }) {
  const { t } = useTranslation();
  const names = useNames();
  const meId = useLive((state) => state.me.id);
  const participants = session.state.usePart((state) => state.participants);
  const [removing, setRemoving] = useState("");
  const row = (participant: Participant) => {
    const id = participant.user_id;
    const name = names(id);
    const hasActions = mayModerate && id !== meId;
    return (
      <li key={id}>
        <Avatar id={id} name={name} size={26} />
        <span className="vc-name">{id === meId ? t("nav.you", { name }) : name}</span>
        <VoiceSign participant={participant} />
        {hasActions && participant.connected && !participant.muted ? (
          <IconButton
            icon="microphone"
            look="quiet"
            label={t("calls.mute_name", { name })}
            onClick={() => session.muteParticipant(id)}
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
        onConfirm={() => session.removeParticipant(removing)}
        onClose={() => setRemoving("")}
      />
    </>
  );
}
