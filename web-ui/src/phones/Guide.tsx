// How a phone of each make is made to ring, or why it cannot be.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { here } from "../api/nodes";
import { useServer } from "../chat/server";
import { useFileLink } from "../files/access/open";
import { bytes } from "../i18n/bytes";
import { CaDownload, CertificateHelp, Fingerprint } from "../login/CertificateHelp";
import { ErrorNote } from "../ui/feedback";
import { Icon } from "../ui/icons";
import { Code, Connect } from "./Connect";
import { APP_TARGET, type Notices } from "./calls";
import { type Android, guessMake, MAKES, type Make, runsApp } from "./makes";
import { type Control, Lines, Section, Sketch, Step } from "./parts";

/** What the settings of each make look like that keep the app running. */
const CONTROLS: Record<Android, Control[]> = {
  android: ["switch", "choice"],
  samsung: ["choice"],
  xiaomi: ["switch", "choice"],
  huawei: ["switch", "switch", "switch"],
  oppo: ["switch", "switch"],
  vivo: ["switch", "choice"],
};

export function Guide({ notices }: { notices: Notices }) {
  const { t } = useTranslation();
  const server = useServer();
  const device = guessMake(navigator.userAgent);
  const [make, setMake] = useState<Make>(device ?? "android");
  return (
    <Section title={t("phones.add")}>
      <fieldset className="hf-kinds ph-makes">
        <legend>{t("phones.which")}</legend>
        {MAKES.map((one) => (
          <label key={one} className="hf-kind">
            <input type="radio" name="make" checked={one === make} onChange={() => setMake(one)} />
            {t(`phones.make.${one}.name`)}
          </label>
        ))}
      </fieldset>
      {runsApp(make) ? (
        <Steps notices={notices} make={make} inHand={runsApp(device)} />
      ) : (
        <>
          <p className="hf-note" data-tone="warn">
            {t(`phones.make.${make}.cannot`)}
          </p>
          <h3>{t("phones.can")}</h3>
          <Lines text={t(`phones.make.${make}.can`)} />
          <CertificateHelp server={server} />
        </>
      )}
    </Section>
  );
}

function Steps({ notices, make, inHand }: { notices: Notices; make: Android; inHand: boolean }) {
  const { t } = useTranslation();
  const { ca_fingerprint } = useServer();
  return (
    <>
      {inHand ? null : (
        <details className="lg-cert">
          <summary>{t("phones.on_phone")}</summary>
          <div>
            <p>{t("phones.on_phone_hint")}</p>
            <Code text={new URL("/phones", here() || window.location.origin).href} label={t("phones.on_phone")} />
          </div>
        </details>
      )}
      <ol className="ph-steps">
        {ca_fingerprint ? (
          <Step title={t("cert.title")} sketch={<Sketch labels={t("phones.trust.sketch")} controls={["choice"]} />}>
            <p>{t("phones.trust.text")}</p>
            <CaDownload />
            <details className="lg-cert">
              <summary>{t("phones.trust.compare")}</summary>
              <div>
                <p>{t("cert.compare")}</p>
                <Fingerprint value={ca_fingerprint} />
              </div>
            </details>
          </Step>
        ) : null}
        <Step
          title={t("phones.app.title")}
          sketch={<Sketch labels={t("phones.app.sketch")} controls={["switch", "button"]} />}
        >
          <p>{t("phones.app.text")}</p>
          {notices.app ? <AppFile app={notices.app} /> : <p className="hf-note">{t("phones.app.none")}</p>}
        </Step>
        <Step
          title={t("phones.link.title")}
          sketch={<Sketch labels={t(`phones.shows.${notices.shows}_sketch`)} controls={["notice"]} />}
        >
          <p>{t(`phones.shows.${notices.shows}`)}</p>
          <Connect phones={notices.phones} usualName={t(`phones.make.${make}.name`)} inHand={inHand} />
        </Step>
        <Step
          title={t("phones.banners.title")}
          sketch={<Sketch labels={t("phones.banners.sketch")} controls={["notice", "button"]} />}
        >
          <Lines text={t("phones.banners.text")} />
        </Step>
        <Step
          title={t("phones.awake.title")}
          sketch={<Sketch labels={t(`phones.make.${make}.sketch`)} controls={CONTROLS[make]} />}
        >
          <Lines text={t(`phones.make.${make}.steps`)} />
          <p className="hf-dim">{t("phones.awake.hint")}</p>
        </Step>
      </ol>
    </>
  );
}

function AppFile({ app }: { app: NonNullable<Notices["app"]> }) {
  const { t } = useTranslation();
  const [error, setError] = useState<unknown>(null);
  const link = useFileLink({ ...app, target: APP_TARGET }, "save", setError);
  return (
    <>
      <Button component="a" variant="default" {...link} leftSection={<Icon name="down" size={16} />}>
        {t("phones.app.download", { size: bytes(app.bytes) })}
      </Button>
      <ErrorNote error={error} />
    </>
  );
}
