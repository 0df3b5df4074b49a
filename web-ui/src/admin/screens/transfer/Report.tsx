// What a run imported or would import: counts, space, and each rule with its examples.
import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { number } from "../../../i18n/format";
import { saveFile } from "../../../ui/files";
import { bytes } from "../../format";
import { Card, Cards, Facts } from "../../ui/Page";
import { type Column, Table } from "../../ui/Table";
import { useWords } from "../../words";
import type { Findings, ImportReport } from "./calls";

const KINDS = ["people", "channels", "messages", "other"] as const;
const ADDITIONS = [
  "accounts",
  "replies",
  "updated_messages",
  "removed_messages",
  "reactions",
  "pins",
  "files",
] as const;
const RESOURCES = ["disk_bytes_needed", "disk_bytes_free", "memory_bytes_needed"] as const;
type Kind = (typeof KINDS)[number];

const sum = (findings: Findings) => Object.values(findings).reduce((all, { count }) => all + count, 0);

export function Report({ report }: { report: ImportReport }) {
  const { t } = useTranslation();
  const words = useWords();
  const { ledger, additions, is_preview } = report;
  const title = t(is_preview ? "transfer.report.preview" : "transfer.report.title");
  const save = () =>
    saveFile(
      `import-${is_preview ? "preview" : "report"}.json`,
      new Blob([JSON.stringify(report, null, 2)], { type: "application/json" }),
    );
  const columns: Column<Kind>[] = [
    { name: t("transfer.report.records"), cell: (kind) => <strong>{t(`transfer.kind.${kind}`)}</strong> },
    { name: t("transfer.matches.there"), end: true, cell: (kind) => number(ledger[kind].input) },
    {
      name: t(is_preview ? "transfer.report.to_import" : "transfer.report.imported"),
      end: true,
      cell: (kind) => number(ledger[kind].imported),
    },
    { name: t("transfer.report.skipped"), end: true, cell: (kind) => number(sum(ledger[kind].skipped)) },
    { name: t("transfer.report.failed"), end: true, cell: (kind) => number(sum(ledger[kind].failed)) },
  ];
  return (
    <>
      <Card
        title={title}
        note={words(`transfer.format.${report.format}`) ?? report.format}
        actions={
          <Button variant="default" size="compact-sm" onClick={save}>
            {t("transfer.report.download")}
          </Button>
        }
      >
        <Table label={title} columns={columns} rows={KINDS} keyOf={(kind) => kind} empty={null} />
        <Cards>
          <Facts items={ADDITIONS.map((name) => [t(`transfer.fact.${name}`), number(additions[name] ?? 0)])} />
          <Facts
            items={[
              [t("transfer.fact.file_bytes"), bytes(additions.file_bytes)],
              ...(is_preview ? RESOURCES : []).map(
                (name) => [t(`transfer.fact.${name}`), bytes(report[name])] as const,
              ),
            ]}
          />
        </Cards>
      </Card>
      <Rules title={t("transfer.report.failed")} groups={KINDS.map((kind) => [ledger[kind].failed, kind])} />
      <Rules title={t("transfer.report.losses")} groups={[[ledger.losses]]} />
      <Rules title={t("transfer.report.skipped")} groups={KINDS.map((kind) => [ledger[kind].skipped, kind])} />
      <Fields ledger={ledger} />
    </>
  );
}

function Fields({ ledger }: Pick<ImportReport, "ledger">) {
  const { t } = useTranslation();
  const groups = (["dropped_fields", "unknown_fields"] as const)
    .map((name) => ({ name, fields: Object.entries(ledger[name] ?? {}) }))
    .filter(({ fields }) => fields.length > 0);
  if (groups.length === 0) return null;
  return (
    <Card title={t("transfer.report.fields")}>
      {groups.map(({ name, fields }) => (
        <details key={name} className="tr-details">
          <summary>{t(`transfer.report.${name}`, { number: fields.length })}</summary>
          <div className="tr-lines">
            {fields.map(([field, count]) => (
              <code key={field}>{`${field} × ${number(count)}`}</code>
            ))}
          </div>
        </details>
      ))}
    </Card>
  );
}

function Rules({ title, groups }: { title: string; groups: [Findings, Kind?][] }) {
  const { t } = useTranslation();
  const words = useWords();
  const rules = groups.flatMap(([findings, kind]) =>
    Object.entries(findings).map(([rule, finding]) => ({ ...finding, rule, kind })),
  );
  if (rules.length === 0) return null;
  return (
    <Card title={title}>
      {rules.map(({ rule, kind, count, examples }) => (
        <details key={`${kind} ${rule}`} className="tr-details">
          <summary>
            <strong>
              {kind ? t(`transfer.kind.${kind}`) : null} {number(count)}
            </strong>
            {" · "}
            {words(`transfer.rule.${rule}`) ?? rule}
          </summary>
          <div className="tr-lines">
            <span className="hf-dim">{t("transfer.report.examples", { rule })}</span>
            {[...new Set(examples)].map((example) => (
              <code key={example}>{example}</code>
            ))}
          </div>
        </details>
      ))}
    </Card>
  );
}
