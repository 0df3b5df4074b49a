// The people who were made, with their first passwords: shown once, to print and to save.
import { Button } from "@mantine/core";
import { useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import { saveCsv } from "../../../ui/csv";
import { Icon } from "../../../ui/icons";
import { Paper } from "../../../ui/Paper";
import { PageLink } from "../../address";
import { Card } from "../../ui/Page";
import { type Column, Table } from "../../ui/Table";
import type { ImportReport } from "./calls";
import { type FirstPassword, PasswordSlips, useSignInAddress } from "./PasswordSlips";
import { Stay } from "./Stay";
import { useSome } from "./some";

export function FirstPasswords({ report }: { report: ImportReport }) {
  const { t } = useTranslation();
  const address = useSignInAddress();
  /** Printed or saved: whoever leaves now has them. */
  const [kept, setKept] = useState(false);
  const people = useMemo<FirstPassword[]>(
    () =>
      report.people.flatMap(({ display_name, username, password }) =>
        password ? [{ name: display_name, username, password }] : [],
      ),
    [report],
  );
  /** The server does not repeat the passwords that were in the file. */
  const own = report.people.length - people.length;
  const { rows, more } = useSome(people);
  const columns: Column<FirstPassword>[] = [
    { name: t("staff.name"), cell: (person) => person.name },
    { name: t("account.username"), cell: (person) => person.username },
    { name: t("staff.sheet.first_password"), cell: (person) => <code>{person.password}</code> },
  ];
  const save = () => {
    const head = [t("staff.name"), t("account.username"), t("staff.sheet.first_password")];
    const rows = people.map((person) => [person.name, person.username, person.password, address]);
    saveCsv(t("staff.import.passwords_name"), [[...head, t("staff.sheet.address")], ...rows]);
    setKept(true);
  };
  return (
    <Card title={t("staff.import.made", { count: report.created })}>
      {own > 0 ? <span>{t("staff.import.own_passwords", { count: own })}</span> : null}
      {people.length > 0 ? (
        <>
          <div className="hf-note" data-tone="warn" role="status">
            {t("staff.import.once")}
          </div>
          <div className="hf-row st-wrap">
            <Button
              leftSection={<Icon name="print" size={16} />}
              onClick={() => {
                window.print();
                setKept(true);
              }}
            >
              {t("staff.import.print")}
            </Button>
            <Button variant="default" onClick={save}>
              {t("staff.import.save")}
            </Button>
            <PageLink to="people" className="ad-open st-link">
              {t("staff.all_people")}
            </PageLink>
          </div>
          <Table
            label={t("staff.import.made", { count: report.created })}
            columns={columns}
            rows={rows}
            keyOf={(person) => person.username}
            empty={null}
            more={more}
          />
          <Paper>
            <PasswordSlips people={people} />
          </Paper>
        </>
      ) : (
        <PageLink to="people" className="ad-open st-link">
          {t("staff.all_people")}
        </PageLink>
      )}
      <Stay
        needed={people.length > 0 && !kept}
        title={t("staff.import.leave_ask")}
        text={t("staff.import.leave_hint")}
        leave={t("staff.import.leave")}
      />
    </Card>
  );
}
