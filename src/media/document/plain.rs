//! Previews of text files: as lines, or as a table if they hold separated values.

use holdfast_base::input::layout::Layout;
use holdfast_base::input::table::{self, Row};

use super::grid::Grid;
use super::{DocumentPreview, Expected, PreviewError, Previewed, paragraphs, printable};
use crate::limits;
use crate::text::{self, decode};

/// The preview of a file that begins with `head`, which has one byte more than is shown if the file is longer.
pub(super) fn read(head: &[u8], expected: Expected) -> Previewed {
    let not_text = if expected == Expected::Office { PreviewError::Damaged } else { PreviewError::Unsupported };
    let decoded = decode::decode(head).ok_or(not_text)?;
    let cleaned = printable(&without_terminal_codes(&decoded.text));
    let mut text = cleaned.as_str();
    let is_cut = head.len() > limits::PREVIEW_TEXT_BYTES_MAX;
    if is_cut {
        text = text.rsplit_once('\n').map_or(text, |(whole_lines, _)| whole_lines);
    }
    if expected == Expected::Office && text.trim_start().starts_with('<') {
        return Ok(paragraphs(&text::of_html(text).unwrap_or_default(), is_cut));
    }
    let is_table = expected == Expected::Table || (expected == Expected::Office && text.contains('\t'));
    if is_table && let Some(preview) = separated_values(text, is_cut) {
        return Ok(preview);
    }
    let end = text.split_inclusive('\n').take(limits::PREVIEW_LINES_MAX).map(str::len).sum();
    Ok(DocumentPreview::Text {
        text: text[..end].to_owned(),
        encoding: decoded.encoding.name().to_owned(),
        truncated: is_cut || end < text.len(),
    })
}

/// `None` if the text cannot be read as a table.
fn separated_values(text: &str, is_cut: bool) -> Option<DocumentPreview> {
    let read = |text: &str| table::read(text.as_bytes(), regularity);
    // The cut may have split a quoted cell.
    let table = read(text).or_else(|error| if is_cut { read(&format!("{text}\"")) } else { Err(error) }).ok()?;
    let mut bytes_left = limits::PREVIEW_WORKBOOK_BYTES_MAX;
    let mut grid = Grid::new(Layout::default(), &mut bytes_left, 1);
    grid.put_rows(&table.rows);
    let mut sheet = grid.finish(String::new(), &[]);
    sheet.truncated |= is_cut || table.is_too_wide;
    Some(DocumentPreview::Workbook { sheets: vec![sheet], truncated: false })
}

/// How well a separator fits: the right one gives most rows the same number of cells.
fn regularity(rows: &[Row]) -> usize {
    let alike = |width: usize| rows.iter().filter(|row| row.cells.len() == width).count();
    let widths = rows.iter().map(|row| row.cells.len()).filter(|width| *width > 1);
    widths.map(|width| alike(width) * 1_000 + width).max().unwrap_or(0)
}

/// Removes the control sequences (ECMA-48, 5.4) with which logs are coloured.
fn without_terminal_codes(text: &str) -> String {
    let mut pieces = text.split("\u{1b}[");
    let first = pieces.next().unwrap_or_default();
    let rest = pieces.map(|piece| {
        let piece = piece.trim_start_matches(|c| matches!(c, ' '..='?'));
        piece.strip_prefix(|c| matches!(c, '@'..='~')).unwrap_or(piece)
    });
    std::iter::once(first).chain(rest).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rows(text: &str) -> Vec<Vec<String>> {
        let Ok(DocumentPreview::Workbook { mut sheets, .. }) = read(text.as_bytes(), Expected::Table) else {
            panic!("{text:?} is not a table")
        };
        sheets.remove(0).rows.into_iter().map(|row| row.cells).collect()
    }

    #[test]
    fn the_separator_is_the_one_that_gives_regular_rows() {
        assert_eq!(rows("item;price\nbolt, M6;1,50\nnut;0,20\n")[1], ["bolt, M6", "1,50"]);
        assert_eq!(rows("Prices\n\nitem\tnote\nbolt\ta, b, c\nnut\td\n")[2], ["bolt", "a, b, c"]);
        assert_eq!(rows("a,b\n\"two\nlines\",\"say \"\"hi\"\"\"\n")[1], ["two\nlines", "say \"hi\""]);
    }

    #[test]
    fn a_table_with_an_open_quote_is_shown_as_text() {
        assert!(matches!(read(b"a,\"b\nc,d\n", Expected::Table), Ok(DocumentPreview::Text { .. })));
    }

    #[test]
    fn a_table_that_is_cut_inside_a_quoted_cell_stays_a_table() {
        let text = format!("a,b\nc,\"{}", "line\n".repeat(limits::PREVIEW_TEXT_BYTES_MAX / 5));
        assert_eq!(rows(&text)[0], ["a", "b"]);
    }

    #[test]
    fn colour_codes_are_removed_from_logs() {
        assert_eq!(without_terminal_codes("\u{1b}[1;31mERROR\u{1b}[0m [db] 磁盘\u{1b}[K"), "ERROR [db] 磁盘");
    }
}
