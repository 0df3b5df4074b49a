// The private key on paper: what it is for, the key as text and as a square, the public key that belongs to it.
import { useTranslation } from "react-i18next";
import { shortDate } from "../../../../i18n/format";
import { Paper } from "../../../../ui/Paper";
import type { KeyPair } from "./age";
import { Square } from "./Square";

/** In a place of its own beside everything else on the page. Seen only when the page is printed, and then alone. */
export function KeySheet({ pair, organisation, madeMs }: { pair: KeyPair; organisation: string; madeMs: number }) {
  const { t } = useTranslation();
  return (
    <Paper>
      <section className="bk-sheet" aria-hidden="true">
        <h1>{t("backups.key.sheet_title", { organisation })}</h1>
        <p>{t("backups.key.warning")}</p>
        <Square text={pair.identity} label={t("backups.key.private")} />
        <div className="bk-sheet-name">{t("backups.key.private")}</div>
        <code>{pair.identity}</code>
        <div className="bk-sheet-name">{t("backups.key.public")}</div>
        <code>{pair.recipient}</code>
        <p>{t("backups.key.sheet_use")}</p>
        <p>{shortDate(madeMs)}</p>
      </section>
    </Paper>
  );
}
