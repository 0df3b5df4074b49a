// A moment by the clock of this device.
import { TextInput } from "@mantine/core";
import { useEffect, useRef } from "react";

const two = (value: number): string => String(value).padStart(2, "0");

/** As the browser's own field has it: `2026-12-18T14:05:09`. */
export function localText(ms: number): string {
  const at = new Date(ms);
  const day = `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())}`;
  return `${day}T${two(at.getHours())}:${two(at.getMinutes())}:${two(at.getSeconds())}`;
}

export function MomentField({
  label,
  description,
  value,
  maxMs = Date.now(),
  onChange,
}: {
  label: string;
  description?: string;
  /** Unix milliseconds; null while it is not complete. */
  value: number | null;
  maxMs?: number;
  onChange: (ms: number | null) => void;
}) {
  const input = useRef<HTMLInputElement>(null);
  // Only a time that was chosen elsewhere is written into the field: writing back what is being typed would reset its parts.
  useEffect(() => {
    const field = input.current;
    if (field && value !== null && new Date(field.value).getTime() !== value) field.value = localText(value);
  }, [value]);
  return (
    <TextInput
      ref={input}
      step={1}
      type="datetime-local"
      label={label}
      description={description}
      max={localText(maxMs)}
      required
      withAsterisk={false}
      onChange={(event) => {
        const ms = new Date(event.currentTarget.value).getTime();
        onChange(Number.isNaN(ms) ? null : ms);
      }}
    />
  );
}
