// The audit log: who did what, to whom, when and from where. What is looked for and the act that is open are in the address.
import { Tabs } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { shortDate } from "../../../i18n/format";
import { offerErrorTexts } from "../../../ui/error-text";
import { useAddress } from "../../address";
import { exactly } from "../../format";
import { Card, Page } from "../../ui/Page";
import { type Column, Table } from "../../ui/Table";
import { ActRecord } from "./ActRecord";
import { ChainCheck } from "./ChainCheck";
import type { Act } from "./calls";
import { Deed } from "./Deed";
import { Export } from "./Export";
import { Filters } from "./Filters";
import { misfit, trailOf } from "./filters";
import { useActor } from "./names";
import "./security.css";
import { useAccess } from "../../access";
import { mayRead } from "../../duties";
import { Syslog } from "./Syslog";
import { useTrail } from "./trail";

offerErrorTexts("security.errors");

const MEASURE = { enough: 25, limit: 50, rounds: 20 };

export default function Audit() {
  const { t } = useTranslation();
  const { params, change } = useAddress();
  const hasRecords = mayRead(useAccess().me, "audit");
  const tab = !hasRecords || params.tab === "syslog" || params.do === "syslog" ? "syslog" : "records";
  return (
    <Page
      title={t("console.page.audit")}
      intro={t("security.audit.intro")}
      actions={tab === "records" ? <Export trail={trailOf(params)} /> : null}
    >
      <Tabs value={tab} keepMounted={false} onChange={(next) => change({ tab: next ?? "", do: "" })}>
        <Tabs.List mb="md">
          {hasRecords ? <Tabs.Tab value="records">{t("security.audit.records_tab")}</Tabs.Tab> : null}
          <Tabs.Tab value="syslog">{t("security.syslog.tab")}</Tabs.Tab>
        </Tabs.List>
        <Tabs.Panel value="records">
          <Records />
        </Tabs.Panel>
        <Tabs.Panel value="syslog">
          <Syslog />
        </Tabs.Panel>
      </Tabs>
    </Page>
  );
}

function Records() {
  const { t } = useTranslation();
  const { params, change } = useAddress();
  const trail = trailOf(params);
  const found = useTrail(trail, MEASURE);
  const wrong = misfit(found.error);
  const columns: Column<Act>[] = [
    { name: t("console.time"), cell: ({ at_ms }) => <time title={exactly(at_ms)}>{shortDate(at_ms)}</time> },
    { name: t("security.audit.actor"), cell: (act) => <Actor act={act} /> },
    { name: t("security.audit.what"), cell: (act) => <Deed act={act} /> },
    {
      name: t("security.audit.address"),
      cell: ({ address }) => (ADDRESSLESS.has(address) ? <span className="hf-dim">–</span> : address),
      minor: true,
    },
  ];
  return (
    <div className="hf-stack">
      <ChainCheck />
      <Card title={t("security.audit.acts")}>
        <Filters wrong={wrong} />
        <Table
          label={t("console.page.audit")}
          columns={columns}
          rows={wrong ? [] : found.items}
          keyOf={(act) => act.index}
          empty={wrong ? t("security.audit.nothing_wrong") : t("security.audit.nothing")}
          reading={wrong ? undefined : found}
          onOpen={(act) => change({ open: String(act.index) }, { back: true })}
          more={found}
        />
      </Card>
      <ActRecord index={params.open} known={found.items} onClose={() => change({ open: "" })} />
    </div>
  );
}

/** Acts without a network: the operator at the machine, and the server itself. */
const ADDRESSLESS = new Set(["local", "system", ""]);

function Actor({ act }: { act: Act }) {
  return <span className="se-who">{useActor(act)}</span>;
}
