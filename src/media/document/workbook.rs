//! Previews of spreadsheets: their visible worksheets, with the values that were last calculated. No formula or macro is run.

use std::io::Cursor;

use calamine::{Data, Reader as _, SheetType, SheetVisible, Xls, XlsError, XlsOptions, Xlsx, XlsxError};
use holdfast_base::input::table::TableError;
use holdfast_base::input::{layout, workbook};

use super::biff::Formats;
use super::grid::Grid;
use super::number_format::{NumberFormat, format_cell};
use super::{DocumentPreview, PreviewError, PreviewSheet, Previewed};
use crate::limits;

/// A sheet that is to be read.
struct Wanted<'a> {
    name: String,
    /// Its place among all sheets, from 0.
    number: usize,
    bytes_left: &'a mut usize,
    sheets_left: usize,
}

/// Reads the first of these sheets, which are given by number and name.
fn read_sheets(
    mut sheets: Vec<(usize, String)>,
    mut read: impl FnMut(Wanted<'_>) -> Result<PreviewSheet, PreviewError>,
) -> Previewed {
    let truncated = sheets.len() > limits::PREVIEW_SHEETS_MAX;
    sheets.truncate(limits::PREVIEW_SHEETS_MAX);
    let (count, mut bytes_left) = (sheets.len(), limits::PREVIEW_WORKBOOK_BYTES_MAX);
    let sheets = sheets.into_iter().enumerate().map(|(done, (number, name))| {
        read(Wanted { name, number, bytes_left: &mut bytes_left, sheets_left: count - done })
    });
    Ok(DocumentPreview::Workbook { sheets: sheets.collect::<Result<_, _>>()?, truncated })
}

fn visible_worksheets(all: &[calamine::Sheet]) -> Vec<(usize, String)> {
    let is_shown =
        |sheet: &calamine::Sheet| sheet.visible == SheetVisible::Visible && sheet.typ == SheetType::WorkSheet;
    all.iter().enumerate().filter(|(_, sheet)| is_shown(sheet)).map(|(at, sheet)| (at, sheet.name.clone())).collect()
}

pub(super) fn xlsx(file: &[u8]) -> Previewed {
    let damaged = |_: XlsxError| PreviewError::Damaged;
    let mut book = Xlsx::new(Cursor::new(file)).map_err(damaged)?;
    let is_1904 = book.has_1904_epoch();
    read_sheets(visible_worksheets(book.sheets_metadata()), |sheet| {
        let layout = layout::of_xlsx(file, sheet.number).unwrap_or_default();
        let merged = book.merge_cells_by_sheet_name(&sheet.name).unwrap_or_default();
        let mut grid = Grid::new(layout, sheet.bytes_left, sheet.sheets_left);
        let mut reader = book.worksheet_cells_reader(&sheet.name).map_err(damaged)?;
        while let Some((cell, style)) = reader.next_cell_with_style_id().map_err(damaged)? {
            let format = reader.styles().get(style).and_then(|style| style.number_format.as_ref());
            let format = format.map_or_else(NumberFormat::default, |format| NumberFormat {
                id: format.format_id.unwrap_or(0),
                declared: Some(&format.format_code),
            });
            if !grid.put(cell.get_position(), &format_cell(&Data::from(cell.get_value().clone()), format, is_1904)) {
                break;
            }
        }
        Ok(grid.finish(sheet.name.clone(), &merged))
    })
}

pub(super) fn xls(file: &[u8]) -> Previewed {
    let failed = |error: XlsError| match error {
        XlsError::CellLimitExceeded { .. } => PreviewError::TooLarge,
        _ => PreviewError::Damaged,
    };
    let mut options = XlsOptions::default();
    options.max_cells = limits::PREVIEW_XLS_CELLS_MAX;
    let mut book = Xls::new_with_options(Cursor::new(file), options).map_err(failed)?;
    let (formats, is_1904) = (Formats::read(file).unwrap_or_default(), book.has_1904_epoch());
    read_sheets(visible_worksheets(book.sheets_metadata()), |sheet| {
        let layout = layout::of_xls(file, sheet.number).unwrap_or_default();
        let mut grid = Grid::new(layout, sheet.bytes_left, sheet.sheets_left);
        let (range, styles) = (book.worksheet_range(&sheet.name).map_err(failed)?, formats.cell_styles(sheet.number));
        let (top, left) = range.start().unwrap_or_default();
        for (row, column, value) in range.used_cells() {
            let position = (top + row as u32, left + column as u32);
            let format = styles.get(&position).map_or_else(NumberFormat::default, |style| formats.of_style(*style));
            if !grid.put(position, &format_cell(value, format, is_1904)) {
                break;
            }
        }
        let merged = book.merge_cells_by_sheet_name(&sheet.name).unwrap_or_default();
        Ok(grid.finish(sheet.name, &merged))
    })
}

/// An OpenDocument file stores the text that each cell shows.
pub(super) fn ods(file: &[u8]) -> Previewed {
    let failed = |error| if error == TableError::TooLarge { PreviewError::TooLarge } else { PreviewError::Damaged };
    let mut all = workbook::read(file).map_err(failed)?.unwrap_or_default();
    let visible = all.iter().enumerate().filter(|(_, sheet)| !sheet.is_hidden);
    read_sheets(visible.map(|(at, sheet)| (at, sheet.name.clone())).collect(), |wanted| {
        let sheet = &mut all[wanted.number];
        let layout = workbook::layout_of(file, wanted.number, sheet).map_err(failed)?;
        let mut grid = Grid::new(layout, wanted.bytes_left, wanted.sheets_left);
        grid.put_rows(&sheet.rows);
        let mut preview = grid.finish(wanted.name, &[]);
        preview.truncated |= sheet.is_too_wide;
        Ok(preview)
    })
}
