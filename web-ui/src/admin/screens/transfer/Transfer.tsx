// The page "Import and export". An auditor sees only the requests for exports.
import "./transfer.css";
import { Tabs } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { offerErrorTexts } from "../../../ui/error-text";
import { useAccess } from "../../access";
import { useAddress } from "../../address";
import { mayRead } from "../../duties";
import { Page } from "../../ui/Page";
import { Approvals } from "../compliance/Approvals";
import { ExportTab } from "./ExportTab";
import { ImportTab } from "./ImportTab";

offerErrorTexts("transfer.errors");

export default function Transfer() {
  const { t } = useTranslation();
  const { me, canChange } = useAccess();
  const { params, change } = useAddress();
  const [imports, exports] = [mayRead(me, "system"), mayRead(me, "compliance")];
  const tab = exports && (params.tab === "export" || !imports) ? "export" : "import";
  return (
    <Page title={t("console.page.transfer")} intro={t(canChange ? "transfer.intro" : "transfer.intro_auditor")}>
      {canChange ? (
        <Tabs value={tab} keepMounted={false} onChange={(next) => change({ tab: next ?? "" })}>
          <Tabs.List mb="md">
            {imports ? <Tabs.Tab value="import">{t("transfer.tab.import")}</Tabs.Tab> : null}
            {exports ? <Tabs.Tab value="export">{t("transfer.tab.export")}</Tabs.Tab> : null}
          </Tabs.List>
          <Tabs.Panel value="import">
            <ImportTab />
          </Tabs.Panel>
          <Tabs.Panel value="export">
            <ExportTab />
          </Tabs.Panel>
        </Tabs>
      ) : (
        <Approvals subject="export" />
      )}
    </Page>
  );
}
