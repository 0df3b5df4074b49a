// Being told of messages away from the browser: one's phones, how to add one, quiet hours and mail.
import { Button } from "@mantine/core";
import { useQuery, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { endMySession } from "../api/calls";
import { shortDate } from "../i18n/format";
import { useLive } from "../store/live";
import { isAdmin } from "../store/state";
import { Confirm } from "../ui/Confirm";
import { ErrorNote, Loading } from "../ui/feedback";
import { Icon } from "../ui/icons";
import * as calls from "./calls";
import { Guide } from "./Guide";
import { Section } from "./parts";
import { MailWishes, QuietHours } from "./Wishes";

/** How often the page looks whether phones are connected: sooner while one is waited for. */
const WAITING_MS = 2_000;
const CALM_MS = 15_000;

export function Phones() {
  const { t } = useTranslation();
  const { data, error, isPending, refetch } = useQuery({
    ...calls.NOTICES,
    queryFn: calls.notices,
    staleTime: 0,
    refetchInterval: ({ state }) => (state.data?.phones.some((phone) => !phone.connected) ? WAITING_MS : CALM_MS),
  });
  if (isPending) return <Loading />;
  return (
    <div className="ph-page">
      <ErrorNote error={error} onRetry={() => void refetch()} />
      {data ? (
        <>
          <p>{t("phones.intro")}</p>
          {data.phones_on ? null : <Off />}
          {data.phones.length > 0 ? <Own phones={data.phones} /> : null}
          {data.phones_on ? <Guide notices={data} /> : null}
          {data.phones_on || data.mail_on ? <QuietHours wishes={data.wishes} /> : null}
          <Section title={t("phones.mail.title")}>
            {data.mail_on ? <MailWishes notices={data} /> : <p className="hf-dim">{t("phones.mail.off")}</p>}
          </Section>
        </>
      ) : null}
    </div>
  );
}

function Off() {
  const { t } = useTranslation();
  const admin = useLive((state) => isAdmin(state.me));
  return (
    <p className="hf-note" data-tone="warn">
      {t("phones.errors.phones_off")} {admin ? <a href="/admin/phones">{t("phones.to_console")}</a> : null}
    </p>
  );
}

function Own({ phones }: { phones: calls.Phone[] }) {
  const { t } = useTranslation();
  const queries = useQueryClient();
  const [asked, setAsked] = useState<calls.Phone | null>(null);
  const nameOf = (phone: calls.Phone | null) => phone?.device || t("prefs.unknown_device");
  const end = async () => {
    if (asked) await endMySession(asked.id);
    await queries.invalidateQueries(calls.NOTICES);
  };
  return (
    <Section title={t("phones.own")}>
      <ul className="ph-own">
        {phones.map((phone) => (
          <li key={phone.id} className="hf-row">
            <Icon name="phone" size={22} />
            <span className="hf-pick-text ch-whole">
              <span>
                {nameOf(phone)}{" "}
                <span className="ch-tag" data-connected={phone.connected}>
                  {t(phone.connected ? "phones.connected" : "phones.silent")}
                </span>
              </span>
              <small>
                {phone.heard_ms && !phone.connected
                  ? t("phones.heard", { date: shortDate(phone.heard_ms) })
                  : t("prefs.phone_since", { date: shortDate(phone.created_ms) })}
              </small>
            </span>
            <Button
              size="compact-sm"
              variant="default"
              aria-label={t("prefs.revoke_name", { device: nameOf(phone) })}
              onClick={() => setAsked(phone)}
            >
              {t("prefs.revoke")}
            </Button>
          </li>
        ))}
      </ul>
      <small className="hf-dim">{t("phones.own_hint")}</small>
      <Confirm
        opened={asked !== null}
        title={t("prefs.revoke_name", { device: nameOf(asked) })}
        text={t("phones.end_hint")}
        confirm={t("prefs.revoke")}
        onConfirm={end}
        onClose={() => setAsked(null)}
      />
    </Section>
  );
}
