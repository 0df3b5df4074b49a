// The state and the controls of the user's call. It needs no live store, so it also works while the chat starts again.
import { Button, Modal } from "@mantine/core";
import { type MouseEvent, type ReactNode, useEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { KEYS } from "../chat/keys";
import { useErrorText } from "../ui/error-text";
import { DeviceChoices } from "./DeviceChoices";
import { formatDuration } from "./format";
import { Icon, IconButton } from "./icons";
import { canShareScreen } from "./media/devices";
import type { CallSession } from "./session";

export type AloneStatus = "alone" | "calling" | "declined" | "peer_lost";

interface Props {
  session: CallSession;
  title: ReactNode;
  whileAlone?: AloneStatus;
  children?: ReactNode;
}

export function CallBar({ session, title, whileAlone = "alone", children }: Props) {
  const { t } = useTranslation();
  const { status, isAlone, answeredMs, maySend, screen } = session.state.use();
  const wasClicked = useRef(false);
  // The bar appears where the call button was, so a double click on that would turn on the camera.
  const ignoreSecondClick = (event: MouseEvent) => {
    wasClicked.current ||= event.detail < 2;
    if (!wasClicked.current) event.stopPropagation();
  };
  return (
    // `data-unkept` prevents automatic reloads.
    <div className="vc-bar" data-status={status} data-unkept onClickCapture={ignoreSecondClick}>
      <Icon name={status === "reconnecting" ? "alert" : "call"} size={20} />
      <div className="vc-text">
        {title}
        <small>
          <span role="status">{t(`calls.status.${isAlone && status === "connected" ? whileAlone : status}`)}</span>
          {answeredMs === null ? null : <Elapsed sinceMs={answeredMs} />}
          {maySend ? null : <span>{t("calls.listen_only")}</span>}
          {screen ? <span>{t("calls.you_share")}</span> : null}
        </small>
      </div>
      {children}
      <div className="vc-controls">
        {maySend ? <SendButtons session={session} /> : null}
        <DevicesButton />
        <IconButton icon="hang_up" look="danger" label={t("calls.leave")} onClick={() => session.hangUp()} />
      </div>
    </div>
  );
}

function Elapsed({ sinceMs }: { sinceMs: number }) {
  const [nowMs, setNowMs] = useState(Date.now);
  useEffect(() => {
    const timer = setInterval(() => setNowMs(Date.now()), 1_000);
    return () => clearInterval(timer);
  }, []);
  return <span role="timer">{formatDuration(Math.max(0, nowMs - sinceMs) / 1_000)}</span>;
}

function SendButtons({ session }: { session: CallSession }) {
  const { t } = useTranslation();
  const { muted, camera, screen } = session.state.use();
  return (
    <>
      <IconButton
        icon={muted ? "microphone_off" : "microphone"}
        look={muted ? "off" : "plain"}
        label={t(muted ? "calls.unmute" : "calls.mute")}
        keys={KEYS.call.mute}
        onClick={() => session.toggle("muted")}
      />
      <IconButton
        icon={camera ? "camera" : "camera_off"}
        look={camera ? "on" : "plain"}
        label={t(camera ? "calls.camera_off" : "calls.camera_on")}
        onClick={() => session.toggle("camera")}
      />
      {canShareScreen() ? (
        <IconButton
          icon="screen"
          look={screen ? "on" : "plain"}
          label={t(screen ? "calls.stop_sharing" : "calls.share")}
          onClick={() => session.toggle("screen")}
        />
      ) : null}
    </>
  );
}

function DevicesButton() {
  const { t } = useTranslation();
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <IconButton icon="settings" label={t("calls.devices.title")} onClick={() => setOpen(true)} />
      <Modal
        opened={isOpen}
        onClose={() => setOpen(false)}
        title={t("calls.devices.title")}
        closeButtonProps={{ "aria-label": t("common.close") }}
      >
        <DeviceChoices />
      </Modal>
    </>
  );
}

/** What the user should know while the call goes on. */
export function CallNotices({ session }: { session: CallSession }) {
  const { t } = useTranslation();
  const errorText = useErrorText();
  const { notice, isSoundBlocked } = session.state.use();
  return (
    <>
      {isSoundBlocked ? (
        <div className="vc-notice" role="alert">
          <span>{t("calls.sound_blocked")}</span>
          <Button size="compact-sm" onClick={() => session.playback.resume()}>
            {t("calls.play_sound")}
          </Button>
        </div>
      ) : null}
      {notice ? (
        <div className="vc-notice" role="alert">
          <span>{errorText({ code: notice })}</span>
          <IconButton
            icon="close"
            look="quiet"
            label={t("common.close")}
            onClick={() => session.update({ notice: null })}
          />
        </div>
      ) : null}
    </>
  );
}
