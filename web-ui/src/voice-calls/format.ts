// Durations and problems as text.
import { useTranslation } from "react-i18next";
import { useErrorText } from "../ui/error-text";
import type { Problem } from "./link/frames";

/** "4:05", or "1:04:05". */
export function formatDuration(seconds: number): string {
  const [hours, minutes] = [Math.floor(seconds / 3_600), Math.floor(seconds / 60) % 60];
  const parts = [...(hours > 0 ? [hours] : []), minutes, Math.floor(seconds) % 60];
  return parts.map((part, index) => String(part).padStart(index > 0 ? 2 : 1, "0")).join(":");
}

export function useProblemText(): (problem: Problem) => string {
  const { t } = useTranslation();
  const errorText = useErrorText();
  return ({ code, limit, addresses = [] }) => {
    if (code === "channel_not_found") return t("calls.no_access");
    if (code !== "media_blocked") return errorText({ code, limit });
    const ports = new Set(addresses.map((address) => address.split(":").pop()));
    return t("calls.blocked", { addresses: addresses.join(", "), port: [...ports].join(", ") });
  };
}
