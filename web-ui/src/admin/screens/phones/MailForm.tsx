// The company's mail server and what is sent through it; tried with a test mail before anything is saved.
import { Button, Checkbox, NativeSelect, PasswordInput, Textarea, TextInput } from "@mantine/core";
import { type ChangeEvent, type FormEvent, useEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { toApiError } from "../../../api/errors";
import { ErrorNote } from "../../../ui/feedback";
import { TextFile } from "../../../ui/TextFile";
import { useAct } from "../../reading";
import { Card, Cards } from "../../ui/Page";
import { useWords } from "../../words";
import * as calls from "./calls";
import { bodyOf, encryptionOf, type Fields, fieldsOf, USUAL_MINUTES, usualPort } from "./mail-fields";
import { Save, ShowsChoice, TroubleNote } from "./parts";

type Typed = Exclude<keyof Fields, "on" | "tls_at_once" | "unencrypted" | "by_username" | "shows">;

const EXAMPLES: Partial<Record<Typed, string>> = { host: "mail.example.lan", from: "chat@example.lan" };

/** The field of the form that a refusal is about. */
function fieldOf(error: unknown): Typed | undefined {
  const { code, field } = toApiError(error);
  if (code === "directory_secret_needed") return "secret";
  if (code !== "invalid_mail" || field === "to") return undefined;
  return field === "after_seconds" ? "minutes" : (field as Typed | undefined);
}

export function MailForm({ held }: { held: calls.Mail }) {
  const { t } = useTranslation();
  const form = useRef<HTMLFormElement>(null);
  const [typed, setTyped] = useState<Partial<Fields> | null>(null);
  const [to, setTo] = useState("");
  const fields = { ...fieldsOf(held.settings), ...typed };
  const save = useAct(() => calls.setMail(held.version, bodyOf(fields)), [["mail"], ["overview"]]);
  const test = useAct((address: string) => calls.testMail(bodyOf(fields), address), []);
  const error = save.error ?? test.error;
  const wrong = fieldOf(error);
  useEffect(() => {
    if (error) form.current?.querySelector<HTMLElement>('[aria-invalid="true"]')?.focus();
  }, [error]);
  const change = (next: Partial<Fields>) => {
    setTyped((before) => ({ ...before, ...next }));
    save.reset();
    test.reset();
  };
  const onSave = (event: FormEvent) => {
    event.preventDefault();
    if (test.isError) test.reset();
    save.mutate(undefined, { onSuccess: () => setTyped(null) });
  };
  const onTest = (event: FormEvent) => {
    event.preventDefault();
    if (save.isError) save.reset();
    if (form.current?.reportValidity()) test.mutate(to.trim());
  };
  const part = { fields, wrong, change };
  return (
    <>
      <form ref={form} className="hf-stack" onSubmit={onSave}>
        <Cards>
          <Server {...part} signsIn={held.settings.account !== ""} />
          <Sending {...part} />
        </Cards>
        <Checkbox
          label={t("reach.field.on")}
          checked={fields.on}
          onChange={(event) => change({ on: event.currentTarget.checked })}
        />
        <ErrorNote error={wrong ? null : save.error} />
        <Save busy={save.isPending} changed={typed !== null} saved={save.isSuccess} />
      </form>
      <Card title={t("reach.test.title")} note={t("reach.test.hint")}>
        <form className="re-row" onSubmit={onTest}>
          <TextInput
            type="email"
            required
            withAsterisk={false}
            label={t("reach.test.to")}
            value={to}
            onChange={(event) => setTo(event.currentTarget.value)}
          />
          <Button type="submit" variant="default" loading={test.isPending}>
            {t("reach.test.send")}
          </Button>
        </form>
        <ErrorNote error={wrong ? null : test.error} />
        <div role="status">
          {test.data?.trouble ? <TroubleNote trouble={test.data.trouble} /> : null}
          {test.data && !test.data.trouble ? (
            <div className="hf-note">{t("reach.test.taken", { address: test.variables })}</div>
          ) : null}
        </div>
      </Card>
    </>
  );
}

interface Part {
  fields: Fields;
  wrong: Typed | undefined;
  change: (next: Partial<Fields>) => void;
}

function useInputs({ fields, wrong, change }: Part) {
  const { t } = useTranslation();
  const words = useWords();
  return (field: Typed) => ({
    label: t(`reach.field.${field}`),
    description: words(`reach.field.${field}_hint`),
    placeholder: EXAMPLES[field],
    autoComplete: "off",
    autoCapitalize: "none",
    spellCheck: false,
    error: wrong === field && (words(`reach.field.${field}_wrong`) ?? t("reach.field.wrong")),
    "aria-invalid": wrong === field,
    value: fields[field],
    onChange: (event: ChangeEvent<HTMLInputElement | HTMLTextAreaElement>) =>
      change({ [field]: event.currentTarget.value }),
  });
}

function Server({ signsIn, ...part }: Part & { signsIn: boolean }) {
  const { t } = useTranslation();
  const { fields, change } = part;
  const of = useInputs(part);
  return (
    <Card title={t("reach.mail.server")}>
      <TextInput {...of("host")} />
      <div className="re-row">
        <NativeSelect
          label={t("reach.field.tls")}
          data={(["starttls", "at_once", "unencrypted"] as const).map((value) => ({
            value,
            label: t(`reach.field.${value}`),
          }))}
          value={encryptionOf(fields)}
          onChange={({ currentTarget: { value } }) =>
            change({ tls_at_once: value === "at_once", unencrypted: value === "unencrypted" })
          }
        />
        <TextInput {...of("port")} type="number" min={1} max={65_535} placeholder={String(usualPort(fields))} />
      </div>
      {fields.unencrypted ? (
        <div className="hf-note" data-tone="warn" role="status">
          {t("reach.field.unencrypted_warning")}
        </div>
      ) : (
        <>
          <div>
            <Textarea {...of("ca_pem")} rows={3} resize="vertical" />
            <TextFile onText={(ca_pem) => change({ ca_pem })} />
          </div>
          <TextInput {...of("account")} />
          <PasswordInput
            {...of("secret")}
            description={signsIn ? t("reach.field.secret_stays") : undefined}
            autoComplete="new-password"
            visibilityToggleButtonProps={{ "aria-label": t("password.show") }}
          />
        </>
      )}
    </Card>
  );
}

function Sending(part: Part) {
  const { t } = useTranslation();
  const { fields, change } = part;
  const of = useInputs(part);
  return (
    <Card title={t("reach.mail.sending")}>
      <TextInput {...of("from")} inputMode="email" />
      <TextInput {...of("bounces_to")} inputMode="email" placeholder={fields.from} />
      <TextInput {...of("domains")} placeholder={fields.from.split("@")[1]} />
      <Checkbox
        label={t("reach.field.by_username")}
        description={t("reach.field.by_username_hint")}
        checked={fields.by_username}
        onChange={(event) => change({ by_username: event.currentTarget.checked })}
      />
      <TextInput
        {...of("minutes")}
        type="number"
        min={0}
        max={24 * 60}
        step="any"
        placeholder={String(USUAL_MINUTES)}
      />
      <ShowsChoice hint={t("reach.mail.shows")} value={fields.shows} onChange={(shows) => change({ shows })} />
    </Card>
  );
}
