// The icons of files.
import { PATHS as COMMON, Drawing } from "../ui/icons";

const PATHS = {
  attach: "M19 11.5 11.6 19a4.6 4.6 0 0 1-6.5-6.5l8-8a3.1 3.1 0 0 1 4.4 4.4l-7.8 7.7a1.5 1.5 0 0 1-2.2-2.1l7-7",
  camera: "M4 8h3.5L9 5.5h6L16.5 8H20v11H4zM12 16.5a3.3 3.3 0 1 0 0-6.6 3.3 3.3 0 0 0 0 6.6z",
  close: "M6 6l12 12M18 6 6 18",
  crop: "M7 3v14h14M3 7h14v14",
  download: "M12 4v11M7 10.5l5 5 5-5M4 20h16",
  file: "M6 3h8l4 4v14H6zM14 3v4h4",
  message: "M4 5h16v11h-9l-5 4v-4H4z",
  microphone: "M9 6a3 3 0 0 1 6 0v5a3 3 0 0 1-6 0zM5.5 11a6.5 6.5 0 0 0 13 0M12 17.5V21",
  next: "M9 5l7 7-7 7",
  previous: "M15 5l-7 7 7 7",
  retry: "M20 12a8 8 0 1 1-2.5-5.8M20 4v4.5h-4.5",
  trash: COMMON.trash,
  zoom_in: "M10.5 17a6.5 6.5 0 1 0 0-13 6.5 6.5 0 0 0 0 13zM20 20l-4.7-4.7M10.5 7.8v5.4M7.8 10.5h5.4",
  zoom_out: "M10.5 17a6.5 6.5 0 1 0 0-13 6.5 6.5 0 0 0 0 13zM20 20l-4.7-4.7M7.8 10.5h5.4",
} as const;

export type FileIcon = keyof typeof PATHS;

export function Icon({ name, size = 18 }: { name: FileIcon; size?: number }) {
  return <Drawing path={PATHS[name]} size={size} />;
}
