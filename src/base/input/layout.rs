//! What a sheet hides or merges. The library that reads the cells of Excel files does not report it, so it is read here.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufReader, Cursor, Read as _};

use quick_xml::XmlVersion;
use quick_xml::events::{BytesStart, Event};

use super::table::TableError;
use crate::limits;

/// The layout of a sheet. Lines count from 1, columns from 0.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Layout {
    /// The last line of each run of hidden rows, by its first.
    hidden_rows: BTreeMap<u32, u32>,
    hidden_columns: BTreeSet<usize>,
    /// The last line of each merged cell, by its column and first line.
    merged: BTreeMap<(usize, u32), u32>,
}

impl Layout {
    /// Whether a row is hidden, by hand or by a filter.
    pub fn hides_row(&self, line: u32) -> bool {
        self.hidden_rows.range(..=line).next_back().is_some_and(|(_, last)| line <= *last)
    }

    /// Whether a column is hidden.
    pub fn hides_column(&self, column: usize) -> bool {
        self.hidden_columns.contains(&column)
    }

    /// The first line of the merged cell that covers this one; that line holds the value.
    pub fn merged_from(&self, column: usize, line: u32) -> Option<u32> {
        let ((_, first), last) = self.merged.range((column, 0)..(column, line)).next_back()?;
        (line <= *last).then_some(*first)
    }

    pub(super) fn hide_rows(&mut self, first: u32, last: u32) {
        self.hidden_rows.insert(first, last);
    }

    pub(super) fn hide_columns(&mut self, first: usize, last: usize) {
        self.hidden_columns.extend(first..=last.min(limits::TABLE_COLUMNS_MAX));
    }

    pub(super) fn merge(&mut self, column: usize, first: u32, last: u32) {
        if last > first {
            self.merged.insert((column, first), last);
        }
    }
}

/// The letters by which a spreadsheet names a column: `A` for 0, `AA` for 26.
pub fn column_name(column: usize) -> String {
    let before = if column < 26 { String::new() } else { column_name(column / 26 - 1) };
    format!("{before}{}", char::from(b'A' + (column % 26) as u8))
}

/// The column and line of a reference such as `C12`.
fn parse_reference(reference: &str) -> Option<(usize, u32)> {
    let (letters, digits) = reference.split_at(reference.find(|c: char| !c.is_ascii_uppercase())?);
    let add = |sum: usize, letter: u8| sum.checked_mul(26)?.checked_add(usize::from(letter - b'A') + 1);
    Some((letters.bytes().try_fold(0, add)?.checked_sub(1)?, digits.parse().ok()?))
}

/// The value of an attribute, whatever its namespace prefix.
#[must_use]
pub fn attribute(tag: &BytesStart<'_>, name: &str) -> Option<String> {
    let found = tag.attributes().flatten().find(|attribute| attribute.key.local_name().into_inner() == name)?;
    found.normalized_value(XmlVersion::Implicit1_0).ok().map(String::from)
}

fn damaged(error: impl std::fmt::Display) -> TableError {
    TableError::Damaged(error.to_string())
}

/// The parts of an `.xlsx` file.
struct Package<'a>(zip::ZipArchive<Cursor<&'a [u8]>>);

