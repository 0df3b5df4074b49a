// The certificate in use: for which names, until when, and which addresses of people it leaves out.
import { Button } from "@mantine/core";
import { type ReactNode, useState } from "react";
import { useTranslation } from "react-i18next";
import { toApiError } from "../../../api/errors";
import { shortDate } from "../../../i18n/format";
import { Confirm } from "../../../ui/Confirm";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { useAddress } from "../../address";
import { useAct, useRead } from "../../reading";
import { Card, Facts } from "../../ui/Page";
import { State, type Tone } from "../../ui/State";
import { When } from "../../ui/When";
import * as calls from "./calls";
import { Install } from "./Install";
import { Print } from "./Print";

const DAY_MS = 86_400_000;
/** From here on somebody has to get another one; the server renews its own by itself. */
const SOON_DAYS = 30;
/** As the overview: every device has to import the renewed one. */
const CA_SOON_DAYS = 180;

export function Certificate({ paired }: { paired: boolean }) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { params, change } = useAddress();
  const read = useRead(["certificate"], calls.certificate);
  const [leaving, setLeaving] = useState(false);
  const [changed, setChanged] = useState(false);
  const back = useAct(calls.ownCertificate, [["certificate"], ["server"]], () => setChanged(true));
  const [renewing, setRenewing] = useState(false);
  const renew = useAct(calls.renewCa, [["certificate"], ["server"]]);
  const certificate = read.data;
  const code = read.error ? toApiError(read.error).code : null;
  const isOwn = certificate?.own_ca === true;
  return (
    <Card
      wide
      title={t("security.certificate.title")}
      actions={
        canChange && certificate ? (
          <>
            {isOwn ? (
              <Button variant="default" onClick={() => setRenewing(true)}>
                {t("security.certificate.renew_ca")}
              </Button>
            ) : (
              <Button variant="default" onClick={() => setLeaving(true)}>
                {t("security.certificate.own")}
              </Button>
            )}
            <Button onClick={() => change({ do: "certificate" }, { back: true })}>
              {t("console.action.certificate")}
            </Button>
          </>
        ) : null
      }
    >
      {code === "no_tls" ? (
        <p className="se-text">{t("security.certificate.no_tls")}</p>
      ) : code === "forbidden" ? (
        <p className="se-text">{t("security.closed")}</p>
      ) : read.error ? (
        <ErrorNote error={read.error} onRetry={() => void read.refetch()} />
      ) : certificate ? (
        <InUse certificate={certificate} />
      ) : (
        <Loading />
      )}
      {renew.data ? (
        <div className="hf-note" data-tone="warn" role="status">
          {t("security.certificate.ca_renewed", { date: shortDate(renew.data.not_after_unix_seconds * 1_000) })}
        </div>
      ) : null}
      {paired && (changed || !isOwn) && certificate ? (
        <div className="hf-note" data-tone={changed ? "warn" : undefined}>
          {t("security.certificate.both")}
        </div>
      ) : null}
      {canChange ? (
        <>
          <Install
            opened={params.do === "certificate"}
            onInstalled={() => setChanged(true)}
            onClose={() => change({ do: "" })}
          />
          <Confirm
            opened={renewing}
            title={t("security.certificate.renew_ca")}
            text={t("security.certificate.renew_ca_text")}
            confirm={t("security.certificate.renew_ca")}
            onConfirm={() => renew.mutateAsync(undefined)}
            onClose={() => setRenewing(false)}
          />
          <Confirm
            opened={leaving}
            title={t("security.certificate.own")}
            text={t("security.certificate.own_text")}
            confirm={t("security.certificate.own_confirm")}
            onConfirm={() => back.mutateAsync(undefined)}
            onClose={() => setLeaving(false)}
          />
        </>
      ) : null}
    </Card>
  );
}

export function InUse({ certificate }: { certificate: calls.Certificate }) {
  const { t } = useTranslation();
  const ends = certificate.not_after_unix_seconds * 1_000;
  const days = Math.floor((ends - Date.now()) / DAY_MS);
  const caEnds = certificate.ca_not_after_unix_seconds ? certificate.ca_not_after_unix_seconds * 1_000 : null;
  const caDays = caEnds === null ? Number.POSITIVE_INFINITY : (caEnds - Date.now()) / DAY_MS;
  const ofCa = caDays < 0 ? "ca_expired" : caDays < CA_SOON_DAYS ? "ca_soon" : "valid";
  const state = days < 0 ? "expired" : days < SOON_DAYS && !certificate.own_ca ? "soon" : ofCa;
  const tones: Record<typeof state, Tone> = {
    expired: "bad",
    soon: "warn",
    ca_expired: "bad",
    ca_soon: "warn",
    valid: "good",
  };
  const until = (ms: number) => (
    <span>
      {shortDate(ms)} (<When ms={ms} />)
    </span>
  );
  const caFacts: [string, ReactNode][] = caEnds === null ? [] : [[t("security.certificate.ca_until"), until(caEnds)]];
  return (
    <>
      <div className="hf-row se-wrap">
        <State tone={tones[state]}>{t(`security.certificate.${state}`)}</State>
        <span>{t(certificate.own_ca ? "security.certificate.is_own" : "security.certificate.is_installed")}</span>
      </div>
      {state === "valid" ? null : <p className="se-text">{t(`security.certificate.${state}_act`)}</p>}
      {certificate.unnamed_hosts.length > 0 ? (
        <div className="hf-note" data-tone="warn">
          {t("security.certificate.unnamed", { hosts: certificate.unnamed_hosts.join(t("common.list_separator")) })}{" "}
          {t(certificate.own_ca ? "security.certificate.unnamed_own" : "security.certificate.unnamed_installed")}
        </div>
      ) : null}
      <Facts
        items={[
          [
            t("security.certificate.names"),
            <ul key="names" className="se-names">
              {certificate.sans.map((name) => (
                <li key={name}>{name}</li>
              ))}
            </ul>,
          ],
          [t("security.certificate.until"), until(ends)],
          ...caFacts,
          [t("security.certificate.issuer"), certificate.issuer],
          [t("security.certificate.fingerprint"), <Print key="print" value={certificate.sha256_fingerprint} />],
        ]}
      />
    </>
  );
}
