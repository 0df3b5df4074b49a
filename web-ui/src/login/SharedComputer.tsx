// The choice "This is a shared computer", for every way to sign in.
import { useId } from "react";
import { useTranslation } from "react-i18next";
import { abandonedToken, isSharedComputer } from "../api/session";
import { shared } from "../ui/shared";

/** It stays chosen for whoever signs in next in this page. */
export const sharedChoice = shared(isSharedComputer() || abandonedToken !== null);

export function SharedComputer() {
  const { t } = useTranslation();
  const isChosen = sharedChoice.use();
  const hint = useId();
  return (
    <div className="lg-shared">
      <label>
        <input
          type="checkbox"
          checked={isChosen}
          aria-describedby={isChosen ? hint : undefined}
          onChange={({ currentTarget }) => sharedChoice.put(currentTarget.checked)}
        />
        {t("session.shared")}
      </label>
      {isChosen ? (
        <small className="hf-dim" id={hint}>
          {t("session.shared_hint")}
        </small>
      ) : null}
    </div>
  );
}
