//! Fonts of a PDF, as far as text needs them: which characters the bytes of a text stand for, and how wide they are.

use std::borrow::Cow;
use std::collections::HashMap;

use encoding_rs::{BIG5, EUC_JP, EUC_KR, Encoding, GB18030, MACINTOSH, SHIFT_JIS, UTF_16BE, WINDOWS_1252};
use hayro_syntax::object::{Array, Dict, Name, Number, Object, Stream};
use icu_normalizer::ComposingNormalizerBorrowed;

use super::cmap::{CMap, Found, number};
use crate::limits;

/// A font.
pub(super) struct Font {
    /// What the file says of its codes.
    unicode: Option<CMap>,
    reading: Reading,
    /// In thousandths of the font's size, by code.
    widths: HashMap<u32, f32>,
    /// Of the codes that are not listed; none when the file says nothing of widths.
    other_width: Option<f32>,
}

/// How codes are read of which the file says nothing.
enum Reading {
    /// One byte each.
    Bytes(Vec<String>),
    /// Two bytes each that stand for shapes, not for characters.
    Shapes,
    /// Text in an encoding.
    Encoded(&'static Encoding),
}

/// A piece of text as it was shown.
#[derive(Default)]
pub(super) struct Shown {
    pub(super) text: String,
    /// In thousandths of the font's size; none when it is unknown.
    pub(super) width: Option<f32>,
    /// Codes, and those among them that are a blank of one byte.
    pub(super) codes: u32,
    pub(super) blanks: u32,
}

impl Font {
    pub(super) fn new(font: &Dict<'_>) -> Self {
        let unicode = font.get::<Stream<'_>>("ToUnicode").and_then(|stream| stream.decoded_data().ok());
        let unicode = unicode.map(|table| CMap::read(&table));
        let is_composite = font.get::<Name<'_>>("Subtype").is_some_and(|kind| *kind == *b"Type0");
        if !is_composite {
            let (widths, other_width) = widths(font);
            return Self { unicode, reading: Reading::Bytes(bytes(font)), widths, other_width };
        }
        let name = font.get::<Name<'_>>("Encoding").map(|name| name.as_str().to_owned()).unwrap_or_default();
        let reading = encoding(&name).map_or(Reading::Shapes, Reading::Encoded);
        let inner = font.get::<Array<'_>>("DescendantFonts").and_then(|fonts| fonts.iter::<Dict<'_>>().next());
        // Widths are those of shapes: only without an encoding are codes and shapes the same.
        let widths = match (&reading, &inner) {
            (Reading::Shapes, Some(inner)) => shape_widths(inner),
            _ => HashMap::new(),
        };
        let other_width = inner.and_then(|inner| inner.get::<f32>("DW")).unwrap_or(1_000.0);
        Self { unicode, reading, widths, other_width: Some(other_width) }
    }

    /// What people see of these bytes.
    pub(super) fn show(&self, bytes: &[u8]) -> Shown {
        if let (Reading::Encoded(encoding), None) = (&self.reading, &self.unicode) {
            let text = encoding.decode_without_bom_handling(bytes).0.into_owned();
            let wide = |c: char| if c.is_ascii() { 500.0 } else { 1_000.0 };
            let width = Some(text.chars().map(wide).sum());
            return Shown { codes: text.chars().count() as u32, text, width, blanks: 0 };
        }
        let usual = if matches!(self.reading, Reading::Bytes(_)) { 1 } else { 2 };
        let (mut shown, mut rest) = (Shown { width: Some(0.0), ..Shown::default() }, bytes);
        while !rest.is_empty() {
            let length = match &self.unicode {
                Some(map) if usual > 1 => map.length(rest, usual),
                _ => usual,
            };
            let (code, behind) = rest.split_at(length.min(rest.len()));
            rest = behind;
            shown.codes += 1;
            shown.blanks += u32::from(code == b" ");
            let code = number(code);
            let width = self.widths.get(&code).copied().or(self.other_width);
            shown.width = shown.width.zip(width).map(|(sum, width)| sum + width);
            match (self.unicode.as_ref().and_then(|map| map.get(code)), &self.reading) {
                (Some(Found::Character(c)), _) => shown.text.push(c),
                (Some(Found::Text(text)), _) => shown.text.push_str(text),
                (None, Reading::Bytes(bytes)) => {
                    shown.text.push_str(bytes.get(code as usize).map_or("", String::as_str))
                }
                (None, _) => {}
            }
        }
        shown
    }
}

/// The encodings of ISO 32000-1, table 118, by what their names have in common.
fn encoding(name: &str) -> Option<&'static Encoding> {
    let has = |part: &str| name.contains(part);
    Some(match name {
        _ if has("UCS2") || has("UTF16") => UTF_16BE,
        _ if name.starts_with("GB") => GB18030,
        _ if has("B5") => BIG5,
        _ if has("RKSJ") => SHIFT_JIS,
        _ if name.starts_with("KSC") => EUC_KR,
        _ if name.starts_with("EUC-") => EUC_JP,
        _ => return None,
    })
}

