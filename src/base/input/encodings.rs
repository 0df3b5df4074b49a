//! Texts from before Unicode: tables that Excel saved as "CSV" in China (GB 18030, of which GBK and GB 2312 are parts) or in western
//! Europe (Windows-1252). No mark says which of the two it is, but names do: in Chinese whole words are beyond ASCII, in European
//! ones single letters within words.

use encoding_rs::{Encoding, GB18030, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};

use super::{from_utf16, text_of, without_marks};

/// The text of a file that may be older than Unicode, with its lines as [`text_of`] gives them. `None`: it is no text, or one that can be
/// read in two ways.
#[must_use]
pub fn any_text_of(bytes: &[u8]) -> Option<String> {
    named_text_of(bytes).map(|(text, _)| text)
}

/// The same, and the name of its encoding as browsers know it.
#[must_use]
pub fn named_text_of(bytes: &[u8]) -> Option<(String, &'static str)> {
    // No text has a NUL, but UTF-16 without its mark has one beside every sign of ASCII.
    if let Some(text) = text_of(bytes).filter(|text| !text.contains('\0')) {
        let name = match bytes {
            [0xff, 0xfe, ..] => UTF_16LE.name(),
            [0xfe, 0xff, ..] => UTF_16BE.name(),
            _ => UTF_8.name(),
        };
        return Some((text, name));
    }
    let (text, encoding) = if bytes.contains(&0) { unmarked_utf16(bytes)? } else { older(bytes)? };
    Some((without_marks(&text).replace("\r\n", "\n").replace('\r', "\n"), encoding.name()))
}

/// UTF-16 whose order shows in where its zeros are.
fn unmarked_utf16(bytes: &[u8]) -> Option<(String, &'static Encoding)> {
    let zeros = |odd: usize| bytes.iter().skip(odd).step_by(2).filter(|byte| **byte == 0).count();
    let (even, odd) = (zeros(0), zeros(1));
    let (read, encoding): (fn([u8; 2]) -> u16, _) =
        if odd > even { (u16::from_le_bytes, UTF_16LE) } else { (u16::from_be_bytes, UTF_16BE) };
    from_utf16(bytes, read).filter(|text| !text.contains('\0')).map(|text| (text, encoding))
}

fn older(bytes: &[u8]) -> Option<(String, &'static Encoding)> {
    let encoding = match (is_chinese(bytes), is_western(bytes)) {
        (true, false) => GB18030,
        (false, true) => WINDOWS_1252,
        _ => return None,
    };
    decoded(encoding, bytes).map(|text| (text, encoding))
}

fn decoded(encoding: &'static Encoding, bytes: &[u8]) -> Option<String> {
    encoding.decode_without_bom_handling_and_without_replacement(bytes).map(std::borrow::Cow::into_owned)
}

/// What speaks for Chinese, and what against it.
#[derive(Default)]
struct Signs {
    /// Characters beyond ASCII.
    all: usize,
    /// Those among them that everybody writes: the first level of GB 2312.
    common: usize,
    /// Signs such as full-width commas.
    marks: usize,
    /// Runs of such characters.
    runs: usize,
    /// Runs that stand in the middle of a Latin word.
    within_words: usize,
}

impl Signs {
    /// Takes in a character of two bytes.
    fn count(&mut self, (lead, trail): (u8, u8)) {
        self.all += 1;
        self.common += usize::from((0xb0..=0xd7).contains(&lead) && trail >= 0xa1);
        self.marks += usize::from((0xa1..=0xa9).contains(&lead) && trail >= 0xa1);
    }
}

/// Whether a text makes sense in GB 18030.
fn is_chinese(bytes: &[u8]) -> bool {
    if decoded(GB18030, bytes).is_none() {
        return false;
    }
    let (mut signs, mut at) = (Signs::default(), 0);
    while let Some(first) = bytes.get(at) {
        if first.is_ascii() {
            at += 1;
            continue;
        }
        let start = at;
        while let Some([lead, trail]) = bytes.get(at..at + 2).filter(|pair| !pair[0].is_ascii()) {
            signs.count((*lead, *trail));
            at += if trail.is_ascii_digit() { 4 } else { 2 };
        }
        // A last byte without a second one: an old sign for the euro.
        at += usize::from(at == start);
        let is_letter = |at: Option<usize>| at.and_then(|at| bytes.get(at)).is_some_and(u8::is_ascii_alphabetic);
        signs.runs += 1;
        signs.within_words += usize::from(is_letter(start.checked_sub(1)) || is_letter(Some(at)));
    }
    let characters = signs.all - signs.marks;
    characters > 0 && signs.common * 2 >= characters && signs.within_words * 4 <= signs.runs
}

