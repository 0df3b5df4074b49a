// The Updates page of a cluster: the version of each node, and the order in which to update them.
import { useTranslation } from "react-i18next";
import { Card, Page } from "../../ui/Page";
import { StatusCards } from "./StatusCards";

const STEPS = ["protected", "follower", "repeat", "leader"] as const;

export function ClusterUpdates() {
  const { t } = useTranslation();
  return (
    <Page title={t("console.page.updates")} intro={t("cluster.update.intro")}>
      <Card title={t("cluster.update.title")} wide>
        <ol className="cl-steps">
          {STEPS.map((step) => (
            <li key={step}>{t(`cluster.update.${step}`)}</li>
          ))}
        </ol>
      </Card>
      <StatusCards />
    </Page>
  );
}