/// What each byte stands for in a simple font.
fn bytes(font: &Dict<'_>) -> Vec<String> {
    let encoding = font.get::<Object<'_>>("Encoding");
    let (base, differences) = match &encoding {
        Some(Object::Name(name)) => (Some(name.clone()), None),
        Some(Object::Dict(dict)) => (dict.get::<Name<'_>>("BaseEncoding"), dict.get::<Array<'_>>("Differences")),
        _ => (None, None),
    };
    let base = if base.is_some_and(|name| *name == *b"MacRomanEncoding") { MACINTOSH } else { WINDOWS_1252 };
    let mut table: Vec<String> =
        (0..=u8::MAX).map(|byte| base.decode_without_bom_handling(&[byte]).0.into_owned()).collect();
    let mut code = 0;
    for object in differences.into_iter().flat_map(|list| list.iter::<Object<'_>>()).take(1_024) {
        match object {
            Object::Number(number) => code = usize::try_from(number.as_i64()).unwrap_or(usize::MAX),
            Object::Name(name) => {
                if let (Some(place), Some(text)) = (table.get_mut(code), glyph(name.as_str())) {
                    *place = text;
                }
                code = code.saturating_add(1);
            }
            _ => {}
        }
    }
    table
}

/// Names of shapes that are no letters with an accent, as Adobe's glyph list has them.
const GLYPHS: &[(&str, &str)] = &[
    ("space", " "),
    ("exclam", "!"),
    ("quotedbl", "\""),
    ("numbersign", "#"),
    ("dollar", "$"),
    ("percent", "%"),
    ("ampersand", "&"),
    ("quotesingle", "'"),
    ("quoteright", "’"),
    ("quoteleft", "‘"),
    ("parenleft", "("),
    ("parenright", ")"),
    ("asterisk", "*"),
    ("plus", "+"),
    ("comma", ","),
    ("hyphen", "-"),
    ("minus", "-"),
    ("period", "."),
    ("slash", "/"),
    ("zero", "0"),
    ("one", "1"),
    ("two", "2"),
    ("three", "3"),
    ("four", "4"),
    ("five", "5"),
    ("six", "6"),
    ("seven", "7"),
    ("eight", "8"),
    ("nine", "9"),
    ("colon", ":"),
    ("semicolon", ";"),
    ("less", "<"),
    ("equal", "="),
    ("greater", ">"),
    ("question", "?"),
    ("at", "@"),
    ("bracketleft", "["),
    ("backslash", "\\"),
    ("bracketright", "]"),
    ("underscore", "_"),
    ("braceleft", "{"),
    ("bar", "|"),
    ("braceright", "}"),
    ("bullet", "•"),
    ("endash", "–"),
    ("emdash", "—"),
    ("ellipsis", "…"),
    ("quotedblleft", "“"),
    ("quotedblright", "”"),
    ("fi", "fi"),
    ("fl", "fl"),
    ("ff", "ff"),
    ("ffi", "ffi"),
    ("ffl", "ffl"),
    ("germandbls", "ß"),
    ("dotlessi", "ı"),
    ("ae", "æ"),
    ("AE", "Æ"),
    ("oe", "œ"),
    ("OE", "Œ"),
    ("oslash", "ø"),
    ("Oslash", "Ø"),
    ("lslash", "ł"),
    ("Lslash", "Ł"),
    ("Euro", "€"),
    ("degree", "°"),
    ("section", "§"),
    ("copyright", "©"),
    ("multiply", "×"),
    ("mu", "µ"),
];

/// Accents at the end of such names, as the marks that Unicode puts behind a letter.
const ACCENTS: &[(&str, char)] = &[
    ("acute", '\u{301}'),
    ("grave", '\u{300}'),
    ("circumflex", '\u{302}'),
    ("dieresis", '\u{308}'),
    ("tilde", '\u{303}'),
    ("cedilla", '\u{327}'),
    ("ring", '\u{30a}'),
    ("caron", '\u{30c}'),
    ("ogonek", '\u{328}'),
    ("macron", '\u{304}'),
];

/// The text that a shape of this name is.
fn glyph(name: &str) -> Option<String> {
    let name = name.split_once('.').map_or(name, |(name, _)| name);
    let mut letters = name.chars();
    if let (Some(letter), None) = (letters.next(), letters.next()) {
        return Some(letter.to_string());
    }
    if let Some((_, text)) = GLYPHS.iter().find(|(known, _)| *known == name) {
        return Some((*text).to_owned());
    }
    let digits = name.strip_prefix("uni").or_else(|| name.strip_prefix('u')).filter(|digits| digits.len() >= 4);
    if let Some(c) = digits.and_then(|digits| u32::from_str_radix(digits, 16).ok()).and_then(char::from_u32) {
        return Some(c.to_string());
    }
    let mut letters = name.chars();
    let (letter, accent) = (letters.next()?, letters.as_str());
    let (_, mark) = ACCENTS.iter().find(|(known, _)| *known == accent)?;
    let composed = ComposingNormalizerBorrowed::new_nfc().normalize(&format!("{letter}{mark}")).into_owned();
    Some(composed)
}

