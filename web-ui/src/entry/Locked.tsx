// An account that the directory has locked, with the time to wait. The form stays open: the lock is not this browser's.
import { useTranslation } from "react-i18next";

export function Locked({ seconds }: { seconds: number | undefined }) {
  const { t } = useTranslation();
  return (
    <div className="hf-note" data-tone="danger" role="alert">
      {t("entry.errors.directory_locked")}
      {seconds ? <div>{t("entry.locked_for", { count: Math.ceil(seconds / 60) })}</div> : null}
    </div>
  );
}
