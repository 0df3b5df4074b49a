// A secret, shown once, and what a program does with it.
import { useTranslation } from "react-i18next";
import { Copied, Done } from "../../../webhooks";
import { Dialog } from "./Dialog";

export function Secret({ name, secret, onClose }: { name: string; secret: string; onClose: () => void }) {
  const { t } = useTranslation();
  return (
    <Dialog firm title={name} onClose={onClose}>
      <div className="hf-note" role="status">
        {t("programs.once")}
      </div>
      <Copied label={t("programs.secret")} text={secret} />
      <p className="hf-dim">
        {t("programs.signed")}{" "}
        <a className="wh-link" href="/manual/integrations.html" target="_blank" rel="noreferrer">
          {t("webhooks.manual")}
        </a>
      </p>
      <Done onClose={onClose} />
    </Dialog>
  );
}
