//! The words of an RTF file (Rich Text Format Specification 1.9.1), with its headers, footnotes, comments and text boxes.

use std::collections::HashMap;

use encoding_rs::{Encoding, WINDOWS_1252};

use super::Words;
use crate::limits;

/// Groups whose content is not text of the document. So are those that begin with `\*`, except [`TEXT_DESTINATIONS`].
const SKIPPED: &[&str] =
    &["colortbl", "stylesheet", "info", "pict", "objdata", "fldinst", "sp", "shprslt", "listtext", "pntext", "filetbl"];
const TEXT_DESTINATIONS: &[&str] = &["shpinst", "annotation"];

/// What a group inherits from the one around it.
#[derive(Clone, Copy)]
struct Group {
    is_skipped: bool,
    is_font_table: bool,
    /// Tracked as deleted.
    is_deleted: bool,
    is_hidden: bool,
    font: Option<i32>,
    /// How many characters follow each `\u` for readers that do not know it.
    fallback_length: usize,
}

struct Reader<'a> {
    rest: &'a [u8],
    words: &'a mut Words,
    group: Group,
    outer: Vec<Group>,
    default_encoding: &'static Encoding,
    default_font: i32,
    font_encodings: HashMap<i32, &'static Encoding>,
    /// Text that is not decoded yet: a character may have two bytes, or two UTF-16 units.
    bytes: Vec<u8>,
    units: Vec<u16>,
    fallback_left: usize,
    /// The last control was `\*`.
    is_optional: bool,
}

/// Takes in the words of an RTF file.
pub(super) fn read(file: &[u8], words: &mut Words) {
    let mut reader = Reader {
        rest: file,
        words,
        group: Group {
            is_skipped: false,
            is_font_table: false,
            is_deleted: false,
            is_hidden: false,
            font: None,
            fallback_length: 1,
        },
        outer: Vec::new(),
        default_encoding: WINDOWS_1252,
        default_font: 0,
        font_encodings: HashMap::new(),
        bytes: Vec::new(),
        units: Vec::new(),
        fallback_left: 0,
        is_optional: false,
    };
    while let Some(byte) = reader.next_byte() {
        match byte {
            b'{' | b'}' => reader.change_group(byte == b'{'),
            b'\\' => reader.control(),
            b'\r' | b'\n' => {}
            byte => reader.text(byte),
        }
        let is_full = reader.words.is_full() || reader.bytes.len() + reader.units.len() > limits::FILE_TEXT_BYTES_MAX;
        if is_full || reader.outer.len() > limits::RTF_GROUPS_DEEP_MAX {
            break;
        }
    }
    reader.flush();
}

impl<'a> Reader<'a> {
    fn next_byte(&mut self) -> Option<u8> {
        self.rest.split_off_first().copied()
    }

