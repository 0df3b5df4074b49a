// The fields of the forms that say when somebody is notified.
import { useId } from "react";

export function Check(props: {
  label: string;
  hint: string;
  checked: boolean;
  disabled?: boolean;
  onChange: (checked: boolean) => void;
}) {
  const id = useId();
  return (
    <div className="hf-check" data-disabled={props.disabled || undefined}>
      <input
        id={id}
        type="checkbox"
        aria-describedby={`${id}-hint`}
        checked={props.checked}
        disabled={props.disabled ?? false}
        onChange={(event) => props.onChange(event.currentTarget.checked)}
      />
      <span>
        <label htmlFor={id}>{props.label}</label>
        <small id={`${id}-hint`}>{props.hint}</small>
      </span>
    </div>
  );
}

export function Time({ label, value, onChange }: { label: string; value: string; onChange: (value: string) => void }) {
  const id = useId();
  return (
    <div>
      <label className="hf-field-label" htmlFor={id}>
        {label}
      </label>
      <input
        id={id}
        type="time"
        className="hf-native"
        required
        value={value}
        onChange={(event) => event.currentTarget.value && onChange(event.currentTarget.value)}
      />
    </div>
  );
}
