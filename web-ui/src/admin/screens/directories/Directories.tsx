// Directories: where the company's accounts come from. The address says whether it is the list or the form.
import "../people/people.css";
import "./directories.css";
import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { offerErrorTexts } from "../../../ui/error-text";
import { ErrorNote, Loading } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { PageLink, useAddress } from "../../address";
import { LIVE_MS, useRead } from "../../reading";
import { Card, Page } from "../../ui/Page";
import * as calls from "./calls";
import { DirectoryCard } from "./DirectoryCard";
import { Form } from "./Form";

offerErrorTexts("directories.errors");

export default function Directories() {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const { params, change } = useAddress();
  const { data, error, isPending, refetch } = useRead(["directories"], calls.list, { everyMs: LIVE_MS });
  const edited = data?.items.find(({ id }) => id === params.edit);
  if (canChange && data && (edited || params.do === "directory")) {
    return <Form key={edited?.id} directory={edited} presets={data.presets} />;
  }
  const add = (
    <Button onClick={() => change({ do: "directory" }, { back: true })}>{t("console.action.directory")}</Button>
  );
  return (
    <Page title={t("console.page.directories")} intro={t("directories.intro")} actions={canChange ? add : null}>
      <ErrorNote error={error} onRetry={() => void refetch()} />
      {isPending ? (
        <Card>
          <Loading />
        </Card>
      ) : null}
      {data?.items.length === 0 ? (
        <Card title={t("directories.none")}>
          <p className="ad-note">{t("directories.none_hint")}</p>
        </Card>
      ) : null}
      {data?.items.map((directory) => (
        <DirectoryCard key={directory.id} directory={directory} />
      ))}
      <p className="ad-note">
        <PageLink to="security" className="ad-open st-link">
          {t("directories.to_factor")}
        </PageLink>
      </p>
    </Page>
  );
}
