// The expanded call: a shared screen, the tiles and the list of participants.
import { useDocumentVisibility } from "@mantine/hooks";
import { useEffect, useRef } from "react";
import { useTranslation } from "react-i18next";
import { Avatar } from "../chat/Avatar";
import { useNames } from "../chat/names";
import { useNav } from "../chat/nav";
import { useLive } from "../store/live";
import { IconButton } from "./icons";
import { CAMERA_SLOTS } from "./link/peer";
import { Participants, VoiceSign } from "./Participants";
import type { CallSession } from "./session";

/** On a phone, and beside a shared screen. */
const FEW_CAMERAS = 3;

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

export function Stage({ session, mayModerate }: { session: CallSession; mayModerate: boolean }) {
  const { t } = useTranslation();
  const names = useNames();

  const { slots, remote, screen: isSharing } = session.state.use();
  const presenter = isSharing ? null : slots.screen;
  const cameras = useNav().narrow || presenter ? FEW_CAMERAS : CAMERA_SLOTS;
  const isVisible = useDocumentVisibility() === "visible";
  useEffect(
    () => session.setView({ cameras: isVisible ? cameras : 0, screen: isVisible }),
    [session, cameras, isVisible],
  );
  useEffect(() => () => session.setView({ cameras: 0, screen: false }), [session]);
  useEffect(() => leaveFullScreen, []);
  return (
    <div className="vc-stage" data-screen={presenter !== null || undefined}>
      <div className="vc-pictures">
        {presenter && remote ? (
          <figure className="vc-screen">
            <Video key={presenter} track={remote.screen} />
            <figcaption>
              <span className="vc-caption">{t("calls.screen_of", { name: names(presenter) })}</span>
            </figcaption>
          </figure>
        ) : null}
        <Tiles session={session} count={cameras + 1} />
        {slots.limited ? (
          <p className="vc-limited" role="status">
            {t("calls.limited")}
          </p>
        ) : null}
        {"exitFullscreen" in document && document.fullscreenEnabled ? (
          <div className="vc-corner">
            <IconButton icon="full_screen" label={t("calls.full_screen")} onClick={toggleFullScreen} />
          </div>
        ) : null}
      </div>
      <Participants session={session} mayModerate={mayModerate} />
    </div>
  );
}

/** At most `count` tiles, those with a picture first. */
function Tiles({ session, count }: { session: CallSession; count: number }) {
  const { t } = useTranslation();
  const names = useNames();
  const meId = useLive((state) => state.me.id);
  const { participants, slots, remote, local } = session.state.use();
  const tiles = participants
    .map((one) => {
      const received = one.camera ? remote?.cameras[slots.cameras.indexOf(one.user_id)] : undefined;
      return { one, id: one.user_id, track: one.user_id === meId ? local.camera : received };
    })
    .sort((a, b) => Number(!a.track) - Number(!b.track))
    .slice(0, count);
  return (
    <div className="vc-tiles" data-columns={tiles.length === 3 ? 3 : Math.ceil(Math.sqrt(tiles.length))}>
      {tiles.map(({ one, id, track }) => (
        <figure
          key={id}
          className="vc-tile"
          data-own={id === meId || undefined}
          data-speaking={one.speaking || undefined}
        >
          {track ? <Video track={track} /> : <Avatar id={id} name={names(id)} size={48} />}
          <figcaption>
            <span className="vc-caption">{id === meId ? t("nav.you", { name: names(id) }) : names(id)}</span>
            <VoiceSign participant={one} />
          </figcaption>
        </figure>
      ))}
    </div>
  );
}

function Video({ track }: { track: MediaStreamTrack }) {
  const video = useRef<HTMLVideoElement>(null);
  useEffect(() => {
    const element = video.current;
    if (!element) return;
    element.srcObject = new MediaStream([track]);
    return () => {
      element.srcObject = null;
    };
  }, [track]);
  return <video ref={video} autoPlay playsInline muted />;
}
