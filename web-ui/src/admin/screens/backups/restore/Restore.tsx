// Bringing something back: the whole server, or texts of messages that were deleted.
import { useTranslation } from "react-i18next";
import { useAccess } from "../../../access";
import { useAddress } from "../../../address";
import { Card } from "../../../ui/Page";
import { Merge } from "./Merge";
import { ServerRestore } from "./ServerRestore";
import { TextsRestore } from "./TextsRestore";

const WHAT = ["messages", "merge", "server"] as const;

export function Restore() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { params, change } = useAddress();
  const what = WHAT.find((name) => name === params.what);
  if (!canChange) return <Card>{t("backups.restore.administrators")}</Card>;
  return (
    <>
      <fieldset className="hf-kinds bk-what">
        <legend>{t("backups.restore.what")}</legend>
        {WHAT.map((name) => (
          <label key={name} className="hf-kind">
            <input type="radio" name="what" checked={what === name} onChange={() => change({ what: name })} />
            <span>
              {t(`backups.restore.${name}`)}
              <small>{t(`backups.restore.${name}_hint`)}</small>
            </span>
          </label>
        ))}
      </fieldset>
      {what === "server" ? <ServerRestore /> : what === "messages" ? <TextsRestore /> : null}
      {what === "merge" ? <Merge /> : null}
    </>
  );
}
