// The preview of a spreadsheet or a CSV file: one sheet at a time, whose rows are rendered as the user scrolls.
import { Tabs } from "@mantine/core";
import { memo, type UIEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { number } from "../../i18n/format";
import { cellsOf, isNumber } from "./cells";
import { Pane } from "./Pane";
import type { Sheet } from "./types";

/** Cells that are added to the page at a time, and the fewest rows: more than a screen holds. */
const STEP_CELLS = 4_000;
const STEP_ROWS_MIN = 100;

export function WorkbookView({ sheets, hasMoreSheets }: { sheets: readonly Sheet[]; hasMoreSheets: boolean }) {
  const { t } = useTranslation();
  const [chosen, setChosen] = useState("0");
  const sheet = sheets[Number(chosen)];
  if (!sheet) return <p className="hf-empty">{t("files.preview.empty")}</p>;
  const view = <SheetView key={chosen} sheet={sheet} />;
  if (sheets.length === 1) return view;
  return (
    <Tabs className="fp-tabs" value={chosen} onChange={(value) => setChosen(value ?? "0")}>
      <Tabs.List aria-label={t("files.preview.sheets")}>
        {Object.entries(sheets).map(([index, { name }]) => (
          <Tabs.Tab key={index} value={index}>
            {name}
          </Tabs.Tab>
        ))}
      </Tabs.List>
      {hasMoreSheets ? <p className="fp-notice">{t("files.preview.sheets_cut", { shown: sheets.length })}</p> : null}
      <Tabs.Panel value={chosen}>{view}</Tabs.Panel>
    </Tabs>
  );
}

function SheetView({ sheet }: { sheet: Sheet }) {
  const { t } = useTranslation();
  const step = Math.max(STEP_ROWS_MIN, Math.ceil(STEP_CELLS / Math.max(1, sheet.columns.length)));
  const [rendered, setRendered] = useState(step);
  const onScroll = ({ currentTarget: pane }: UIEvent<HTMLElement>) => {
    const isNearEnd = pane.scrollHeight - pane.scrollTop < 3 * pane.clientHeight;
    if (isNearEnd && rendered < sheet.rows.length) setRendered(rendered + step);
  };
  const end = { row: number(sheet.rows.at(-1)?.number ?? 0), column: sheet.columns.at(-1) };
  const cut = sheet.rows.length > 0 ? t("files.preview.sheet_cut", end) : t("files.preview.cut");
  return (
    <Pane notice={sheet.truncated && cut} onScroll={onScroll}>
      {sheet.rows.length === 0 ? (
        <p className="hf-empty">{t("files.preview.empty_sheet")}</p>
      ) : (
        <table className="fp-sheet">
          <thead>
            <tr>
              <td />
              {sheet.columns.map((name) => (
                <th key={name} scope="col">
                  {name}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {sheet.rows.slice(0, rendered).map((row, index) => (
              <Row key={row.number} sheet={sheet} index={index} />
            ))}
          </tbody>
        </table>
      )}
    </Pane>
  );
}

const Row = memo(({ sheet, index }: { sheet: Sheet; index: number }) => (
  <tr>
    <th scope="row">{sheet.rows[index]?.number}</th>
    {cellsOf(sheet, index).map(({ column, text, ...spans }) => (
      <td key={column} {...spans} data-number={isNumber(text) || undefined}>
        {text}
      </td>
    ))}
  </tr>
));
