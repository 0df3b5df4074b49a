// A choice of how long something lasts.
import { useId } from "react";
import { useTranslation } from "react-i18next";
import { inUnits } from "./durations";

interface Props {
  label: string;
  /** What no length at all is called; without it there is always one. */
  none?: string;
  options: readonly number[];
  value: number;
  disabled?: boolean;
  onChange: (seconds: number) => void;
}

export function Length({ label, none, options, value, disabled, onChange }: Props) {
  const { t } = useTranslation();
  const id = useId();
  // One that a program has set is shown as it is.
  const all = value > 0 && !options.includes(value) ? [...options, value].sort((a, b) => a - b) : options;
  return (
    <div className="mo-length">
      <label htmlFor={id}>{label}</label>
      <select
        id={id}
        className="hf-native"
        value={value}
        disabled={disabled}
        onChange={(event) => onChange(Number(event.currentTarget.value))}
      >
        {none ? <option value={0}>{none}</option> : null}
        {all.map((seconds) => {
          const [unit, count] = inUnits(seconds);
          return (
            <option key={seconds} value={seconds}>
              {t(`moderation.${unit}`, { count })}
            </option>
          );
        })}
      </select>
    </div>
  );
}
