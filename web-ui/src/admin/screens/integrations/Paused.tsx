// An integration works only while the person who set it up has access. Says why one is paused, and how to take it over.
import { useTranslation } from "react-i18next";
import { State } from "../../ui/State";
import "./programs.css";

export function Paused({ reason }: { reason: string }) {
  const { t } = useTranslation();
  return (
    <div className="pr-paused">
      <State tone="warn">{t("webhooks.paused")}</State>
      <small className="hf-dim pr-more">{reason}</small>
    </div>
  );
}