/// Whether a text makes sense in Windows-1252: beyond ASCII it has letters, no more than two in a row, and signs that are typed
/// between words.
fn is_western(bytes: &[u8]) -> bool {
    let is_letter = |byte: u8| match byte {
        0xd7 | 0xf7 => false,
        0x8a | 0x8c | 0x8e | 0x9a | 0x9c | 0x9e | 0x9f => true,
        byte => byte >= 0xc0,
    };
    // € … ‘ ’ “ ” – — and the blank that does not break; ª ° · º.
    let is_sign = |byte: u8| matches!(byte, 0x80 | 0x85 | 0x91..=0x94 | 0x96 | 0x97 | 0xa0 | 0xaa | 0xb0 | 0xb7 | 0xba);
    let mut letters = 0;
    bytes.iter().all(|byte| {
        letters = if is_letter(*byte) { letters + 1 } else { 0 };
        letters <= 2 && (byte.is_ascii() || is_letter(*byte) || is_sign(*byte))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn saved(encoding: &'static Encoding, text: &str) -> Vec<u8> {
        let (bytes, _, unmappable) = encoding.encode(text);
        assert!(!unmappable, "{text}");
        bytes.into_owned()
    }

    #[test]
    fn chinese_tables_are_read_as_chinese() {
        for text in [
            "姓名,用户名\n王小明,wang\n",
            "Name,User name\n李雷,lilei\n",
            "姓名;账号\n张玥;zhangyue\n陶喆;taozhe\n刘昇;liusheng\n朱镕基;zhu\n",
            "员工名单（2026年）\n姓名，账号\n王 伟，wangwei\n",
            "姓名,部门\n韩梅梅,A组\n欧阳娜娜,人事\n司马懿,IT部\n",
        ] {
            assert_eq!(any_text_of(&saved(GB18030, text)).as_deref(), Some(text));
        }
    }

    #[test]
    fn european_tables_are_read_as_european() {
        for text in [
            "Name;User name\nJürgen Müller;jmueller\n",
            "Name;User name\nGroßöhme;gross\nÖz;oez\nMaaß;maass\n",
            "Name;User name\nJosé Núñez;jn\nFrançois Lefèvre;fl\nBjörn Åkesson;ba\nØystein Ødegård;oo\n",
            "Name;User name\nD’Angelo – Müller;dangelo\nMÜLLER GROSSÖHME;mg\nÍñigo Conceição;ic\n",
        ] {
            assert_eq!(any_text_of(&saved(WINDOWS_1252, text)).as_deref(), Some(text));
        }
    }

    #[test]
    fn what_could_be_either_is_not_guessed() {
        let russian = "Имя;Логин\nИван Петров;ivan\nОльга;olga\n";
        assert_eq!(any_text_of(&saved(encoding_rs::WINDOWS_1251, russian)), None);
        assert_eq!(any_text_of(&saved(encoding_rs::SHIFT_JIS, "名前,ID\n山田太郎,yamada\n")), None);
        assert_eq!(any_text_of(&[0x89, 0x50, 0x4e, 0x47, 0xff, 0xfe, 0x01]), None);
    }

    #[test]
    fn utf_16_needs_no_mark() {
        let text = "姓名,User name\n王,wang\n";
        for order in [u16::to_le_bytes, u16::to_be_bytes] {
            let bytes: Vec<u8> = text.encode_utf16().flat_map(order).collect();
            assert_eq!(any_text_of(&bytes).as_deref(), Some(text));
        }
        assert_eq!(any_text_of("a\u{feff}b\r\n".as_bytes()).as_deref(), Some("ab\n"));
    }
}
