//! Notes on an import: each part of the file that is left out, or is used although it is hidden. Notes never stop an import.

use holdfast_base::input::layout::column_name;
use holdfast_base::input::table::Table;
use serde::Serialize;
use utoipa::ToSchema;

use super::headings::Columns;
use crate::limits;

/// One kind of note, with the rows, columns or sheets that it is about.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct ImportNote {
    /// The stable code.
    pub code: &'static str,
    /// How many rows, columns or sheets it is about.
    pub count: u32,
    /// The first 20: row numbers, column headings or letters, or sheet names.
    pub items: Vec<String>,
}

/// The notes of one file, in the order in which they first occurred.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Notes(pub Vec<ImportNote>);

impl Notes {
    pub(super) fn add(&mut self, code: &'static str, item: &dyn std::fmt::Display) {
        let item = || item.to_string().chars().take(limits::DISPLAY_NAME_CHARS_MAX).collect();
        match self.0.iter_mut().find(|note| note.code == code) {
            Some(note) => {
                note.count += 1;
                note.items.extend((note.items.len() < limits::IMPORT_NOTE_ITEMS_MAX).then(item));
            }
            None => self.0.push(ImportNote { code, count: 1, items: vec![item()] }),
        }
    }

    /// Notes the sheets that are not read.
    pub(super) fn add_sheets(&mut self, table: &Table) {
        table.other_sheets.iter().for_each(|name| self.add("other_sheets", name));
        table.hidden_sheets.iter().for_each(|name| self.add("hidden_sheets", name));
    }

    /// Notes what is above the header row, which is `table.rows[header]`, and the columns that are hidden or have no heading.
    pub(super) fn add_outline(&mut self, table: &Table, header: usize, columns: &Columns) {
        let Some((above, [headings, below @ ..])) = table.rows.split_at_checked(header) else { return };
        above.iter().for_each(|row| self.add("rows_above_header", &row.line));
        for column in 0..table.rows.iter().map(|row| row.cells.len()).max().unwrap_or(0) {
            if columns.uses(column) && table.layout.hides_column(column) {
                self.add("hidden_columns", &headings.cell(column));
            } else if headings.cell(column).is_empty() && below.iter().any(|row| !row.cell(column).is_empty()) {
                self.add("unnamed_columns", &column_name(column));
            }
        }
        if table.is_too_wide {
            self.add("too_many_columns", &column_name(holdfast_base::limits::TABLE_COLUMNS_MAX));
        }
    }
}
