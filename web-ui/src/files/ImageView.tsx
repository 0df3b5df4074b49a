// An image in the viewer, with its zoom and the way to the images before and after it.
import { useElementSize } from "@mantine/hooks";
import { type ReactNode, type TouchEvent, useEffect, useLayoutEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Message } from "../api/types";
import { keyIn } from "../chat/keys";
import { number } from "../i18n/format";
import { type FileIcon, Icon } from "./icons";
import { isLong, type Picture } from "./kinds";
import { Photo } from "./Photo";
import { ViewerBar } from "./ViewerBar";
import { zoomOf } from "./zoom";

/** A finger that moves less far only touches. */
const SWIPE_PX = 50;

interface Props {
  /** What the address calls it. */
  name: string;
  message: Message;
  file: Picture;
  /** Its position from 1, and the number of images. */
  position: [number, number];
  /** There are more than these. */
  goesOn: boolean;
  acts: ReactNode;
  onMove: (step: number) => void;
  onClose: () => void;
}

export function ImageView({ name, message, file, position: [at, count], goesOn, acts, onMove, onClose }: Props) {
  const { t } = useTranslation();
  const room = useElementSize<HTMLDivElement>();
  const { widths, start } = zoomOf(file, { width: Math.max(1, room.width), height: Math.max(1, room.height) });
  // Steps from the width at which it opened.
  const [zoomed, setZoomed] = useState({ name, steps: 0 });
  if (zoomed.name !== name) setZoomed({ name, steps: 0 });
  const within = (index: number) => Math.min(widths.length - 1, Math.max(0, index));
  const index = within(start + zoomed.steps);
  const zoomTo = (wanted: number) => setZoomed({ name, steps: within(wanted) - start });
  const width = widths[index] ?? 1;
  const scrolls = index > 0;
  const stage = useStage(name, width, isLong(file));
  const touch = useRef<{ clientX: number; clientY: number } | undefined>(undefined);

  useKeys((event) => {
    const act = keyIn("picture", event);
    if (!act) return;
    event.preventDefault();
    ({
      previous: () => onMove(-1),
      next: () => onMove(1),
      closer: () => zoomTo(index + 1),
      farther: () => zoomTo(index - 1),
      whole: () => zoomTo(start),
    })[act]();
  });
  const onTouchEnd = (event: TouchEvent) => {
    const [from, to] = [touch.current, event.changedTouches[0]];
    if (!from || !to || index > start) return;
    const way = to.clientX - from.clientX;
    if (Math.abs(way) > Math.max(SWIPE_PX, Math.abs(to.clientY - from.clientY))) onMove(way > 0 ? -1 : 1);
  };
  const button = (icon: FileIcon, label: string, act: () => void, disabled = false) => (
    <button type="button" className="fi-button" aria-label={label} title={label} disabled={disabled} onClick={act}>
      <Icon name={icon} />
    </button>
  );
  // Of what moves, a smaller picture would stand still. Browsers cannot show TIFF.
  const original = file.media_type !== "image/tiff" && (scrolls || /gif|webp|apng/.test(file.media_type));
  const detail = count > 1 && !goesOn ? t("files.place", { at: number(at), count }) : null;
  return (
    <section className="fi-look">
      <ViewerBar message={message} file={file} detail={detail} takesFocus={!isLong(file)} onClose={onClose}>
        {button("zoom_out", t("files.zoom_out"), () => zoomTo(index - 1), index === 0)}
        {button("zoom_in", t("files.zoom_in"), () => zoomTo(index + 1), index === widths.length - 1)}
        {acts}
      </ViewerBar>
      <div className="fi-room" ref={room.ref}>
        <section
          className="fi-stage"
          ref={stage}
          aria-label={file.name}
          tabIndex={scrolls || isLong(file) ? 0 : -1}
          data-autofocus={isLong(file) || undefined}
          data-scrolls={scrolls || undefined}
          data-zoomed={index > start || undefined}
          onDoubleClick={() => zoomTo(index === start ? start + 2 : start)}
          onTouchStart={(event) => {
            touch.current = event.touches.length === 1 ? event.touches[0] : undefined;
          }}
          onTouchEnd={onTouchEnd}
        >
          <div className="fi-whole" style={{ width, height: Math.floor((width * file.height) / file.width) }}>
            {/* Which version to load depends on the room. */}
            {room.width > 0 ? <Photo key={name} file={file} place={message} width={width} original={original} /> : null}
          </div>
        </section>
      </div>
      <span className="fi-step" data-side="start">
        {button("previous", t("files.previous"), () => onMove(-1), at === 1)}
      </span>
      <span className="fi-step" data-side="end">
        {button("next", t("files.next"), () => onMove(1), at === count)}
      </span>
    </section>
  );
}

/** The scrolling box: each image begins at its top, zooming keeps the place, and keys scroll a long image at once. */
function useStage(name: string, width: number, takesFocus: boolean) {
  const stage = useRef<HTMLElement>(null);
  const before = useRef({ name, width });
  // Read while rendering: afterwards the browser has cut it to the new height.
  const top = stage.current?.scrollTop ?? 0;
  useLayoutEffect(() => {
    const [box, held] = [stage.current, before.current];
    before.current = { name, width };
    if (!box || (held.name === name && held.width === width)) return;
    box.scrollTo((box.scrollWidth - box.clientWidth) / 2, held.name === name ? (top * width) / held.width : 0);
  });
  useEffect(() => {
    if (takesFocus) stage.current?.focus();
  }, [takesFocus]);
  return stage;
}

/** Keys that count wherever the focus is: a button that is no longer possible has lost it. */
function useKeys(onKey: (event: KeyboardEvent) => void): void {
  useEffect(() => {
    window.addEventListener("keydown", onKey);
    return () => window.removeEventListener("keydown", onKey);
  });
}
