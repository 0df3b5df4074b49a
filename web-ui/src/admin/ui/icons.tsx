// The console's icons: those of the chat, and some of its own.
import { Drawing, PATHS } from "../../ui/icons";

const ALL = {
  ...PATHS,
  home: "M4 11l8-7 8 7v9h-5v-6H9v6H4z",
  servers: "M4 4h16v6H4zM4 14h16v6H4zM7.5 7h.01M7.5 17h.01",
  chat: "M4 5h16v11H9l-5 4z",
  globe: "M12 21a9 9 0 1 0 0-18 9 9 0 0 0 0 18zM3 12h18M12 3c-5 5-5 13 0 18M12 3c5 5 5 13 0 18",
  assistant: "M5 8h14v11H5zM12 8V4M9.5 12.5v2M14.5 12.5v2M2 12v3M22 12v3",
  feed: "M5 4a15 15 0 0 1 15 15M5 11a8 8 0 0 1 8 8M5.5 18.5h.01",
  backup: "M4 7c0-4 16-4 16 0v10c0 4-16 4-16 0zM4 7c0 4 16 4 16 0M4 12c0 4 16 4 16 0",
  jobs: "M12 3v3M12 18v3M3 12h3M18 12h3M5.6 5.6l2.1 2.1M16.3 16.3l2.1 2.1M5.6 18.4l2.1-2.1M16.3 7.7l2.1-2.1",
  log: "M5 3h14v18H5zM8.5 8h7M8.5 12h7M8.5 16h4",
  file: "M6 3h8l4 4v14H6zM14 3v4h4",
  help: "M12 21a9 9 0 1 0 0-18 9 9 0 0 0 0 18zM9.5 9.5a2.5 2.5 0 1 1 3.5 2.3c-.7.3-1 .8-1 1.7M12 16.8h.01",
  download: "M12 4v11M7 10.5l5 5 5-5M4 20h16",
  play: "M8 5l11 7-11 7z",
  pause: "M8 5v14M16 5v14",
  pin: "M9 4h6l-1 7 3 3H7l3-3zM12 14v6",
  refresh: "M20 12a8 8 0 1 1-2.5-5.8M20 4v4.5h-4.5",
  plug: "M9 3v5M15 3v5M6 8h12v3a6 6 0 0 1-12 0zM12 17v4",
  key: "M8 16a4 4 0 1 0 0-8 4 4 0 0 0 0 8zM12 12h9M18 12v3.5",
  external: "M10 5H5v14h14v-5M14 4h6v6M20 4l-9 9",
} as const;

export type IconName = keyof typeof ALL;

export function Icon({ name, size = 18 }: { name: IconName; size?: number }) {
  return <Drawing path={ALL[name]} size={size} strokeWidth={name === "more" ? 3 : 1.8} />;
}