/// Widths of a simple font.
fn widths(font: &Dict<'_>) -> (HashMap<u32, f32>, Option<f32>) {
    let Some(listed) = font.get::<Array<'_>>("Widths") else { return (HashMap::new(), None) };
    let first = font.get::<Number>("FirstChar").map_or(0, |first| u32::try_from(first.as_i64()).unwrap_or(0));
    let listed = listed.iter::<f32>().take(256).enumerate();
    // Those of a font that is drawn by the file itself are in another unit.
    let is_drawn = font.get::<Name<'_>>("Subtype").is_some_and(|kind| *kind == *b"Type3");
    let widths = listed.map(|(at, width)| (first.saturating_add(at as u32), width)).collect();
    if is_drawn { (HashMap::new(), None) } else { (widths, Some(0.0)) }
}

/// Widths of a font of two bytes: `first [w w w]` or `first last w`.
fn shape_widths(font: &Dict<'_>) -> HashMap<u32, f32> {
    let (mut widths, mut range) = (HashMap::new(), Vec::new());
    for object in font.get::<Array<'_>>("W").into_iter().flat_map(|list| list.iter::<Object<'_>>()) {
        match (object, &range[..]) {
            (Object::Array(listed), [first]) => {
                widths.extend((*first as u32..=u32::MAX).zip(listed.iter::<f32>()));
                range.clear();
            }
            (Object::Number(width), [first, last]) => {
                let codes = *first as u32..=(*last as u32).min(0xffff);
                widths.extend(codes.map(|code| (code, width.as_f32())));
                range.clear();
            }
            (Object::Number(number), _) => range.push(number.as_f32()),
            _ => range.clear(),
        }
        if widths.len() > limits::PDF_CODES_MAX {
            break;
        }
    }
    widths
}

/// The character that each of U+2E80 to U+2EF3 looks like: Unicode's property `Equivalent_Unified_Ideograph`. NFKC maps only two of them.
const RADICAL_EQUIVALENTS: &str = concat!(
    "⺀厂乛乚乙亻冂𠘨刀刂卜㔾小小兀尣尢𡯂巳幺彑彐忄心扌攵\u{2e9a}旡日月歺母民氵氺灬爫爫",
    "丬牛犭王𤴔目示礻𥫗糹纟罓罒㓁冗𦉫羊𦍌𦍋耂肀聿肉𦥑艹艹艹虎衤覀西见角𧢲讠贝𧾷车辶辶",
    "辶邑钅長镸长门𨸏阝雨青韦页风飞食𩙿飠饣𩠐马骨鬼鱼鸟卤麦黄黾斉齐歯齿竜龙龜亀龟",
);

/// A text with the signs that everybody types: some fonts name the parts that Chinese characters are made of instead.
pub(super) fn as_typed(text: &str) -> Cow<'_, str> {
    let is_part = |c: char| ('\u{2e80}'..='\u{2fdf}').contains(&c);
    if !text.contains(is_part) {
        return Cow::Borrowed(text);
    }
    let typed = ComposingNormalizerBorrowed::new_nfkc();
    let one = |c: char| {
        if !is_part(c) {
            return c.to_string();
        }
        let equivalent = RADICAL_EQUIVALENTS.chars().nth(c as usize - 0x2e80);
        equivalent.map_or_else(|| typed.normalize(c.encode_utf8(&mut [0; 4])).into_owned(), String::from)
    };
    Cow::Owned(text.chars().map(one).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_of_shapes_are_read() {
        let named = ["A", "space", "eacute", "Udieresis", "uni78D0", "u20000", "ffi", "a.sc", "nine"].map(glyph);
        assert_eq!(named.map(Option::unwrap), ["A", " ", "é", "Ü", "磐", "𠀀", "ffi", "a", "9"]);
        assert_eq!(glyph("g17"), None);
        assert_eq!(as_typed("⼯作 ㎡"), "工作 ㎡");
        assert_eq!(as_typed("\u{2e81}\u{2ea0}\u{2ec5}\u{2ed3}\u{2ed4}\u{2eda}\u{2ef3}\u{2f00}"), "厂民见长门页龟一");
    }

    #[test]
    fn old_chinese_encodings_are_known() {
        let known =
            ["UniGB-UCS2-H", "GBK-EUC-H", "GBpc-EUC-V", "ETen-B5-H", "90ms-RKSJ-H", "KSCms-UHC-H", "Identity-H"];
        let found = known.map(|name| encoding(name).map(Encoding::name));
        let expected = ["UTF-16BE", "gb18030", "gb18030", "Big5", "Shift_JIS", "EUC-KR"];
        assert_eq!(found[..6], expected.map(Some));
        assert_eq!(found[6], None);
    }
}
