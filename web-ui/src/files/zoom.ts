// The widths at which the viewer shows an image.
import { isLong, type Size, sizeIn } from "./kinds";

const STEPS = [1, 1.5, 2, 3, 5];
const LONG_STEPS = [0.5, 0.75, 1, 1.5, 2, 3];

export interface Zoom {
  /** In ascending order. The last is at least the image's own width. */
  widths: number[];
  /** The index at which it opens: whole, or fitted to the width if it is long. */
  start: number;
}

export function zoomOf(image: Size, stage: Size): Zoom {
  const whole = Math.max(1, sizeIn(image, stage).width);
  const fitted = isLong(image) ? Math.min(image.width, stage.width) : whole;
  const steps = (isLong(image) ? LONG_STEPS : STEPS).map((step) => step * fitted);
  const widths = [whole, ...steps.filter((width) => width > whole)];
  for (let last = widths.at(-1) ?? whole; last < image.width; last *= 2) widths.push(Math.min(image.width, last * 2));
  return { widths, start: widths.indexOf(fitted) };
}