impl Package<'_> {
    /// Calls `visit` with the local name and tag of each element of a part.
    fn visit(&mut self, path: &str, mut visit: impl FnMut(&str, &BytesStart<'_>)) -> Result<(), TableError> {
        let is_it = |name: &[u8]| String::from_utf8_lossy(name).replace('\\', "/").eq_ignore_ascii_case(path);
        let index = self.0.file_names_raw().position(is_it).ok_or_else(|| damaged(format!("{path} is missing")))?;
        let part = self.0.by_index(index).map_err(damaged)?;
        let mut reader = quick_xml::Reader::from_reader(BufReader::new(part.take(limits::TABLE_UNPACKED_BYTES_MAX)));
        let mut buffer = Vec::new();
        reader.config_mut().check_end_names = false;
        loop {
            buffer.clear();
            match reader.read_event_into(&mut buffer).map_err(damaged)? {
                Event::Start(tag) | Event::Empty(tag) => visit(tag.local_name().into_inner(), &tag),
                Event::Eof => return Ok(()),
                _ => {}
            }
        }
    }

    /// The path of the part that a relationship of `source` leads to. The package's own `source` is empty.
    fn follow(&mut self, source: &str, is_wanted: impl Fn(&BytesStart<'_>) -> bool) -> Result<String, TableError> {
        let (folder, file) = source.split_at(source.rfind('/').map_or(0, |at| at + 1));
        let mut target = None;
        self.visit(&format!("{folder}_rels/{file}.rels"), |_, tag| {
            if is_wanted(tag) {
                target = attribute(tag, "Target");
            }
        })?;
        let target = target.ok_or_else(|| damaged("a relationship is missing"))?;
        Ok(target.strip_prefix('/').map_or_else(|| format!("{folder}{target}"), str::to_owned))
    }
}

/// The layout of a sheet of an `.xlsx` file (ECMA-376, part 1, 18.3.1); `number` counts all sheets from 0.
pub fn of_xlsx(bytes: &[u8], number: usize) -> Result<Layout, TableError> {
    let mut package = Package(zip::ZipArchive::new(Cursor::new(bytes)).map_err(damaged)?);
    let book =
        package.follow("", |tag| attribute(tag, "Type").is_some_and(|kind| kind.ends_with("/officeDocument")))?;
    let mut ids = Vec::new();
    package.visit(&book, |name, tag| ids.extend((name == "sheet").then(|| attribute(tag, "id"))))?;
    let id = ids.into_iter().nth(number).flatten().ok_or_else(|| damaged("a sheet is missing"))?;
    let sheet = package.follow(&book, |tag| attribute(tag, "Id").as_ref() == Some(&id))?;

    let (mut layout, mut line) = (Layout::default(), 0_u32);
    package.visit(&sheet, |name, tag| {
        let number = |name: &str| attribute(tag, name)?.parse::<u32>().ok();
        let is_hidden = |size: &str| {
            matches!(attribute(tag, "hidden").as_deref(), Some("1" | "true"))
                || attribute(tag, size).is_some_and(|size| size.parse() == Ok(0.0_f64))
        };
        match name {
            "row" => {
                line = number("r").unwrap_or(line.saturating_add(1));
                if is_hidden("ht") {
                    layout.hide_rows(line, line);
                }
            }
            "col" if is_hidden("width") => {
                let [first, last] = ["min", "max"].map(|end| number(end).unwrap_or(1).saturating_sub(1) as usize);
                layout.hide_columns(first, last);
            }
            "mergeCell" => {
                let range = attribute(tag, "ref").unwrap_or_default();
                let mut ends = range.split(':').filter_map(parse_reference);
                if let (Some((column, first)), Some((_, last))) = (ends.next(), ends.next()) {
                    layout.merge(column, first, last);
                }
            }
            _ => {}
        }
    })?;
    Ok(layout)
}

/// The layout of a sheet of an `.xls` file; `number` counts all sheets from 0.
pub fn of_xls(bytes: &[u8], number: usize) -> Result<Layout, TableError> {
    let mut file = cfb::CompoundFile::open(Cursor::new(bytes)).map_err(damaged)?;
    let stream = file.open_stream("Workbook").or_else(|_| file.open_stream("Book")).map_err(damaged)?;
    let mut records = Vec::new();
    stream.take(limits::TABLE_UNPACKED_BYTES_MAX).read_to_end(&mut records).map_err(damaged)?;
    of_biff(&records, number).ok_or_else(|| damaged("a sheet is missing"))
}

// Record types, from [MS-XLS], 2.3.
const BOF: u16 = 0x0809;
const EOF: u16 = 0x000a;
/// The record that names a sheet. These come last before the sheets themselves.
pub const BOUND_SHEET: u16 = 0x0085;
const ROW: u16 = 0x0208;
const COL_INFO: u16 = 0x007d;
const MERGE_CELLS: u16 = 0x00e5;

/// The records of a sheet in a workbook's stream; `number` counts all sheets from 0.
pub fn sheet_records(stream: &[u8], number: usize) -> Option<impl Iterator<Item = (u16, &[u8])>> {
    let (_, sheet) = records(stream).filter(|(kind, _)| *kind == BOUND_SHEET).nth(number)?;
    let start = u32::from_le_bytes(*sheet.first_chunk()?) as usize;
    // A chart on the sheet is a nested substream.
    let nested = records(stream.get(start..)?).scan(0_u32, |depth, record| {
        match record.0 {
            BOF => *depth += 1,
            EOF if *depth <= 1 => return None,
            EOF => *depth -= 1,
            _ => {}
        }
        Some((*depth <= 1).then_some(record))
    });
    Some(nested.flatten())
}

fn of_biff(stream: &[u8], number: usize) -> Option<Layout> {
    let mut layout = Layout::default();
    for (kind, data) in sheet_records(stream, number)? {
        let words: Vec<u16> = data.as_chunks::<2>().0.iter().copied().map(u16::from_le_bytes).collect();
        let line = |row: u16| u32::from(row) + 1;
        match (kind, &words[..]) {
            (ROW, &[row, _, _, _, _, _, flags, ..]) if flags & 0x20 != 0 => layout.hide_rows(line(row), line(row)),
            (COL_INFO, &[first, last, width, _, flags, ..]) if flags & 1 != 0 || width == 0 => {
                layout.hide_columns(first.into(), last.into());
            }
            (MERGE_CELLS, [_, ranges @ ..]) => {
                for &[first, last, column, _] in ranges.as_chunks::<4>().0 {
                    layout.merge(column.into(), line(first), line(last));
                }
            }
            _ => {}
        }
    }
    Some(layout)
}

/// The type and data of each BIFF record.
pub fn records(mut stream: &[u8]) -> impl Iterator<Item = (u16, &[u8])> {
    std::iter::from_fn(move || {
        let (kind, rest) = stream.split_first_chunk()?;
        let (length, rest) = rest.split_first_chunk()?;
        let (data, rest) = rest.split_at_checked(u16::from_le_bytes(*length).into())?;
        stream = rest;
        Some((u16::from_le_bytes(*kind), data))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_have_the_names_of_a_spreadsheet() {
        for (column, name) in [(0, "A"), (25, "Z"), (26, "AA"), (255, "IV")] {
            assert_eq!((column_name(column).as_str(), parse_reference(&format!("{name}7"))), (name, Some((column, 7))));
        }
        assert_eq!(["7", "A", "AAAAAAAAAAAAAAAAAAAA1"].map(parse_reference), [None; 3]);
    }

    #[test]
    fn an_xls_sheet_has_its_own_layout() {
        let record = |kind: u16, words: &[u16]| -> Vec<u8> {
            [kind, words.len() as u16 * 2].iter().chain(words).flat_map(|word| word.to_le_bytes()).collect()
        };
        let row = |row, flags| record(ROW, &[row, 0, 3, 255, 0, 0, flags, 15]);
        let stream = [
            record(BOUND_SHEET, &[8, 0]),
            record(BOF, &[]),
            record(COL_INFO, &[1, 2, 2_000, 15, 1, 0]),
            row(1, 0x100),
            row(2, 0x120),
            record(BOF, &[]),
            record(EOF, &[]),
            record(MERGE_CELLS, &[1, 3, 5, 0, 0]),
            record(EOF, &[]),
            row(3, 0x120),
        ];
        let layout = of_biff(&stream.concat(), 0).unwrap();
        assert_eq!([2, 3, 4].map(|line| layout.hides_row(line)), [false, true, false]);
        assert_eq!([0, 1, 2, 3].map(|column| layout.hides_column(column)), [false, true, true, false]);
        assert_eq!([4, 5, 6, 7].map(|line| layout.merged_from(0, line)), [None, Some(4), Some(4), None]);
        assert_eq!(of_biff(&stream.concat(), 1), None);
    }
}
