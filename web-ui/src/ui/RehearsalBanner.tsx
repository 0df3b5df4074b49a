// Says on every page of a rehearsal that this is not the real server.
import { useTranslation } from "react-i18next";
import { serverInfo } from "../api/server-info";

export function RehearsalBanner() {
  const { t } = useTranslation();
  if (!serverInfo.use()?.rehearsal) return null;
  return (
    <div className="hf-note hf-rehearsal" data-tone="warn" role="note">
      {t("rehearsal.banner")}
    </div>
  );
}
