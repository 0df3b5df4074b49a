//! What people type and save, as it was meant: files with a byte-order mark or in UTF-16, tables of every kind, letters and digits of
//! full width, times in the usual spellings. Every place that reads such a thing reads it through here. Must never guess where two
//! readings are possible.

pub mod calls;
pub mod day;
pub mod encodings;
pub mod layout;
mod shown;
pub mod table;
pub mod time;
pub mod workbook;

use std::borrow::Cow;

use quick_xml::events::BytesRef;

/// The text of a file as an editor saved it: UTF-8, or UTF-16 with its byte-order mark. Lines end with a line feed, and marks are
/// left out, also in the middle, where two files were put together. `None` when it is no text.
#[must_use]
pub fn text_of(bytes: &[u8]) -> Option<String> {
    let text = match bytes {
        [0xff, 0xfe, rest @ ..] => from_utf16(rest, u16::from_le_bytes)?,
        [0xfe, 0xff, rest @ ..] => from_utf16(rest, u16::from_be_bytes)?,
        _ => std::str::from_utf8(bytes).ok()?.to_owned(),
    };
    Some(without_marks(&text).replace("\r\n", "\n").replace('\r', "\n"))
}

/// A text without byte-order marks: they are invisible, and no key, address or name begins with one.
#[must_use]
pub fn without_marks(text: &str) -> Cow<'_, str> {
    if text.contains('\u{feff}') { Cow::Owned(text.replace('\u{feff}', "")) } else { Cow::Borrowed(text) }
}

fn from_utf16(bytes: &[u8], read: fn([u8; 2]) -> u16) -> Option<String> {
    let (units, rest) = bytes.as_chunks::<2>();
    if !rest.is_empty() {
        return None;
    }
    char::decode_utf16(units.iter().copied().map(read)).collect::<Result<_, _>>().ok()
}

/// The character that stands behind `&name;` in XML.
#[must_use]
pub fn xml_character(name: &BytesRef<'_>) -> Option<char> {
    let named = match &**name {
        "amp" => Some('&'),
        "lt" => Some('<'),
        "gt" => Some('>'),
        "quot" => Some('"'),
        "apos" => Some('\''),
        _ => None,
    };
    named.or_else(|| name.resolve_char_ref().ok().flatten())
}

/// Letters, digits and signs of full width as those of ASCII: what a Chinese or Japanese keyboard gives for them.
#[must_use]
pub fn half_width(text: &str) -> String {
    let narrow = |c: char| match c {
        '\u{ff01}'..='\u{ff5e}' => char::from_u32(c as u32 - 0xfee0).unwrap_or(c),
        '\u{3000}' | '\u{a0}' | '\u{202f}' => ' ',
        '\u{3002}' | '\u{ff61}' => '.',
        '\u{2212}' | '\u{2010}' | '\u{2011}' => '-',
        _ => c,
    };
    without_marks(text).chars().map(narrow).collect()
}

/// The one secret in a text: a password, or a key for a store. Blank lines, line ends of every kind and lines with a comment
/// beside it do not count; blanks within it do.
///
/// # Errors
/// When there is none, or more than one line that could be it. The text is not repeated.
pub fn secret_of(text: &str) -> Result<&str, &'static str> {
    let lines: Vec<&str> =
        text.lines().map(|line| line.trim_end_matches('\r')).filter(|line| !line.trim().is_empty()).collect();
    match lines[..] {
        [] => return Err("there is nothing in it"),
        [secret] => return Ok(secret),
        _ => {}
    }
    // Alone, a line with `#` in front is a secret that begins so.
    let mut secrets = lines.into_iter().filter(|line| !line.starts_with('#'));
    match (secrets.next(), secrets.next()) {
        (Some(secret), None) => Ok(secret),
        _ => Err("there is more than one line in it: leave only the secret"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_read_however_it_was_saved() {
        let text = "密钥 key\r\nline\n";
        let wide = |order: fn(u16) -> [u8; 2]| -> Vec<u8> {
            "\u{feff}".encode_utf16().chain(text.encode_utf16()).flat_map(order).collect()
        };
        for saved in [
            text.as_bytes().to_vec(),
            format!("\u{feff}{text}").into_bytes(),
            wide(u16::to_le_bytes),
            wide(u16::to_be_bytes),
            text.replace("\r\n", "\r").into_bytes(),
        ] {
            assert_eq!(text_of(&saved).as_deref(), Some("密钥 key\nline\n"), "{saved:?}");
        }
        assert_eq!(text_of("a\n\u{feff}b".as_bytes()).as_deref(), Some("a\nb"), "two files put together");
        assert_eq!(text_of(&[0xff, 0xfe, 0x41]), None, "half a character");
        assert_eq!(text_of(&[0x30, 0x82, 0x01, 0xff]), None, "no text");
    }

    #[test]
    fn full_width_is_half_width() {
        assert_eq!(half_width("２０２６－１２－１８　０９：３０"), "2026-12-18 09:30");
        assert_eq!(half_width("ｈｔｔｐｓ：／／chat。例子"), "https://chat.例子");
    }

    #[test]
    fn a_file_holds_one_secret() {
        for (text, secret) in [
            ("hunter2", "hunter2"),
            ("\r\n\n a b \r\n\r\n", " a b "),
            ("# for the store\nhunter2\n", "hunter2"),
            ("#hash\n", "#hash"),
        ] {
            assert_eq!(secret_of(text), Ok(secret), "{text:?}");
        }
        for text in ["", "\n \r\n", "a\nb\n", "#a\n#b\n"] {
            secret_of(text).unwrap_err();
        }
    }
}
