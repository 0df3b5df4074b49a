// The address and credentials of a Redis or NATS server.

import { useTranslation } from "react-i18next";
import type { Broker } from "../calls";
import { Field, Toggle } from "../fields";
import { type BrokerPart, NatsFields, SentinelFields, TlsFields } from "./BrokerOptions";
import { type BrokerDraft, type BrokerKind, usesCredentials, usesTls } from "./draft";

export function BrokerFields({
  kind,
  stored,
  draft,
  onChange,
}: {
  kind: BrokerKind;
  stored: Broker | null;
  draft: BrokerDraft;
  onChange: (draft: BrokerDraft) => void;
}) {
  const { t } = useTranslation();
  const set = (change: Partial<BrokerDraft>) => onChange({ ...draft, ...change });
  const part = { stored, draft, set };
  return (
    <>
      <Field
        required
        label={t("sites.broker.url")}
        description={t(`sites.broker.url_${kind}`)}
        value={draft.url}
        onChange={(url) => set({ url, removePassword: false })}
      />
      {usesCredentials(draft, kind) ? null : <Account kind={kind} {...part} />}
      {usesTls(draft.url) ? <TlsFields {...part} /> : null}
      {kind === "nats" ? <NatsFields {...part} /> : <SentinelFields {...part} />}
    </>
  );
}

function Account({ kind, stored, draft, set }: BrokerPart & { kind: BrokerKind }) {
  const { t } = useTranslation();
  const keepsPassword =
    stored?.url === draft.url.trim() &&
    !stored.has_credentials &&
    (stored.username ?? "") === draft.username.trim() &&
    (stored.sentinel_master ?? "") === draft.sentinelMaster.trim();
  return (
    <>
      <Field
        label={t("sites.broker.username")}
        description={t(`sites.broker.username_${kind}`)}
        value={draft.username}
        onChange={(username) => set({ username, removePassword: false })}
      />
      <Field
        type="password"
        autoComplete="new-password"
        label={t("sites.broker.password")}
        description={keepsPassword ? t("sites.broker.password_kept") : undefined}
        disabled={draft.removePassword}
        value={draft.password}
        onChange={(password) => set({ password })}
      />
      {keepsPassword ? (
        <Toggle
          label={t("sites.broker.no_password")}
          checked={draft.removePassword}
          onChange={(removePassword) => set({ removePassword })}
        />
      ) : null}
    </>
  );
}
