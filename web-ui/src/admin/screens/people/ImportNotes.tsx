// The parts of an import file that are left out, or are used although they are hidden.
import { useTranslation } from "react-i18next";
import { number } from "../../../i18n/format";
import { Card, Facts } from "../../ui/Page";
import { useWords } from "../../words";
import type { ImportReport } from "./calls";

export function ImportNotes({ report }: { report: ImportReport }) {
  const { t } = useTranslation();
  const words = useWords();
  const ignored = { code: "ignored_columns", count: report.ignored_columns.length, items: report.ignored_columns };
  const facts = [...report.notes, ignored]
    .filter((note) => note.count > 0)
    .map(({ code, count, items }) => {
      const list = items.join(t("common.list_separator"));
      const text = count > items.length ? t("staff.import.list_cut", { list, total: number(count) }) : list;
      return [words(`staff.import.note.${code}`) ?? code, text] as const;
    });
  if (facts.length === 0) return null;
  const sheet = report.sheet ? { note: t("staff.import.sheet", { name: report.sheet }) } : {};
  return (
    <Card title={t("staff.import.notes")} {...sheet}>
      <Facts items={facts} />
    </Card>
  );
}
