// The form that a button opens.
import { Button, NativeSelect, Textarea, TextInput } from "@mantine/core";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Field, Values } from "./definition";

const VALUE_CHARS_MAX = 1_000;

function problemOf({ type, required }: Field, value: string) {
  const text = value.trim();
  if (!text) return required ? "required" : null;
  if ([...value].length > VALUE_CHARS_MAX) return "length";
  return type === "number" && !/^[-－]?[\d０-９]+([.．。][\d０-９]+)?$/.test(text) ? "number" : null;
}

interface Props {
  fields: Field[];
  initial: Values;
  isSending: boolean;
  onSubmit: (values: Values) => void;
}

export function PressForm({ fields, initial, isSending, onSubmit }: Props) {
  const { t } = useTranslation();
  const [values, setValues] = useState(() => new Map(Object.entries(initial)));
  const [isChecked, setChecked] = useState(false);
  const textOf = ({ id }: Field) => values.get(id) ?? "";
  const submit = (event: FormEvent) => {
    event.preventDefault();
    setChecked(true);
    if (isSending || fields.some((field) => problemOf(field, textOf(field)))) return;
    onSubmit(Object.fromEntries(fields.map((field) => [field.id, textOf(field)])));
  };
  return (
    <form className="hf-stack" data-unsaved={fields.some(textOf) ? "" : undefined} onSubmit={submit}>
      {fields.map((field, at) => {
        const { id, type } = field;
        const problem = isChecked && problemOf(field, textOf(field));
        const props = {
          label: field.label,
          withAsterisk: field.required === true,
          "aria-required": field.required === true,
          "data-autofocus": at === 0 ? true : undefined,
          error: problem && t(`buttons.problems.${problem}`),
          value: textOf(field),
          onChange: ({ currentTarget }: { currentTarget: { value: string } }) =>
            setValues(new Map(values).set(id, currentTarget.value)),
        };
        if (type === "select") return <NativeSelect key={id} data={["", ...(field.options ?? [])]} {...props} />;
        if (type === "multiline") return <Textarea key={id} rows={4} {...props} />;
        if (type === "date") return <TextInput key={id} type="date" max="9999-12-31" {...props} />;
        return <TextInput key={id} inputMode={type === "number" ? "decimal" : "text"} {...props} />;
      })}
      <Button type="submit" loading={isSending}>
        {t("buttons.submit")}
      </Button>
    </form>
  );
}
