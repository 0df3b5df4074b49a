//! Tables as people save them: spreadsheets, and texts whose cells are separated by commas, semicolons or tabs. Rows keep the number
//! that a spreadsheet shows beside them, so that somebody can be told where to look.

use super::encodings::any_text_of;
use super::layout::Layout;
use super::workbook::{self, Sheet};
use crate::limits;

/// A row that has something in it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Row {
    /// Its number in the spreadsheet, from 1.
    pub line: u32,
    /// Its cells from the first column on, trimmed; what is missing at the end is empty.
    pub cells: Vec<String>,
}

impl Row {
    /// A cell; empty where there is none.
    pub fn cell(&self, column: usize) -> &str {
        self.cells.get(column).map_or("", String::as_str)
    }
}

/// The table of a file, and what else the file has.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Table {
    /// Its rows in order, the hidden ones too.
    pub rows: Vec<Row>,
    /// What it hides and merges.
    pub layout: Layout,
    /// It has cells beyond the last column that is read.
    pub is_too_wide: bool,
    /// The name of its sheet; `None` for a text file.
    pub sheet: Option<String>,
    /// The other visible sheets that are not empty.
    pub other_sheets: Vec<String>,
    /// The hidden sheets, which are never read.
    pub hidden_sheets: Vec<String>,
}

impl Table {
    /// What a cell of one of its rows shows: a merged cell has its value only in its first row.
    pub fn shown<'a>(&'a self, row: &'a Row, column: usize) -> &'a str {
        let first = self.layout.merged_from(column, row.line);
        let first = first.and_then(|line| self.rows.binary_search_by_key(&line, |row| row.line).ok());
        first.and_then(|at| self.rows.get(at)).unwrap_or(row).cell(column)
    }
}

/// Why a file gives no table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TableError {
    /// It opens with a password only.
    Locked,
    /// It is no table: a picture, a document, a page of the web.
    NoTable,
    /// It is a text that can be read in more than one way.
    Unclear,
    /// A quotation mark that opens in this line is never closed.
    OpenQuote(u32),
    /// It has more cells than anybody's list.
    TooLarge,
    /// A spreadsheet that is not whole.
    Damaged(String),
}

impl TableError {
    /// The stable code that clients see.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::Locked => "file_locked",
            Self::NoTable => "file_no_table",
            Self::Unclear => "file_encoding_unclear",
            Self::OpenQuote(_) => "file_quote_open",
            Self::TooLarge => "file_too_large",
            Self::Damaged(_) => "file_damaged",
        }
    }

    /// The line that it is about; 0: the whole file.
    pub const fn line(&self) -> u32 {
        if let Self::OpenQuote(line) = self { *line } else { 0 }
    }
}

/// What separates cells. A comma is the usual one; where it stands in numbers a semicolon is; some input methods give a wide one.
const SEPARATORS: [char; 4] = [',', ';', '\t', '，'];

/// Reads the table of a file. Where there are several (sheets, or a text that could be separated in several ways), it is the one for
/// whose first rows `fit` gives most, and the first of those.
///
/// # Errors
/// [`TableError`]: there is no table in it.
pub fn read(bytes: &[u8], fit: impl Fn(&[Row]) -> usize) -> Result<Table, TableError> {
    if let Some(sheets) = workbook::read(bytes)? {
        return best_sheet(bytes, sheets, fit);
    }
    let text = any_text_of(bytes).ok_or(if is_binary(bytes) { TableError::NoTable } else { TableError::Unclear })?;
    if text.trim_start().starts_with('<') {
        return Err(TableError::NoTable);
    }
    // Excel itself says so in a line of its own, which it does not show.
    if let Some((first, rest)) = text.split_once('\n')
        && let Some(separator) = first.strip_prefix("sep=").and_then(|rest| rest.chars().next())
    {
        return separated(rest, separator, usize::MAX);
    }
    let fits = |separator: &&char| {
        separated(&text, **separator, limits::TABLE_HEADING_ROWS_MAX).map_or(0, |table| fit(&table.rows))
    };
    let separator = SEPARATORS.iter().rev().max_by_key(fits).copied().unwrap_or(',');
    separated(&text, separator, usize::MAX)
}

