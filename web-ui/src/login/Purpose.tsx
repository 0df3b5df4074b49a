// The first questions of the setup: the language and what the server is for, then how it joins an existing installation.
import { Button } from "@mantine/core";
import { type ReactNode, useEffect, useId, useRef } from "react";
import { useTranslation } from "react-i18next";
import { currentLocale, LOCALES, setLocale } from "../i18n";
import { Frame } from "./Frame";

const PURPOSES = ["new", "restore", "join"] as const;
const JOIN_KINDS = ["standby", "witness", "cluster", "site"] as const;
export type Purpose = (typeof PURPOSES)[number];
export type JoinKind = (typeof JOIN_KINDS)[number];

interface StepProps<Value> {
  value: Value;
  onChange: (value: Value) => void;
  onNext: () => void;
  onBack?: () => void;
}

export function PurposeStep(props: StepProps<Purpose>) {
  const { t } = useTranslation();
  return (
    <ChoiceForm {...props} label={t("setup.purpose_title")} options={PURPOSES}>
      <div className="lg-langs" data-row role="radiogroup" aria-label={t("language.label")}>
        {LOCALES.map((locale) => (
          <label className="lg-lang" key={locale} lang={locale}>
            <input
              type="radio"
              name="locale"
              value={locale}
              checked={currentLocale() === locale}
              onChange={() => void setLocale(locale)}
            />
            {t(`language.${locale}`)}
          </label>
        ))}
      </div>
    </ChoiceForm>
  );
}

export function JoinKindPage(props: StepProps<JoinKind>) {
  const { t } = useTranslation();
  const body = useRef<HTMLDivElement>(null);
  useEffect(() => body.current?.querySelector<HTMLElement>(":checked")?.focus(), []);
  return (
    <Frame title={t("setup.purpose.join")}>
      <div ref={body}>
        <ChoiceForm {...props} label={t("setup.join_kind_title")} options={JOIN_KINDS} />
      </div>
    </Frame>
  );
}

function ChoiceForm<Value extends Purpose | JoinKind>(
  props: StepProps<Value> & { label: string; options: readonly Value[]; children?: ReactNode },
) {
  const { t } = useTranslation();
  const id = useId();
  const describe = (option: Purpose | JoinKind) => (
    <span>
      {t(`setup.purpose.${option}`)}
      <small>{t(`setup.purpose_hint.${option}`)}</small>
    </span>
  );
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        props.onNext();
      }}
    >
      {props.children}
      <div className="lg-langs" role="radiogroup" aria-labelledby={id}>
        <div className="lg-field-label" id={id}>
          {props.label}
        </div>
        {props.options.map((option) => (
          <label className="lg-lang" key={option}>
            <input
              type="radio"
              name="purpose"
              checked={props.value === option}
              onChange={() => props.onChange(option)}
            />
            {describe(option)}
          </label>
        ))}
      </div>
      <div className="hf-row lg-next" data-end>
        {props.onBack ? (
          <Button variant="subtle" onClick={props.onBack}>
            {t("common.back")}
          </Button>
        ) : null}
        <Button type="submit">{t("common.next")}</Button>
      </div>
    </form>
  );
}
