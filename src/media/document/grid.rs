//! Collects the cells of one sheet, within the limits of a preview.

use std::collections::BTreeMap;

use calamine::Dimensions;
use holdfast_base::input::layout::{Layout, column_name};
use holdfast_base::input::table::Row;

use super::{PreviewMerge, PreviewRow, PreviewSheet, printable};
use crate::limits;

/// What a cell takes in JSON beside its text: two quotation marks and a comma.
const CELL_OVERHEAD_BYTES: usize = 3;

/// A sheet while its cells arrive, row by row.
pub(super) struct Grid<'a> {
    layout: Layout,
    /// By their index in the spreadsheet, from 0.
    rows: BTreeMap<u32, Vec<String>>,
    /// What the whole workbook may still take, and how much of that is kept for later sheets.
    bytes_left: &'a mut usize,
    bytes_reserved: usize,
    is_truncated: bool,
}

impl<'a> Grid<'a> {
    /// `sheets_left` includes this one: each gets an equal share of `bytes_left`.
    pub(super) fn new(layout: Layout, bytes_left: &'a mut usize, sheets_left: usize) -> Self {
        let bytes_reserved = *bytes_left - *bytes_left / sheets_left.max(1);
        Self { layout, rows: BTreeMap::new(), bytes_left, bytes_reserved, is_truncated: false }
    }

    /// Adds a cell by row and column, from 0. Returns false when the sheet is full.
    pub(super) fn put(&mut self, (row, column): (u32, u32), text: &str) -> bool {
        let (text, column) = (text.trim(), column as usize);
        if text.is_empty() || self.layout.hides_row(row.saturating_add(1)) || self.layout.hides_column(column) {
            return true;
        }
        if column >= limits::PREVIEW_COLUMNS_MAX {
            self.is_truncated = true;
            return true;
        }
        // A row that was begun is completed, unless the whole workbook is full.
        let has_room = self.rows.len() < limits::PREVIEW_ROWS_MAX && *self.bytes_left > self.bytes_reserved;
        if *self.bytes_left == 0 || !(has_room || self.rows.contains_key(&row)) {
            self.is_truncated = true;
            return false;
        }
        let cells = self.rows.entry(row).or_default();
        let added = (column + 1).saturating_sub(cells.len());
        cells.resize(cells.len() + added, String::new());
        let end = text.floor_char_boundary(*self.bytes_left);
        self.is_truncated |= end < text.len();
        *self.bytes_left = self.bytes_left.saturating_sub(text.len() + added * CELL_OVERHEAD_BYTES);
        cells[column] = printable(&text[..end]);
        true
    }

    /// Adds rows until the sheet is full.
    pub(super) fn put_rows(&mut self, rows: &[Row]) {
        for row in rows {
            if !(0..).zip(&row.cells).all(|(column, text)| self.put((row.line.saturating_sub(1), column), text)) {
                return;
            }
        }
    }

    pub(super) fn finish(self, name: String, merged: &[Dimensions]) -> PreviewSheet {
        let width = self.rows.values().map(Vec::len).max().unwrap_or(0);
        let is_shown = |column: &usize| !self.layout.hides_column(*column);
        let columns: Vec<u32> = (0..width).filter(is_shown).map(|column| column as u32).collect();
        let row_indexes: Vec<u32> = self.rows.keys().copied().collect();
        let merges = merged.iter().filter_map(|area| {
            let (row, rows) = span(&row_indexes, area.start.0, area.end.0)?;
            let (column, columns) = span(&columns, area.start.1, area.end.1)?;
            (rows * columns > 1).then_some(PreviewMerge { row, column, rows, columns })
        });
        let merges = merges.take(limits::PREVIEW_MERGES_MAX).collect();
        let rows = self.rows.into_iter().map(|(row, cells)| PreviewRow {
            number: row.saturating_add(1),
            cells: cells.into_iter().enumerate().filter(|(column, _)| is_shown(column)).map(|(_, cell)| cell).collect(),
        });
        PreviewSheet {
            name: printable(&name[..name.floor_char_boundary(limits::PREVIEW_LABEL_BYTES_MAX)]),
            columns: columns.iter().map(|column| column_name(*column as usize)).collect(),
            rows: rows.collect(),
            merges,
            truncated: self.is_truncated,
        }
    }
}

/// Where `first..=last` begins among the indexes that are shown, and how many of them it covers.
fn span(shown: &[u32], first: u32, last: u32) -> Option<(usize, usize)> {
    let start = shown.partition_point(|index| *index < first);
    let count = shown.partition_point(|index| *index <= last).checked_sub(start)?;
    (count > 0).then_some((start, count))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_sheet_leaves_room_for_the_next() {
        let mut bytes_left = 1_000;
        let mut grid = Grid::new(Layout::default(), &mut bytes_left, 2);
        assert!(!(0..100).all(|row| grid.put((row, 0), "1234567") && grid.put((row, 1), "1234567")));
        let sheet = grid.finish(String::new(), &[]);
        assert_eq!((sheet.rows.len(), sheet.truncated, bytes_left), (25, true, 500));
    }

    #[test]
    fn a_cell_far_away_takes_no_room() {
        let mut bytes_left = 1_000;
        let mut grid = Grid::new(Layout::default(), &mut bytes_left, 1);
        assert!(grid.put((1_048_575, 1), "last") && grid.put((1_048_575, 16_383), "beyond"));
        let sheet = grid.finish(String::new(), &[Dimensions { start: (0, 0), end: (u32::MAX, u32::MAX) }]);
        assert_eq!(sheet.rows, [PreviewRow { number: 1_048_576, cells: vec![String::new(), "last".to_owned()] }]);
        assert_eq!(sheet.merges, [PreviewMerge { row: 0, column: 0, rows: 1, columns: 2 }]);
        assert!(sheet.truncated);
    }
}
