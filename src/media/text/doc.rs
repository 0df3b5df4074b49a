//! The text of a `.doc` file of Word 97 or later (MS-DOC, 2.4.1): the body, then footnotes, headers, comments and text boxes. Deleted
//! and hidden text and field codes are left out.

use std::fs::File;
use std::ops::Range;

use encoding_rs::WINDOWS_1252;

use super::Words;
use super::ole::{Compound, u16_at, u32_at};

/// The flag that chooses the table stream (2.5.2).
const USES_TABLE_1: u16 = 0x0200;
/// Where the file information block has `fcPlcfBteChpx` and `fcClx`, each followed by its length (2.5.6).
const CHARACTER_PAGES_AT: usize = 0x00fa;
const PIECES_AT: usize = 0x01a2;
/// A piece has one byte for each character (2.9.73).
const COMPRESSED: u32 = 1 << 30;
/// `sprmCFRMarkDel` and `sprmCFVanish` (2.6.1).
const HIDING_PROPERTIES: [u16; 2] = [0x0800, 0x083c];
const PAGE_BYTES: usize = 512;

/// Takes in the text of a file. `None`: it is damaged from some point on.
pub(super) fn read(file: &mut File, words: &mut Words) -> Option<()> {
    let mut file = Compound::open(file)?;
    let main = file.stream("WordDocument")?;
    let table = file.stream(if u16_at(&main, 10)? & USES_TABLE_1 == 0 { "0Table" } else { "1Table" })?;
    let part = |at: usize| table.get(u32_at(&main, at)? as usize..)?.get(..u32_at(&main, at + 4)? as usize);
    let hidden = part(CHARACTER_PAGES_AT).map_or_else(Vec::new, |pages| hidden_ranges(&main, pages));
    let is_hidden = |offset: usize| {
        hidden.get(hidden.partition_point(|range| range.end <= offset)).is_some_and(|range| range.start <= offset)
    };
    let pieces = piece_table(part(PIECES_AT)?)?;
    let (count, mut text) = (pieces.len().checked_sub(4)? / 12, Text { words, fields: Vec::new(), after_cell: false });
    for index in 0..count {
        let length = u32_at(pieces, 4 * index + 4)?.checked_sub(u32_at(pieces, 4 * index)?)? as usize;
        let place = u32_at(pieces, 4 * (count + 1) + 8 * index + 2)?;
        let (start, width) = if place & COMPRESSED == 0 { (place, 2) } else { ((place & !COMPRESSED) / 2, 1) };
        let characters = main.get(start as usize..)?.chunks_exact(width).take(length);
        let shown = (start as usize..).step_by(width).zip(characters).filter(|(offset, _)| !is_hidden(*offset));
        let bytes: Vec<u8> = shown.flat_map(|(_, bytes)| bytes).copied().collect();
        let encoding = if width == 1 { WINDOWS_1252 } else { encoding_rs::UTF_16LE };
        for character in encoding.decode_without_bom_handling(&bytes).0.chars() {
            text.push(character);
            if text.words.is_full() {
                return Some(());
            }
        }
    }
    Some(())
}

/// The `PlcPcd` of a `Clx` (2.9.38), behind any number of property lists.
fn piece_table(mut clx: &[u8]) -> Option<&[u8]> {
    while clx.first() == Some(&1) {
        clx = clx.get(3 + usize::from(u16_at(clx, 1)?)..)?;
    }
    clx.get(5..)?.get(..u32_at(clx, 1)? as usize)
}

/// The bytes of the main stream whose characters are deleted or hidden, in order, from a `PlcBteChpx` (2.8.5).
fn hidden_ranges(main: &[u8], pages: &[u8]) -> Vec<Range<usize>> {
    let count = pages.len().saturating_sub(4) / 8;
    let page = |index: usize| {
        let number = u32_at(pages, 4 * (count + 1 + index))? & 0x003f_ffff;
        main.get(number as usize * PAGE_BYTES..)?.first_chunk::<PAGE_BYTES>()
    };
    let mut hidden = Vec::new();
    // A `ChpxFkp` (2.9.33): the bounds of its runs, where the properties of each are, and at its end how many there are.
    for page in (0..count).filter_map(page) {
        let runs = usize::from(page[PAGE_BYTES - 1]);
        hidden.extend((0..runs).filter_map(|run| {
            let at = 2 * usize::from(*page.get(4 * (runs + 1) + run).filter(|at| **at != 0)?);
            let properties = page.get(at + 1..)?.get(..usize::from(page[at]))?;
            hides(properties)?.then_some(u32_at(page, 4 * run)? as usize..u32_at(page, 4 * run + 4)? as usize)
        }));
    }
    hidden
}

/// Whether a list of properties hides its text. The top bits of each property's code give the size of its value (2.2.5.1).
fn hides(mut properties: &[u8]) -> Option<bool> {
    while let Some(code) = u16_at(properties, 0) {
        let first = *properties.get(2)?;
        // 0x81 is "the opposite of the style".
        if HIDING_PROPERTIES.contains(&code) && first & 1 == 1 {
            return Some(true);
        }
        let size = [1, 1, 2, 4, 2, 2, 1 + usize::from(first), 3][usize::from(code >> 13)];
        properties = properties.get(2 + size..)?;
    }
    Some(false)
}

/// Interprets Word's special characters.
struct Text<'a> {
    words: &'a mut Words,
    /// For each open field, whether its code is being read rather than its result.
    fields: Vec<bool>,
    after_cell: bool,
}

impl Text<'_> {
    fn push(&mut self, character: char) {
        let is_code = self.fields.last() == Some(&true);
        match character {
            '\u{13}' => self.fields.push(true),
            '\u{14}' => {
                self.fields.pop();
                self.fields.push(self.fields.last() == Some(&true));
            }
            '\u{15}' => drop(self.fields.pop()),
            _ if is_code => {}
            // A table row ends with a second cell mark.
            '\u{7}' if self.after_cell => self.words.end(),
            '\r' | '\u{c}' => self.words.end(),
            '\u{1e}' => self.words.say("-"),
            '\u{1f}' => {}
            _ => self.words.say(character.encode_utf8(&mut [0; 4])),
        }
        self.after_cell = character == '\u{7}';
    }
}
