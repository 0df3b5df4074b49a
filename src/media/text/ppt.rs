//! The text of a `.ppt` file (MS-PPT): that of its slides and notes, in the order in which it is stored.

use std::fs::File;

use encoding_rs::{UTF_16LE, WINDOWS_1252};

use super::Words;
use super::ole::{Compound, u16_at, u32_at};

// Record types, from 2.13.24.
const MAIN_MASTER: u16 = 0x03f8;
const TEXT_CHARS: u16 = 0x0fa0;
const TEXT_BYTES: u16 = 0x0fa8;
const HEADER_BYTES: usize = 8;

/// Takes in the text of a file. `None`: it is damaged from some point on.
pub(super) fn read(file: &mut File, words: &mut Words) -> Option<()> {
    let stream = Compound::open(file)?.stream("PowerPoint Document")?;
    let mut rest = &stream[..];
    while !rest.is_empty() && !words.is_full() {
        let (is_container, kind) = (u16_at(rest, 0)? & 0xf == 0xf, u16_at(rest, 2)?);
        // The records of a container follow its header. A master has only placeholders, such as "Click to edit".
        let length = if is_container && kind != MAIN_MASTER { 0 } else { u32_at(rest, 4)? as usize };
        let (data, after) = rest.get(HEADER_BYTES..)?.split_at_checked(length)?;
        rest = after;
        let encoding = match kind {
            TEXT_CHARS => UTF_16LE,
            TEXT_BYTES => WINDOWS_1252,
            _ => continue,
        };
        // An asterisk stands for a field, such as the slide's number.
        for paragraph in encoding.decode_without_bom_handling(data).0.split('\r').filter(|text| *text != "*") {
            words.say(paragraph);
            words.end();
        }
    }
    Some(())
}
