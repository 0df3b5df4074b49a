// What the sign-in page says about the session that has ended.
import { useTranslation } from "react-i18next";
import { heldUnsent } from "../session/forget";
import { unfinishedSignOut } from "../session/sign-out";
import { UnsentList } from "../session/UnsentList";
import { isAnything } from "../session/unsent";

export function SessionNotes({ hasExpired }: { hasExpired: boolean }) {
  const { t } = useTranslation();
  const unsent = heldUnsent.use();
  const unfinished = unfinishedSignOut.use();
  return (
    <>
      {isAnything(unsent) ? (
        // `data-unkept` prevents automatic reloads.
        <div className="hf-note" data-tone="warn" role="status" data-unkept>
          <div>{t("session.held")}</div>
          <UnsentList unsent={unsent} />
          <div>{t("session.held_hint")}</div>
        </div>
      ) : hasExpired ? (
        <div className="hf-note" data-tone="warn" role="status">
          {t("login.expired")}
        </div>
      ) : null}
      {unfinished ? (
        <div className="hf-note" data-tone="warn" role="status">
          {t(`session.unfinished_${unfinished}`)}
        </div>
      ) : null}
    </>
  );
}
