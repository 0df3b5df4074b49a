// The entry to the features that a single server does not need: pair, cluster, sites and change feed.
import { useTranslation } from "react-i18next";
import { useAccess } from "../../access";
import { PageLink } from "../../address";
import { useFeaturesInUse } from "../../in-use";
import { Card, Cards, Page } from "../../ui/Page";

export default function MoreServers() {
  const { t } = useTranslation();
  const { isCluster } = useAccess();
  const inUse = useFeaturesInUse();
  const features = [
    { name: "pair", page: "pair", isUsed: inUse.pair },
    { name: "cluster", page: "pair", isUsed: isCluster },
    { name: "sites", page: "sites", isUsed: inUse.sites },
    { name: "feed", page: "feed", isUsed: inUse.feed },
  ] as const;
  return (
    <Page title={t("console.page.servers")} intro={t("console.servers.intro")}>
      <Cards>
        {features
          .filter(({ name }) => !isCluster || name !== "pair")
          .map(({ name, page, isUsed }) => (
            <Card
              key={name}
              title={t(name === "cluster" ? "console.page.pair_cluster" : `console.page.${name}`)}
              note={t(`console.servers.about.${name}`)}
              actions={
                isUsed ? (
                  <span className="ad-state" data-tone="off">
                    {t("console.servers.in_use")}
                  </span>
                ) : null
              }
            >
              <p className="ad-note">
                <PageLink to={page} className="ad-open">
                  {t("console.servers.open", { page: t(`console.page.${page}`) })}
                </PageLink>
              </p>
            </Card>
          ))}
      </Cards>
    </Page>
  );
}
