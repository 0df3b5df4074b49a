// How mail stands: whether it goes out, what the mail server refused, and its settings.
import { useTranslation } from "react-i18next";
import { number, shortDate } from "../../../i18n/format";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { LIVE_MS, useRead } from "../../reading";
import { Card, Facts } from "../../ui/Page";
import { State } from "../../ui/State";
import { Table } from "../../ui/Table";
import { When } from "../../ui/When";
import * as calls from "./calls";
import { MailForm } from "./MailForm";
import { encryptionOf, USUAL_MINUTES, usualPort } from "./mail-fields";
import { TroubleNote } from "./parts";

export function Mail() {
  const { canChange } = useAccess();
  const { data, error, isPending, refetch } = useRead(["mail"], calls.mail, { everyMs: LIVE_MS });
  return (
    <div className="hf-stack">
      <ErrorNote error={error} onRetry={() => void refetch()} />
      {isPending ? <Loading /> : null}
      {data ? (
        <>
          <Standing mail={data} />
          {data.refused.length > 0 ? <Refused rows={data.refused} /> : null}
          {canChange ? <MailForm held={data} /> : <Settings settings={data.settings} />}
        </>
      ) : null}
    </div>
  );
}

function Standing({ mail: { settings, trouble, last_sent_ms } }: { mail: calls.Mail }) {
  const { t } = useTranslation();
  const state = settings.on ? (
    <State tone={trouble ? "bad" : "good"}>{t(trouble ? "reach.mail.failing" : "reach.on")}</State>
  ) : (
    <State tone="off">{t("console.state.off")}</State>
  );
  return (
    <Card title={t("reach.mail.title")} note={t("reach.mail.intro")} actions={state}>
      {trouble ? (
        <TroubleNote trouble={trouble}>{t("reach.mail.since", { date: shortDate(trouble.since_ms) })}</TroubleNote>
      ) : null}
      {last_sent_ms ? (
        <p className="ad-note">
          <When ms={last_sent_ms} say={(time) => t("reach.mail.last", { time })} />
        </p>
      ) : null}
    </Card>
  );
}

function Refused({ rows }: { rows: calls.Mail["refused"] }) {
  const { t } = useTranslation();
  return (
    <Card title={t("reach.refused.title")} note={t("reach.refused.hint")}>
      <Table
        label={t("reach.refused.title")}
        rows={rows}
        columns={[
          { name: t("reach.person"), cell: (row) => row.username },
          { name: t("reach.refused.address"), cell: (row) => row.address },
          { name: t("console.time"), cell: (row) => <When ms={row.at_ms} /> },
          { name: t("reach.refused.answer"), cell: (row) => <span lang="en">{row.answer}</span> },
        ]}
        keyOf={(row) => `${row.username} ${row.at_ms}`}
        empty={null}
      />
    </Card>
  );
}

/** For whoever only reads. */
function Settings({ settings }: { settings: calls.Settings }) {
  const { t } = useTranslation();
  if (!settings.host) return null;
  return (
    <Card title={t("console.page.settings")}>
      <Facts
        items={[
          [t("reach.field.host"), settings.host],
          [t("reach.field.port"), settings.port || usualPort(settings)],
          [t("reach.field.tls"), t(`reach.field.${encryptionOf(settings)}`)],
          [t("reach.field.account"), settings.account || t("console.none")],
          [t("reach.field.from"), settings.from],
          [t("reach.field.bounces_to"), settings.bounces_to || settings.from],
          [t("reach.field.domains"), settings.domains.join(t("common.list_separator")) || settings.from.split("@")[1]],
          [t("reach.field.by_username"), t(settings.by_username ? "console.yes" : "console.no")],
          [t("reach.field.minutes"), number(settings.after_seconds / 60 || USUAL_MINUTES)],
          [t("reach.shows.label"), t(`reach.shows.${settings.shows}`)],
        ]}
      />
    </Card>
  );
}
