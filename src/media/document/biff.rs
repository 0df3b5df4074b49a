//! The number formats of the cells of an `.xls` file (MS-XLS). The library that reads the values does not report them.

use std::collections::HashMap;
use std::io::{self, Cursor, Read as _};

use holdfast_base::input::layout::{BOUND_SHEET, records, sheet_records};

use super::number_format::NumberFormat;
use crate::limits;
use crate::text::ole::u16_at;

const FORMAT: u16 = 0x041e;
const XF: u16 = 0x00e0;
const FORMULA: u16 = 0x0006;
const MUL_RK: u16 = 0x00bd;
const NUMBER: u16 = 0x0203;
const RK: u16 = 0x027e;

/// The formats of a workbook.
#[derive(Default)]
pub(super) struct Formats {
    stream: Vec<u8>,
    /// The format codes that the file declares, by ID.
    codes: HashMap<u16, String>,
    /// The format ID of each cell style.
    styles: Vec<u16>,
}

impl Formats {
    /// Fails for files of Excel 95 and earlier, whose stream has another name.
    pub(super) fn read(file: &[u8]) -> io::Result<Self> {
        let mut stream = Vec::new();
        let mut file = cfb::CompoundFile::open(Cursor::new(file))?;
        file.open_stream("Workbook")?.take(limits::FILE_TEXT_UNPACKED_BYTES_MAX).read_to_end(&mut stream)?;
        let (mut codes, mut styles) = (HashMap::new(), Vec::new());
        // Both kinds of records come before the list of sheets.
        for (kind, data) in records(&stream).take_while(|(kind, _)| *kind != BOUND_SHEET) {
            match kind {
                FORMAT => codes.extend(format_record(data)),
                XF => styles.push(u16_at(data, 2).unwrap_or(0)),
                _ => {}
            }
        }
        Ok(Self { stream, codes, styles })
    }

    /// The style of each numeric cell of a sheet, by row and column. `number` counts all sheets from 0.
    pub(super) fn cell_styles(&self, number: usize) -> HashMap<(u32, u32), u16> {
        let mut found = HashMap::new();
        for (kind, data) in sheet_records(&self.stream, number).into_iter().flatten() {
            let count = match kind {
                FORMULA | NUMBER | RK => 1,
                MUL_RK => data.len().saturating_sub(6) / 6,
                _ => continue,
            };
            let (Some(row), Some(first)) = (u16_at(data, 0), u16_at(data, 2)) else { continue };
            let styles = (0..count).filter_map(|index| u16_at(data, 4 + 6 * index));
            found.extend((u32::from(first)..).map(|column| (u32::from(row), column)).zip(styles));
        }
        found
    }

    pub(super) fn of_style(&self, style: u16) -> NumberFormat<'_> {
        let id = self.styles.get(usize::from(style)).copied().unwrap_or(0);
        NumberFormat { id: id.into(), declared: self.codes.get(&id).map(String::as_str) }
    }
}

/// The ID and code of a `Format` record (2.4.126). The code has one or two bytes for each character.
fn format_record(data: &[u8]) -> Option<(u16, String)> {
    let (flags, characters) = data.get(4..)?.split_first()?;
    let units: Vec<u16> = match flags & 1 {
        0 => characters.iter().copied().map(u16::from).collect(),
        _ => characters.as_chunks::<2>().0.iter().copied().map(u16::from_le_bytes).collect(),
    };
    Some((u16_at(data, 0)?, String::from_utf16_lossy(units.get(..usize::from(u16_at(data, 2)?))?)))
}
