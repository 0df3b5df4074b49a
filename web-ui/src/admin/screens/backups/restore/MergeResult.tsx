// The counts of a merge or its preview: in total, by conversation, and by the reason for leaving something out.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { number } from "../../../../i18n/format";
import { Facts } from "../../../ui/Page";
import { type Column, Table } from "../../../ui/Table";
import { useWords } from "../../../words";
import type { MergeReport } from "./merge-calls";

type Conversation = MergeReport["conversations"][number];

const SHOWN = 50;
const COUNTS = ["messages", "files", "edits", "deletions", "evidence"] as const;

export function MergeResult({ report }: { report: MergeReport }) {
  const { t } = useTranslation();
  const words = useWords();
  const [shown, setShown] = useState(SHOWN);
  const { totals, conversations, accounts } = report;
  const facts: [string, string][] = [
    [t("backups.merge.source"), report.source],
    ...[...COUNTS, "present" as const].map((name): [string, string] => [
      t(`backups.merge.count.${name}`),
      number(totals[name]),
    ]),
  ];
  if (accounts.length > 0) facts.push([t("backups.merge.accounts"), accounts.join(", ")]);
  const columns: Column<Conversation>[] = [
    { name: t("backups.merge.conversation"), cell: (one) => <Name conversation={one} /> },
    ...COUNTS.filter((name) => totals[name] > 0).map((name) => ({
      name: t(`backups.merge.count.${name}`),
      cell: ({ counts }: Conversation) => number(counts[name]),
      end: true,
    })),
    {
      name: t("backups.merge.left_out"),
      cell: ({ counts }) => number(counts.left_out.reduce((sum, { count }) => sum + count, 0)),
      end: true,
    },
  ];
  return (
    <>
      {report.keep_source ? (
        <div className="hf-note" data-tone="warn">
          {t("backups.merge.keep_source")}
        </div>
      ) : null}
      <Facts items={facts} />
      <Table
        label={t("backups.merge.conversation")}
        rows={conversations.slice(0, shown)}
        keyOf={({ id }) => id}
        empty={t("backups.merge.nothing")}
        columns={columns}
      />
      {conversations.length > shown ? (
        <Button variant="default" onClick={() => setShown(shown + SHOWN)}>
          {t("common.more")}
        </Button>
      ) : null}
      {totals.left_out.length > 0 ? (
        <Table
          label={t("backups.merge.left_out")}
          rows={totals.left_out}
          keyOf={({ reason }) => reason}
          empty={null}
          columns={[
            {
              name: t("backups.merge.left_out"),
              cell: ({ reason }) => words(`backups.merge.reason.${reason}`) ?? reason,
            },
            { name: t("backups.merge.number"), cell: ({ count }) => number(count), end: true },
          ]}
        />
      ) : null}
      <small className="hf-dim">{t("backups.merge.not_merged")}</small>
    </>
  );
}

function Name({ conversation: { id, name, is_new, other_readers } }: { conversation: Conversation }) {
  const { t } = useTranslation();
  return (
    <div>
      <div>{name || t("backups.merge.private", { id })}</div>
      {is_new ? <small className="hf-dim">{t("backups.merge.is_new")}</small> : null}
      {other_readers > 0 ? <small>{t("backups.merge.other_readers", { number: number(other_readers) })}</small> : null}
    </div>
  );
}
