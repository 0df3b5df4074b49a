// The image in the editor. An edit is dragged with a pointer, or spanned with the arrow keys and Enter.
import { type KeyboardEvent, type PointerEvent, useLayoutEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { type Edit, type Point, paint, visibleArea } from "./edits";

interface Props {
  image: HTMLImageElement;
  edits: readonly Edit[];
  pending: Edit | null;
  onBegin: (at: Point, stroke: number) => void;
  onMove: (to: Point) => void;
  onEnd: () => void;
}

const STROKE_PX = 3;
/** Of the image's width or height, per key press. Shift makes it a tenth. */
const KEY_STEP = 0.05;
const DIRECTIONS: Record<string, Point> = {
  ArrowLeft: { x: -1, y: 0 },
  ArrowRight: { x: 1, y: 0 },
  ArrowUp: { x: 0, y: -1 },
  ArrowDown: { x: 0, y: 1 },
};

const clamp = (share: number): number => Math.min(1, Math.max(0, share));

export function Canvas({ image, edits, pending, onBegin, onMove, onEnd }: Props) {
  const { t } = useTranslation();
  const canvas = useRef<HTMLCanvasElement>(null);
  // The keyboard's position, as shares of the visible width and height.
  const [cursor, setCursor] = useState<Point>({ x: 0.5, y: 0.5 });
  useLayoutEffect(() => {
    if (canvas.current) paint(canvas.current, image, edits, pending);
  }, [image, edits, pending]);
  const area = visibleArea(image, edits);
  const toPixel = ({ x, y }: Point): Point => ({
    x: area.x + clamp(x) * area.width,
    y: area.y + clamp(y) * area.height,
  });
  const pointed = ({ clientX, clientY, currentTarget }: PointerEvent): Point => {
    const { left, top, width, height } = currentTarget.getBoundingClientRect();
    return toPixel({ x: (clientX - left) / width, y: (clientY - top) / height });
  };
  const begin = (at: Point) => onBegin(at, (STROKE_PX * area.width) / (canvas.current?.clientWidth || area.width));
  const onKeyDown = (event: KeyboardEvent) => {
    const direction = DIRECTIONS[event.key];
    if (direction) {
      const step = event.shiftKey ? KEY_STEP / 10 : KEY_STEP;
      const next = { x: clamp(cursor.x + direction.x * step), y: clamp(cursor.y + direction.y * step) };
      setCursor(next);
      onMove(toPixel(next));
    } else if (event.key !== "Enter") return;
    else if (pending) onEnd();
    else begin(toPixel(cursor));
    event.preventDefault();
  };
  return (
    <div className="sc-stage">
      <div className="sc-frame">
        <canvas
          ref={canvas}
          tabIndex={0}
          aria-label={t("capture.keys")}
          onKeyDown={onKeyDown}
          onPointerDown={(event) => {
            if (event.button !== 0 || !event.isPrimary) return;
            event.currentTarget.setPointerCapture(event.pointerId);
            begin(pointed(event));
          }}
          onPointerMove={(event) => event.currentTarget.hasPointerCapture(event.pointerId) && onMove(pointed(event))}
          onLostPointerCapture={onEnd}
        />
        <i style={{ left: `${cursor.x * 100}%`, top: `${cursor.y * 100}%` }} />
      </div>
    </div>
  );
}
