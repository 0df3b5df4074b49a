// Asks what a restore is for. Neither answer is preselected.
import "./restore.css";
import { useId } from "react";
import { useTranslation } from "react-i18next";

const PURPOSES = ["replacement", "rehearsal"] as const;
export type Purpose = (typeof PURPOSES)[number];

export function PurposeChoice({ value, onChange }: { value: Purpose | null; onChange: (purpose: Purpose) => void }) {
  const { t } = useTranslation();
  const name = useId();
  return (
    <fieldset className="hf-purpose">
      <legend>{t("purpose.question")}</legend>
      {PURPOSES.map((purpose) => (
        <label key={purpose}>
          <input type="radio" name={name} checked={value === purpose} onChange={() => onChange(purpose)} />
          <span>
            {t(`purpose.${purpose}`)}
            <small className="hf-dim">{t(`purpose.${purpose}_hint`)}</small>
          </span>
        </label>
      ))}
    </fieldset>
  );
}
