// The row above a call's pictures: inviting, the host's actions, and the size of the pictures.
import { Button } from "@mantine/core";
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import type { ChannelEntry } from "../api/types";
import { useNav } from "../chat/nav";
import { isEmbedded } from "../embed/mode";
import { Confirm } from "../ui/Confirm";
import { InviteButton } from "./Invite";
import { Icon, IconButton } from "./icons";
import { endForAll } from "./requests";
import type { CallSession } from "./session";

export interface StageProps {
  session: CallSession;
  entry: ChannelEntry;
  /** The user is the host, or moderates the channel. */
  leads: boolean;
  /** The call covers the chat. */
  isFilling: boolean;
  onFill: (isFilling: boolean) => void;
}

const isFullScreen = (): boolean =>
  "fullscreenElement" in document && document.fullscreenElement === document.documentElement;

function leaveFullScreen(): void {
  if (isFullScreen()) void document.exitFullscreen?.();
}

/** Uses the whole page, so that the controls, dialogs and incoming calls stay visible. */
function toggleFullScreen(): void {
  if (isFullScreen()) leaveFullScreen();
  else void document.documentElement.requestFullscreen?.();
}

/** Full screen fills the window. Escape, or closing the pictures, ends both. */
function useFill(onFill: StageProps["onFill"]): void {
  useEffect(() => {
    const follow = () => onFill(isFullScreen());
    const handleKey = ({ key }: KeyboardEvent) => {
      if (key === "Escape" && !document.querySelector('[role="dialog"], [role="menu"]')) onFill(false);
    };
    document.addEventListener("fullscreenchange", follow);
    window.addEventListener("keydown", handleKey, true);
    return () => {
      document.removeEventListener("fullscreenchange", follow);
      window.removeEventListener("keydown", handleKey, true);
      leaveFullScreen();
      onFill(false);
    };
  }, [onFill]);
}

export function StageTools({
  session,
  entry,
  leads,
  isFilling,
  onFill,
  presenter,
}: StageProps & { presenter: string | undefined }) {
  const { t } = useTranslation();
  const { narrow } = useNav();
  const { hostId, maySend, hasScreenWindow } = session.state.use();
  useFill(onFill);
  const toggleFill = () => {
    leaveFullScreen();
    onFill(!isFilling);
  };
  return (
    <div className="vc-tools">
      {/* Messages that are covered are not marked as read. */}
      {isFilling ? <span data-covers hidden /> : null}
      {hostId && maySend && !(isEmbedded && entry.channel.kind === "direct") ? (
        <InviteButton session={session} entry={entry} leads={leads} />
      ) : null}
      {hostId && leads ? <HostButtons session={session} /> : null}
      <div className="vc-sizes">
        {presenter && !narrow && !hasScreenWindow ? (
          <IconButton
            icon="window"
            look="quiet"
            label={t("calls.own_window")}
            onClick={() => session.openScreenWindow(t("calls.screen_window"))}
          />
        ) : null}
        <IconButton
          icon="fill"
          look={isFilling ? "on" : "quiet"}
          label={t("calls.fill")}
          aria-pressed={isFilling}
          onClick={toggleFill}
        />
        {"exitFullscreen" in document && document.fullscreenEnabled ? (
          <IconButton icon="full_screen" look="quiet" label={t("calls.full_screen")} onClick={toggleFullScreen} />
        ) : null}
      </div>
    </div>
  );
}

function HostButtons({ session }: { session: CallSession }) {
  const { t } = useTranslation();
  const [isAsking, setAsking] = useState(false);
  return (
    <>
      <Button
        size="compact-sm"
        variant="default"
        leftSection={<Icon name="microphone_off" size={15} />}
        onClick={() => session.order({ type: "mute_others" })}
      >
        {t("calls.mute_all")}
      </Button>
      <Button
        size="compact-sm"
        variant="default"
        leftSection={<Icon name="hang_up" size={15} />}
        onClick={() => setAsking(true)}
      >
        {t("calls.end_all")}
      </Button>
      <Confirm
        opened={isAsking}
        title={t("calls.end_all")}
        text={t("calls.end_all_hint")}
        confirm={t("calls.end")}
        onConfirm={() => session.request(endForAll)}
        onClose={() => setAsking(false)}
      />
    </>
  );
}
