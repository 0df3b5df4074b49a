// What the server found in a file, and the button that starts the import.
import { Button, Loader } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { number } from "../../../i18n/format";
import { ErrorNote } from "../../../ui/feedback";
import { useAct, useRead } from "../../reading";
import { Card, Cards, Facts } from "../../ui/Page";
import { State } from "../../ui/State";
import { type Column, Table } from "../../ui/Table";
import type { ImportedPerson, ImportProblem, ImportReport } from "./calls";
import * as calls from "./calls";
import type { ChosenFile, ImportTerms } from "./Import";
import { JOB_KEY } from "./ImportJob";
import { ImportNotes } from "./ImportNotes";
import { useSome } from "./some";

export function Checked({ file, terms, onStarted }: { file: ChosenFile; terms: ImportTerms; onStarted: () => void }) {
  const { t } = useTranslation();
  const wanted = {
    name: file.name,
    file: file.content,
    role: terms.role,
    channel_ids: terms.channels.map((channel) => channel.id),
    existing: terms.newPasswords ? ("new_password" as const) : ("skip" as const),
    ...(terms.locale ? { locale: terms.locale } : {}),
  };
  const found = useRead(["import", file.number, wanted.role, wanted.locale, wanted.channel_ids, wanted.existing], () =>
    calls.importPeople({ ...wanted, dry_run: true }),
  );
  const make = useAct(
    () => calls.importPeople({ ...wanted, dry_run: false }),
    // When something went wrong the file is looked through again: it shows who is there by now.
    [["import"], JOB_KEY],
    (report) => {
      if (report.problems.length === 0) onStarted();
    },
  );
  const report = found.data;
  if (!report) {
    return (
      <Card title={t("staff.import.found")}>
        {found.error ? (
          <ErrorNote error={found.error} onRetry={() => void found.refetch()} />
        ) : (
          <span className="hf-row" role="status">
            <Loader size="sm" />
            {t("staff.import.checking")}
          </span>
        )}
      </Card>
    );
  }
  const fresh = report.people.filter((person) => !person.exists).length;
  const old = report.people.length - fresh;
  const renewed = report.people.filter((person) => person.new_password).length;
  const wrong = report.problems.length;
  return (
    <>
      <Card title={t("staff.import.found")}>
        <div className="st-states">
          {fresh > 0 ? <State tone="good">{t("staff.import.fresh", { count: fresh })}</State> : null}
          {old > 0 ? <State tone="off">{t("staff.import.old", { count: old })}</State> : null}
          {renewed > 0 ? <State tone="warn">{t("staff.import.renewed", { count: renewed })}</State> : null}
          {wrong > 0 ? <State tone="bad">{t("staff.import.wrong", { count: wrong })}</State> : null}
        </div>
        <span>
          {t(
            wrong > 0
              ? "staff.import.correct_first"
              : fresh > 0
                ? "staff.import.ready"
                : renewed > 0
                  ? "staff.import.ready_passwords"
                  : "staff.import.nobody",
          )}
        </span>
        <ErrorNote error={make.error ?? found.error} />
        <div className="hf-row">
          <Button
            disabled={wrong > 0 || fresh + renewed === 0 || found.isPlaceholderData}
            loading={make.isPending}
            onClick={() => make.mutate(undefined)}
          >
            {renewed > 0
              ? t(fresh > 0 ? "staff.import.start" : "staff.import.start_passwords")
              : t("staff.import.make", { count: fresh })}
          </Button>
          {found.isFetching ? <Loader size="sm" role="status" aria-label={t("staff.import.checking")} /> : null}
        </div>
      </Card>
      {wrong > 0 ? <Problems problems={report.problems} /> : null}
      <ImportNotes report={report} />
      {/* Of a file that is no list there is nothing to show but what is wrong. */}
      {Object.keys(report.columns).length > 0 ? (
        <Cards>
          <Columns report={report} />
          <People people={report.people} />
        </Cards>
      ) : null}
    </>
  );
}

function Problems({ problems }: { problems: readonly ImportProblem[] }) {
  const { t, i18n } = useTranslation();
  const { rows, more } = useSome(problems);
  const sentenceOf = ({ code }: ImportProblem) => {
    const key = [`staff.problem.${code}`, `errors.${code}`, `refusals.${code}`].find((held) => i18n.exists(held));
    // The server may know codes that this page does not.
    return key ? t(key as "staff.problem.file_damaged") : t("errors.unknown", { code });
  };
  const columns: Column<ImportProblem>[] = [
    { name: t("staff.import.line"), cell: (problem) => (problem.line > 0 ? number(problem.line) : "–") },
    { name: t("staff.import.column"), cell: (problem) => problem.column ?? "–" },
    { name: t("staff.import.value"), cell: (problem) => problem.value || "–" },
    { name: t("staff.import.problem"), cell: sentenceOf },
  ];
  return (
    <Card title={t("staff.import.problems")} note={t("staff.import.problems_note")}>
      <Table
        label={t("staff.import.problems")}
        columns={columns}
        rows={rows}
        keyOf={(problem) => `${problem.line} ${problem.column} ${problem.code} ${problem.value}`}
        empty={null}
        more={more}
      />
    </Card>
  );
}

function Columns({ report }: { report: ImportReport }) {
  const { t, i18n } = useTranslation();
  const fieldText = (field: string) => {
    const key = `staff.import.field.${field}`;
    return i18n.exists(key) ? t(key as "staff.import.field.username") : field;
  };
  return (
    <Card title={t("staff.import.columns")}>
      <Facts
        items={Object.entries(report.columns).map(
          ([field, heading]) => [heading, t("staff.import.taken", { field: fieldText(field) })] as const,
        )}
      />
    </Card>
  );
}

function People({ people }: { people: readonly ImportedPerson[] }) {
  const { t } = useTranslation();
  const { rows, more } = useSome(people);
  const columns: Column<ImportedPerson>[] = [
    { name: t("staff.name"), cell: (person) => person.display_name },
    { name: t("account.username"), cell: (person) => person.username },
    { name: t("staff.role"), cell: (person) => t(`role.${person.role}`) },
    ...(["department", "title", "phone", "email"] as const)
      .filter((field) => people.some((person) => person[field]))
      .map((field) => ({
        name: t(`staff.import.detail.${field}`),
        cell: (person: ImportedPerson) => person[field],
        minor: true,
      })),
    {
      name: t("staff.account"),
      cell: (person) =>
        person.exists ? (
          <State tone="off">{t("staff.import.exists")}</State>
        ) : (
          <State tone="good">{t("staff.import.new")}</State>
        ),
    },
  ];
  return (
    <Card title={t("console.page.people")}>
      <Table
        label={t("console.page.people")}
        columns={columns}
        rows={rows}
        keyOf={(person) => person.line}
        empty={t("staff.import.no_people")}
        more={more}
      />
    </Card>
  );
}
