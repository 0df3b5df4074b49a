// A picture that comes from the server: its colours until it is there, and the original where there is no smaller one.
import { useState } from "react";
import { thumbHashToDataURL } from "thumbhash";
import type { AddressOf } from "./address";
import { isLong, type Picture } from "./kinds";

/** The longest sides in which the server has pictures. */
const PREVIEWS = [360, 1600] as const;

function coloursOf(file: Picture): string | undefined {
  try {
    return (
      file.placeholder && thumbHashToDataURL(Uint8Array.from(atob(file.placeholder), (char) => char.charCodeAt(0)))
    );
  } catch {
    return undefined;
  }
}

export function Photo({
  file,
  addressOf,
  width,
  original = false,
  cropped = false,
}: {
  file: Picture;
  addressOf: AddressOf | null;
  /** In points of the page. */
  width: number;
  original?: boolean;
  /** Of a long image, only the top. */
  cropped?: boolean;
}) {
  const [plain, setPlain] = useState(false);
  const [arrived, setArrived] = useState(false);
  const [colours] = useState(() => coloursOf(file));
  const widest = Math.max(file.width, file.height);
  const sources = PREVIEWS.map((preview) => {
    const points = Math.max(1, Math.round((file.width * Math.min(preview, widest)) / widest));
    return addressOf && `${addressOf(file, { preview })} ${points}w`;
  });
  const whole = plain || original;
  const top = cropped && isLong(file);
  return (
    <img
      alt={file.name}
      loading="lazy"
      decoding="async"
      draggable={false}
      data-top={top || undefined}
      {...(colours && !arrived ? { style: { backgroundImage: `url(${colours})` } } : {})}
      {...(addressOf ? { src: addressOf(file, whole ? {} : top ? { top } : { preview: 360 }) } : {})}
      {...(addressOf && !whole && !top ? { srcSet: sources.join(", "), sizes: `${width}px` } : {})}
      onLoad={() => setArrived(true)}
      onError={() => setPlain(true)}
    />
  );
}
