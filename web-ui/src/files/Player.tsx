// Plays a film or sound, with the browser's controls.
import { useRef } from "react";
import { useMediaSource } from "./access/media";

interface Props {
  kind: "video" | "audio";
  name: string;
  /** The path of a file on the server, or the blob: URL of a recording. */
  source: { target: string } | { blob: string };
  /** It plays at once. */
  begins?: boolean;
  /** This browser cannot play it. */
  onFail: () => void;
}

export function Player({ kind, name, source, begins = false, onFail }: Props) {
  const ref = useRef<HTMLVideoElement>(null);
  const latest = useRef(onFail);
  latest.current = onFail;
  useMediaSource(ref, "target" in source ? source.target : undefined, latest);
  const local = "blob" in source ? { src: source.blob, onError: onFail } : {};
  const shared = { ref, controls: true, autoPlay: begins, "aria-label": name, ...local };
  return kind === "video" ? <video {...shared} preload="metadata" playsInline /> : <audio {...shared} preload="none" />;
}