fn best_sheet(bytes: &[u8], mut sheets: Vec<Sheet>, fit: impl Fn(&[Row]) -> usize) -> Result<Table, TableError> {
    let mut table = Table::default();
    let filled = sheets.iter_mut().enumerate().filter(|(_, sheet)| !sheet.rows.is_empty());
    // The last of equals is taken, so they go backwards.
    if let Some((number, best)) = filled.rev().max_by_key(|(_, sheet)| fit(head(&sheet.rows))) {
        table.layout = workbook::layout_of(bytes, number, best)?;
        let best = std::mem::take(best);
        (table.rows, table.is_too_wide, table.sheet) = (best.rows, best.is_too_wide, Some(best.name));
    }
    for sheet in sheets {
        if sheet.is_hidden {
            table.hidden_sheets.push(sheet.name);
        } else if !sheet.rows.is_empty() {
            table.other_sheets.push(sheet.name);
        }
    }
    Ok(table)
}

fn head(rows: &[Row]) -> &[Row] {
    rows.get(..limits::TABLE_HEADING_ROWS_MAX).unwrap_or(rows)
}

/// Whether bytes that are no text in any encoding we know hold what no text holds.
fn is_binary(bytes: &[u8]) -> bool {
    bytes.iter().any(|byte| *byte < 0x20 && !matches!(byte, b'\t' | b'\n' | b'\r' | 0x0c | 0x1a))
}

/// The rows of a text, at most so many. A cell in quotation marks may hold separators, ends of lines, and the mark itself twice.
fn separated(text: &str, separator: char, rows_max: usize) -> Result<Table, TableError> {
    let mut reading =
        Reading { table: Table::default(), row: Row { line: 1, cells: Vec::new() }, cell: String::new(), count: 0 };
    let mut rest = text.chars().peekable();
    while let Some(c) = rest.next() {
        match c {
            '"' if reading.cell.trim().is_empty() => {
                reading.cell.clear();
                loop {
                    match rest.next() {
                        Some('"') if rest.peek() == Some(&'"') => reading.cell.extend(rest.next()),
                        Some('"') => break,
                        Some(c) => reading.cell.push(c),
                        None => return Err(TableError::OpenQuote(reading.row.line)),
                    }
                }
            }
            c if c == separator => reading.end_cell()?,
            '\n' => {
                reading.end_row()?;
                if reading.table.rows.len() >= rows_max {
                    return Ok(reading.table);
                }
            }
            c => reading.cell.push(c),
        }
    }
    reading.end_row()?;
    Ok(reading.table)
}

/// A text while it is taken apart.
struct Reading {
    table: Table,
    row: Row,
    cell: String,
    count: usize,
}

impl Reading {
    fn end_cell(&mut self) -> Result<(), TableError> {
        let cell = plain(&self.cell).to_owned();
        self.cell.clear();
        self.count += usize::from(!cell.is_empty());
        if self.count > limits::TABLE_CELLS_MAX {
            return Err(TableError::TooLarge);
        }
        if self.row.cells.len() < limits::TABLE_COLUMNS_MAX {
            self.row.cells.push(cell);
        } else {
            self.table.is_too_wide |= !cell.is_empty();
        }
        Ok(())
    }

    fn end_row(&mut self) -> Result<(), TableError> {
        self.end_cell()?;
        let line = self.row.line + 1;
        let row = std::mem::replace(&mut self.row, Row { line, cells: Vec::new() });
        if row.cells.iter().any(|cell| !cell.is_empty()) {
            self.table.rows.push(row);
        }
        Ok(())
    }
}