    /// Takes at most `max` ASCII bytes of a kind.
    fn take(&mut self, max: usize, is_wanted: impl Fn(&u8) -> bool) -> &'a str {
        let (taken, rest) = self.rest.split_at(self.rest.iter().take(max).take_while(|byte| is_wanted(byte)).count());
        self.rest = rest;
        str::from_utf8(taken).unwrap_or_default()
    }

    const fn is_read(&self) -> bool {
        !(self.group.is_skipped || self.group.is_font_table || self.group.is_deleted || self.group.is_hidden)
    }

    fn change_group(&mut self, opens: bool) {
        self.flush();
        self.fallback_left = 0;
        if opens {
            self.outer.push(self.group);
        } else {
            self.group = self.outer.pop().unwrap_or(self.group);
        }
    }

    fn text(&mut self, byte: u8) {
        if self.fallback_left > 0 {
            self.fallback_left -= 1;
        } else if self.is_read() {
            if !self.units.is_empty() {
                self.flush();
            }
            self.bytes.push(byte);
        }
    }

    fn flush(&mut self) {
        let font = self.group.font.unwrap_or(self.default_font);
        let encoding = self.font_encodings.get(&font).copied().unwrap_or(self.default_encoding);
        self.words.say(&encoding.decode_without_bom_handling(&std::mem::take(&mut self.bytes)).0);
        self.words.say(&String::from_utf16_lossy(&std::mem::take(&mut self.units)));
    }

    /// Reads what follows a backslash.
    fn control(&mut self) {
        let word = self.take(32, u8::is_ascii_alphabetic);
        if !word.is_empty() {
            let sign = if self.take(1, |byte| *byte == b'-').is_empty() { 1 } else { -1 };
            let number = self.take(10, u8::is_ascii_digit).parse().ok().map(|number: i32| sign * number);
            self.take(1, |byte| *byte == b' ');
            return self.control_word(word, number);
        }
        match self.next_byte() {
            Some(b'\'') => {
                let byte = u8::from_str_radix(self.take(2, u8::is_ascii_hexdigit), 16);
                self.text(byte.unwrap_or(b' '));
            }
            Some(byte @ (b'\\' | b'{' | b'}')) => self.text(byte),
            Some(b'~') => self.text(b' '),
            Some(b'_') => self.text(b'-'),
            Some(b'*') => self.is_optional = true,
            Some(b'\r' | b'\n') => self.control_word("par", None),
            _ => {}
        }
    }

    fn control_word(&mut self, word: &str, number: Option<i32>) {
        let is_unknown = std::mem::take(&mut self.is_optional) && !TEXT_DESTINATIONS.contains(&word);
        if !matches!(word, "u" | "uc") || !self.bytes.is_empty() {
            self.flush();
        }
        self.group.is_skipped |= is_unknown || SKIPPED.contains(&word);
        let count = number.and_then(|number| usize::try_from(number).ok()).unwrap_or(0);
        match (word, number) {
            ("u", Some(unit)) => {
                // Units above 32,767 are written as negative numbers.
                self.units.extend(self.is_read().then_some(unit as u16));
                self.fallback_left = self.group.fallback_length;
            }
            ("uc", _) => self.group.fallback_length = count,
            ("bin", _) => self.rest = self.rest.get(count..).unwrap_or_default(),
            ("fonttbl", _) => self.group.is_font_table = true,
            ("f", _) => self.group.font = number,
            ("deff", Some(font)) => self.default_font = font,
            ("ansicpg", Some(page)) => self.default_encoding = code_page(page).unwrap_or(WINDOWS_1252),
            ("fcharset", Some(charset)) if self.font_encodings.len() < limits::RTF_FONTS_MAX => {
                self.font_encodings.extend(self.group.font.zip(charset_page(charset).and_then(code_page)));
            }
            ("deleted", _) => self.group.is_deleted = number != Some(0),
            ("v", _) => self.group.is_hidden = number != Some(0),
            ("plain", _) => (self.group.is_deleted, self.group.is_hidden, self.group.font) = (false, false, None),
            _ if !self.is_read() => {}
            ("par" | "row" | "sect" | "page", _) => self.words.end(),
            ("cell", _) => self.words.end_cells(1),
            ("tab" | "line" | "nestcell" | "footnote" | "annotation" | "shptxt", _) => self.words.say(" "),
            ("emdash" | "endash", _) => self.words.say("–"),
            ("lquote" | "rquote", _) => self.words.say("'"),
            ("ldblquote" | "rdblquote", _) => self.words.say("\""),
            _ => {}
        }
    }
}

/// The Windows code page of a font's `\fcharset`; none for those that use the document's.
const fn charset_page(charset: i32) -> Option<i32> {
    Some(match charset {
        0 => 1252,
        128 => 932,
        129 => 949,
        134 => 936,
        136 => 950,
        161 => 1253,
        162 => 1254,
        163 => 1258,
        177 => 1255,
        178 => 1256,
        186 => 1257,
        204 => 1251,
        222 => 874,
        238 => 1250,
        _ => return None,
    })
}

fn code_page(number: i32) -> Option<&'static Encoding> {
    match number {
        932 => Some(encoding_rs::SHIFT_JIS),
        936 => Some(encoding_rs::GB18030),
        949 => Some(encoding_rs::EUC_KR),
        950 => Some(encoding_rs::BIG5),
        65001 => Some(encoding_rs::UTF_8),
        _ => Encoding::for_label(format!("windows-{number}").as_bytes()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(file: &str) -> String {
        let mut words = Words::default();
        read(file.as_bytes(), &mut words);
        words.finish().unwrap_or_default()
    }

    #[test]
    fn text_is_decoded_by_its_font_or_as_unicode() {
        let fonts =
            r"{\rtf1\ansi\ansicpg936\deff0{\fonttbl{\f0\fnil\fcharset134 \'cb\'ce\'cc\'e5;}{\f1\fcharset0 Calibri;}}";
        let body =
            r"\pard \'b2\'bf\'c3\'c5{\f1  caf\'e9}\'b2\'bf\par\uc2\u-26418\'b7\'e7\uc1\u-10176?\u-9216? a\{b\}\tab c}";
        assert_eq!(text(&format!("{fonts}{body}")), "部门 café部\n风𠀀 a{b} c");
    }

    #[test]
    fn only_text_that_a_reader_sees_is_taken() {
        let file = r#"{\rtf1{\*\generator Riched20;}{\info{\author Anna}}{\pict\bin3 }}} 0a0b}one {\deleted gone }
{\field{\*\fldinst HYPERLINK "x"}{\fldrslt link}}{\shp{\*\shpinst{\sp{\sn fill}{\sv 1}}{\shptxt box\par}}{\shprslt box}}hy\-phen}"#;
        assert_eq!(text(file), "one link box\nhyphen");
        assert_eq!(text(&format!(r"{{\rtf1 start{}\bin99999", "{".repeat(100_000))), "start");
    }
}
