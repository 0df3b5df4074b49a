// One glance must say how everything stands and what is to be done.
import "./overview.css";
import { useTranslation } from "react-i18next";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { LIVE_MS, useRead } from "../../reading";
import { Page } from "../../ui/Page";
import { Charts } from "./Charts";
import { overview } from "./calls";
import { FirstSteps } from "./FirstSteps";
import { Headline } from "./Headline";
import { RestoreChecklist } from "./RestoreChecklist";
import { Tiles } from "./Tiles";

export default function OverviewPage() {
  const { t } = useTranslation();
  const reading = useRead(["overview", "now"], overview, { everyMs: LIVE_MS });
  return (
    <Page title={t("console.page.overview")}>
      {reading.error ? <ErrorNote error={reading.error} onRetry={reading.refetch} /> : null}
      {reading.data ? (
        <>
          <Headline overview={reading.data} />
          {reading.data.findings.some(({ code }) => code.startsWith("restore_") && code !== "restore_unconfirmed") ? (
            <RestoreChecklist />
          ) : null}
          <FirstSteps overview={reading.data} />
          <Tiles overview={reading.data} />
          <Charts />
        </>
      ) : reading.error ? null : (
        <Loading />
      )}
    </Page>
  );
}