/// A cell without what only keeps spreadsheets from reading it as a number or a formula: `="007"`, `'007`.
fn plain(cell: &str) -> &str {
    let cell = cell.trim();
    if let Some(text) = cell.strip_prefix("=\"").and_then(|rest| rest.strip_suffix('"')) {
        return text.trim();
    }
    let guards = |rest: &&str| rest.starts_with(|c: char| c.is_ascii_digit() || matches!(c, '=' | '+' | '-' | '@'));
    cell.strip_prefix('\'').filter(guards).unwrap_or(cell)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// How many cells of the first rows are words of a heading.
    fn fit(rows: &[Row]) -> usize {
        let known = |row: &Row| {
            row.cells.iter().filter(|cell| ["Name", "User", "姓名", "账号"].contains(&cell.as_str())).count()
        };
        rows.iter().map(known).max().unwrap_or(0)
    }

    fn table(text: &str) -> Vec<(u32, Vec<String>)> {
        read(text.as_bytes(), fit).unwrap().rows.into_iter().map(|row| (row.line, row.cells)).collect()
    }

    fn rows(expected: &[(u32, &[&str])]) -> Vec<(u32, Vec<String>)> {
        expected.iter().map(|(line, cells)| (*line, cells.iter().map(|cell| (*cell).to_owned()).collect())).collect()
    }

    #[test]
    fn cells_are_found_whatever_separates_them() {
        let expected = rows(&[(1, &["Name", "User"]), (2, &["Ada, Countess", "ada"]), (3, &["Bob \"B\"", "bob"])]);
        for separator in [",", ";", "\t", "，"] {
            let text = "Name|User\r\n\"Ada, Countess\"|ada\r\n\"Bob \"\"B\"\"\"|bob\r\n".replace('|', separator);
            assert_eq!(table(&text), expected, "{separator:?}");
        }
        assert_eq!(table("sep=|\nName|User\n\"Ada, Countess\"|ada\nBob \"B\"|bob"), expected);
    }

    #[test]
    fn lines_are_those_of_the_spreadsheet() {
        let text = "Staff 2026,\r\r,,\r\"Name\",User\r\"two\nlines\",x\rlast,y";
        let expected =
            rows(&[(1, &["Staff 2026", ""]), (4, &["Name", "User"]), (5, &["two\nlines", "x"]), (6, &["last", "y"])]);
        assert_eq!(table(text), expected);
    }

    #[test]
    fn what_guards_a_number_is_no_part_of_it() {
        let cells = |text: &str| table(text).remove(0).1;
        assert_eq!(cells("=\"007\",'0042,'t Hooft,\t13800138000 \n"), ["007", "0042", "'t Hooft", "13800138000"]);
        assert_eq!(cells("\"=\"\"007\"\"\",'=1+1"), ["007", "=1+1"]);
    }

    #[test]
    fn what_is_no_table_says_why() {
        let refused = |bytes: &[u8]| read(bytes, fit).unwrap_err();
        assert_eq!(refused(b"Name,User\n\"Ada,ada\nBob,bob\n"), TableError::OpenQuote(2));
        assert_eq!(refused(b"<html><table><tr><td>Name</td></tr></table></html>"), TableError::NoTable);
        assert_eq!(refused(&[0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a, 0x01, 0x02]), TableError::NoTable);
        assert_eq!(refused(&[0xc8, 0xe2, 0xe0, 0xed, 0x20, 0xef]), TableError::Unclear);
        let many = "x,".repeat(limits::TABLE_CELLS_MAX + 1);
        assert_eq!(refused(many.as_bytes()), TableError::TooLarge);
    }

    #[test]
    fn a_stray_cell_far_away_costs_nothing() {
        let text = format!("Name,User{}stray\nAda,ada\n", ",".repeat(10_000));
        assert_eq!(table(&text)[0].1.len(), limits::TABLE_COLUMNS_MAX);
    }
}
