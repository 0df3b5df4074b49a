// Where a directory is and how to read it: few fields, and the names of its attributes folded away.
import { PasswordInput, Textarea, TextInput } from "@mantine/core";
import { type ChangeEvent, useEffect } from "react";
import { useTranslation } from "react-i18next";
import type { ApiError } from "../../../api/errors";
import { TextFile } from "../../../ui/TextFile";
import type { Settings } from "./calls";
import { asText, EXAMPLES, type Field, foldedFields, useFieldWords } from "./fields";
import { Fold, Redirects } from "./parts";

const NEEDED = { required: true, withAsterisk: false };

interface Props {
  preset: Settings;
  /** The server has a secret for it. */
  saved: boolean;
  textOf: (field: Field) => string;
  onText: (field: Field, text: string) => void;
  error: ApiError | null;
}

export function Connection({ preset, saved, textOf, onText, error }: Props) {
  const { t } = useTranslation();
  const { kind } = preset;
  const { label, hint } = useFieldWords(kind);
  const wrong = error?.code === "directory_secret_needed" ? "secret" : error?.field;
  useEffect(() => {
    const input = error && document.querySelector<HTMLElement>('.di-form [aria-invalid="true"]');
    input?.closest("details")?.setAttribute("open", "");
    input?.focus();
  }, [error]);
  const of = (field: Field) => ({
    label: label(field),
    description: hint(field),
    placeholder: EXAMPLES[kind][field],
    autoComplete: "off",
    autoCapitalize: "none",
    spellCheck: false,
    error: wrong === field,
    "aria-invalid": wrong === field,
    value: textOf(field),
    onChange: (event: ChangeEvent<HTMLInputElement | HTMLTextAreaElement>) => onText(field, event.currentTarget.value),
  });
  return (
    <>
      <TextInput {...of("name")} {...NEEDED} />
      <TextInput {...of("urls")} {...NEEDED} />
      <div>
        <Textarea {...of("ca_pem")} rows={2} resize="vertical" classNames={{ input: "di-pem" }} />
        <TextFile onText={(text) => onText("ca_pem", text)} />
      </div>
      <TextInput {...of("account")} {...NEEDED} />
      <PasswordInput
        {...of("secret")}
        {...(saved ? { description: t("directories.secret_stays") } : NEEDED)}
        autoComplete="new-password"
        visibilityToggleButtonProps={{ "aria-label": t("password.show") }}
      />
      {kind === "oidc" ? <Redirects /> : <TextInput {...of("base")} {...NEEDED} />}
      <Fold title={t("directories.more")}>
        <p className="hf-dim ad-note">{t("directories.more_hint")}</p>
        {foldedFields(kind).map((field) => (
          <TextInput
            key={field}
            {...of(field)}
            placeholder={asText(preset[field])}
            {...(typeof preset[field] === "number" ? { type: "number", min: 1 } : {})}
            onInvalid={(event) => event.currentTarget.closest("details")?.setAttribute("open", "")}
          />
        ))}
      </Fold>
    </>
  );
}
