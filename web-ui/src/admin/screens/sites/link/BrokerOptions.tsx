// A broker's certificates, NATS credentials and streams, and Redis Sentinel.

import { Button, Textarea } from "@mantine/core";
import { type ReactNode, useState } from "react";
import { useTranslation } from "react-i18next";
import { TextFile } from "../../../../ui/TextFile";
import type { Broker } from "../calls";
import { Field, Toggle } from "../fields";
import type { BrokerDraft } from "./draft";

export interface BrokerPart {
  stored: Broker | null;
  draft: BrokerDraft;
  set: (change: Partial<BrokerDraft>) => void;
}

function Section({ title, inUse, children }: { title: string; inUse: boolean; children: ReactNode }) {
  const [open] = useState(inUse);
  return (
    <details className="hf-said" open={open}>
      <summary>{title}</summary>
      <div className="hf-stack si-options">{children}</div>
    </details>
  );
}

function Certificate(props: { name: "ca" | "client_cert"; value: string; onChange: (text: string) => void }) {
  const { t } = useTranslation();
  return (
    <div>
      <Textarea
        label={t(`sites.broker.${props.name}`)}
        description={t(`sites.broker.${props.name}_hint`)}
        rows={3}
        spellCheck={false}
        value={props.value}
        onChange={(event) => props.onChange(event.currentTarget.value)}
      />
      <TextFile onText={props.onChange} />
    </div>
  );
}

/** The server keeps a secret only for the same URL. */
function fileState({ stored, draft }: BrokerPart, text: string, isStored: boolean) {
  if (text) return "chosen";
  if (!isStored) return "none";
  return stored?.url === draft.url.trim() ? "saved" : "again";
}

/** Takes a file whose content must not appear on the screen. */
function SecretFile(props: {
  name: "client_key" | "credentials";
  state: ReturnType<typeof fileState>;
  onText: (text: string) => void;
  onRemove?: () => void;
}) {
  const { t } = useTranslation();
  return (
    <fieldset className="si-secret">
      <legend>{t(`sites.broker.${props.name}`)}</legend>
      <small className="hf-dim">{t(`sites.broker.${props.name}_hint`)}</small>
      <div>
        <span role="status">{t(`sites.broker.file_${props.state}`)}</span>
        <TextFile onText={props.onText} />
        {props.onRemove && props.state !== "none" ? (
          <Button variant="subtle" size="compact-sm" onClick={props.onRemove}>
            {t("sites.broker.file_remove")}
          </Button>
        ) : null}
      </div>
    </fieldset>
  );
}

export function TlsFields(part: BrokerPart) {
  const { t } = useTranslation();
  const { stored, draft, set } = part;
  return (
    <>
      <Certificate name="ca" value={draft.ca} onChange={(ca) => set({ ca })} />
      <Section title={t("sites.broker.mutual_tls")} inUse={draft.clientCert !== ""}>
        <Certificate name="client_cert" value={draft.clientCert} onChange={(clientCert) => set({ clientCert })} />
        {draft.clientCert.trim() ? (
          <SecretFile
            name="client_key"
            state={fileState(part, draft.clientKey, Boolean(stored?.client_cert_pem))}
            onText={(clientKey) => set({ clientKey })}
          />
        ) : null}
      </Section>
    </>
  );
}

export function NatsFields(part: BrokerPart) {
  const { t } = useTranslation();
  const { draft, set } = part;
  const state = fileState(part, draft.credentials, draft.keepCredentials);
  return (
    <Section
      title={t("sites.broker.nats_options")}
      inUse={state !== "none" || draft.replicas !== "" || draft.streamMib !== ""}
    >
      <SecretFile
        name="credentials"
        state={state}
        onText={(credentials) => set({ credentials })}
        onRemove={() => set({ credentials: "", keepCredentials: false })}
      />
      <Field
        inputMode="numeric"
        label={t("sites.broker.replicas")}
        description={t("sites.broker.replicas_hint")}
        value={draft.replicas}
        onChange={(replicas) => set({ replicas })}
      />
      <Field
        inputMode="decimal"
        label={t("sites.broker.stream_limit")}
        description={t("sites.broker.stream_limit_hint")}
        value={draft.streamMib}
        onChange={(streamMib) => set({ streamMib })}
      />
    </Section>
  );
}

export function SentinelFields({ stored, draft, set }: BrokerPart) {
  const { t } = useTranslation();
  const isRemoved = Boolean(stored?.has_sentinel_password) && !draft.keepSentinelPassword;
  const isKept = draft.keepSentinelPassword && stored?.url === draft.url.trim();
  return (
    <Section title={t("sites.broker.sentinel")} inUse={draft.sentinelMaster !== ""}>
      <Field
        label={t("sites.broker.sentinel_master")}
        description={t("sites.broker.sentinel_master_hint")}
        value={draft.sentinelMaster}
        onChange={(sentinelMaster) => set({ sentinelMaster, removePassword: false })}
      />
      {draft.sentinelMaster.trim() ? (
        <>
          <Field
            label={t("sites.broker.sentinel_username")}
            value={draft.sentinelUsername}
            onChange={(sentinelUsername) => set({ sentinelUsername })}
          />
          <Field
            type="password"
            autoComplete="new-password"
            disabled={isRemoved}
            description={isKept ? t("sites.broker.password_kept") : undefined}
            label={t("sites.broker.sentinel_password")}
            value={draft.sentinelPassword}
            onChange={(sentinelPassword) => set({ sentinelPassword })}
          />
          {stored?.has_sentinel_password ? (
            <Toggle
              label={t("sites.broker.sentinel_no_password")}
              checked={isRemoved}
              onChange={(remove) => set({ keepSentinelPassword: !remove, sentinelPassword: "" })}
            />
          ) : null}
        </>
      ) : null}
    </Section>
  );
}
