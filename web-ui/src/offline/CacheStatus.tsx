// Tells the user whether this browser can open the chat while the server of its address is down.
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { hasOtherServers, isAppCached } from "./register";

export function CacheStatus() {
  const { t } = useTranslation();
  const [isCached, setCached] = useState<boolean | null>(null);
  useEffect(() => void isAppCached().then(setCached, () => setCached(false)), []);
  if (isCached === null || !hasOtherServers()) return null;
  return (
    <div className="hf-note" data-tone={isCached ? undefined : "warn"}>
      {t(isCached ? "prefs.app_cached" : "prefs.app_not_cached")}
    </div>
  );
}
