// The people who were made, with their first passwords: to print and to save, until the admin discards them.
import { Button } from "@mantine/core";
import { useEffect, useMemo, useState } from "react";
import { flushSync } from "react-dom";
import { useTranslation } from "react-i18next";
import { Confirm } from "../../../ui/Confirm";
import { saveCsv } from "../../../ui/csv";
import { Icon } from "../../../ui/icons";
import { Paper } from "../../../ui/Paper";
import { Card } from "../../ui/Page";
import { type Column, Table } from "../../ui/Table";
import type { ImportReport } from "./calls";
import { type FirstPassword, PasswordSlips, useSignInAddress } from "./PasswordSlips";
import { useSome } from "./some";

export function FirstPasswords({ report, onClose }: { report: ImportReport; onClose: () => Promise<unknown> }) {
  const { t } = useTranslation();
  const address = useSignInAddress();
  const [closing, setClosing] = useState(false);
  // Thousands of slips take seconds to build, so they wait until somebody prints.
  const [printing, setPrinting] = useState(false);
  useEffect(() => {
    const prepare = () => flushSync(() => setPrinting(true));
    window.addEventListener("beforeprint", prepare);
    return () => window.removeEventListener("beforeprint", prepare);
  }, []);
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
  };
  const title =
    report.created === 0 && people.length > 0
      ? t("staff.import.renewed", { count: people.length })
      : t("staff.import.made", { count: report.created });
  const finish = (
    <Button variant="default" onClick={() => setClosing(true)}>
      {t("staff.import.finish")}
    </Button>
  );
  return (
    <Card title={title}>
      {own > 0 ? <span>{t("staff.import.own_passwords", { count: own })}</span> : null}
      {people.length > 0 ? (
        <>
          <div className="hf-note" data-tone="warn" role="status">
            {t("staff.import.once")}
          </div>
          <div className="hf-row st-wrap">
            <Button leftSection={<Icon name="print" size={16} />} onClick={() => window.print()}>
              {t("staff.import.print")}
            </Button>
            <Button variant="default" onClick={save}>
              {t("staff.import.save")}
            </Button>
            {finish}
          </div>
          <Table
            label={title}
            columns={columns}
            rows={rows}
            keyOf={(person) => person.username}
            empty={null}
            more={more}
          />
          <Paper>
            <PasswordSlips people={printing ? people : []} />
          </Paper>
        </>
      ) : (
        <div className="hf-row">{finish}</div>
      )}
      <Confirm
        opened={closing}
        title={t("staff.import.finish_ask")}
        text={t(people.length > 0 ? "staff.import.finish_hint" : "staff.import.finish_hint_plain")}
        confirm={t("staff.import.finish")}
        onConfirm={onClose}
        onClose={() => setClosing(false)}
      />
    </Card>
  );
}
