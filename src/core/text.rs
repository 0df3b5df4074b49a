//! Texts that mean the same become the same: accents composed or not, full-width letters, blanks of every kind, marks that show
//! nothing. By PRECIS (RFC 8264 to 8266), on today's Unicode; where that refuses a character with an everyday equal, it is replaced.
//!
//! Only for texts on their way into a command, and for looking them up. **The rules must not use it:** Unicode grows, and an old
//! log would lead to another state.

use std::borrow::Cow;

use icu_normalizer::{ComposingNormalizerBorrowed, DecomposingNormalizerBorrowed};
use icu_properties::props::{BidiClass, DefaultIgnorableCodePoint, GeneralCategory, GeneralCategoryGroup};
use icu_properties::{CodePointMapData, CodePointSetData};

/// Accents and their letters as one character, where there is one (NFC).
const COMPOSED: ComposingNormalizerBorrowed<'static> = ComposingNormalizerBorrowed::new_nfc();
/// Accents apart from their letters, and plain letters for full-width and other styled ones (NFKD).
const PLAIN: DecomposingNormalizerBorrowed<'static> = DecomposingNormalizerBorrowed::new_nfkd();

/// The dot between the parts of a foreign name, as in `阿凡提·买买提`.
const MIDDLE_DOT: char = '\u{b7}';
/// The same in Japanese.
const KATAKANA_DOT: char = '\u{30fb}';

fn category(c: char) -> GeneralCategory {
    CodePointMapData::<GeneralCategory>::new().get(c)
}

fn is_blank(c: char) -> bool {
    c == ' ' || !c.is_ascii() && category(c) == GeneralCategory::SpaceSeparator
}

/// Whether a character shows nothing and changes the order of the text around it (Unicode's `Bidi_Control`).
#[must_use]
pub const fn is_direction_mark(c: char) -> bool {
    matches!(c, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Joiners, marks of direction, variants, fillers: what shows nothing by itself.
#[must_use]
pub fn is_ignorable(c: char) -> bool {
    !c.is_ascii() && CodePointSetData::new::<DefaultIgnorableCodePoint>().contains(c)
}

/// A sign-in name as it is stored: lower case, composed, without what shows nothing. Whether it is one, [`is_sign_in_name`] says.
#[must_use]
pub fn sign_in_name(text: &str) -> String {
    if text.is_ascii() {
        return text.trim().to_ascii_lowercase();
    }
    let mut plain = String::with_capacity(text.len());
    // U+0640 only makes an Arabic word longer. Both may be part of one character.
    let counts = |c: &char| !is_ignorable(*c) && *c != '\u{640}';
    for c in text.chars().filter(counts) {
        match c {
            // Their vowels have plain equals that belong elsewhere in the syllable: they stay as they are typed.
            '\u{e00}'..='\u{eff}' => plain.push(c),
            _ => plain.extend(PLAIN.normalize(c.encode_utf8(&mut [0; 4])).chars().filter(counts)),
        }
    }
    let as_typed_elsewhere = |c| match c {
        '\u{2022}' | '\u{2027}' | '\u{2219}' | '\u{22c5}' => MIDDLE_DOT,
        '\u{3002}' => '.', // the dot of an input method that is still on
        c => c,
    };
    // The lower case of İ is an i with a second dot.
    let lower = plain.trim().to_lowercase().replace("i\u{307}", "i");
    COMPOSED.normalize(&lower.chars().map(as_typed_elsewhere).collect::<String>()).into_owned()
}

/// What is compared of a sign-in name: two names with the same key are one name. Beyond [`sign_in_name`], letters count as one that
/// come from the same capital (`ı` and `i`), and vowels that can be typed in two ways.
#[must_use]
pub fn sign_in_key(text: &str) -> String {
    let name = sign_in_name(text);
    if name.is_ascii() {
        return name;
    }
    let alike = |c| match c {
        'ı' => 'i',
        'ς' => 'σ',
        KATAKANA_DOT => MIDDLE_DOT,
        c => c,
    };
    COMPOSED.normalize(&PLAIN.normalize(&name).chars().map(alike).collect::<String>()).into_owned()
}

/// Whether a text in the form of [`sign_in_name`] is one: letters with their marks, digits, `.`, `_`, `-`, and dots between the parts
/// of a name; a letter or digit first; written in one direction.
#[must_use]
pub fn is_sign_in_name(name: &str) -> bool {
    let is_letter = |c: char| {
        let letters = GeneralCategoryGroup::Letter.contains(category(c)) || c == '〇';
        letters || category(c) == GeneralCategory::DecimalNumber
    };
    let is_mark = |c| matches!(category(c), GeneralCategory::NonspacingMark | GeneralCategory::SpacingMark);
    let mut before = None;
    for c in name.chars() {
        let fits = match c {
            '.' | '_' | '-' => before.is_some_and(|before| before != MIDDLE_DOT && before != KATAKANA_DOT),
            MIDDLE_DOT | KATAKANA_DOT => before.is_some_and(|before| is_letter(before) || is_mark(before)),
            c if is_letter(c) => true,
            c => is_mark(c) && before.is_some_and(|before| is_letter(before) || is_mark(before)),
        };
        if !fits {
            return false;
        }
        before = Some(c);
    }
    before.is_some_and(|last| last != MIDDLE_DOT && last != KATAKANA_DOT) && has_one_direction(name)
}

/// The Bidi Rule (RFC 5893, section 2): a name from right to left does not change its order beside other text.
fn has_one_direction(name: &str) -> bool {
    let class = |c| CodePointMapData::<BidiClass>::new().get(c);
    let is_letter = |class| matches!(class, BidiClass::RightToLeft | BidiClass::ArabicLetter);
    let has = |wanted| name.chars().any(|c| class(c) == wanted);
    let arabic_digits = has(BidiClass::ArabicNumber);
    if !arabic_digits && !name.chars().any(|c| is_letter(class(c))) {
        return true;
    }
    let digits = has(BidiClass::EuropeanNumber);
    let first = name.chars().next().map(class);
    let last = name.chars().rev().map(class).find(|class| *class != BidiClass::NonspacingMark);
    let ends_well = |class| is_letter(class) || matches!(class, BidiClass::EuropeanNumber | BidiClass::ArabicNumber);
    first.is_some_and(is_letter)
        && last.is_some_and(ends_well)
        && !has(BidiClass::LeftToRight)
        && !(digits && arabic_digits)
}

/// A line for people, such as a display name or the name of a channel: composed, one blank between words, none around them, and of
/// the marks that show nothing only those that make a letter or a picture what it is. Case and width stay.
#[must_use]
pub fn line(text: &str) -> String {
    // First of all: a character that is only another way to write a plain one is judged as that.
    let text = COMPOSED.normalize(text.trim());
    let mut line = String::with_capacity(text.len());
    let mut rest = text.chars().peekable();
    while let Some(c) = rest.next() {
        let last = line.chars().next_back();
        if is_blank(c) {
            line.extend(last.filter(|last| *last != ' ').map(|_| ' '));
        } else if !is_ignorable(c) || last.is_some_and(|last| binds(c, last, rest.peek().copied())) {
            line.push(c);
        }
    }
    COMPOSED.normalize(line.trim_end()).into_owned()
}

/// Whether a mark that shows nothing changes how its neighbours look.
fn binds(mark: char, before: char, after: Option<char>) -> bool {
    match mark {
        // Joiners, in Persian and Indic words and between the parts of a picture.
        '\u{200c}' | '\u{200d}' => {
            !before.is_ascii() && after.is_some_and(|after| !after.is_ascii() && !is_blank(after))
        }
        // Text or picture; a key with a digit on it.
        '\u{fe0e}' | '\u{fe0f}' => !before.is_ascii() && !before.is_alphanumeric() || after == Some('\u{20e3}'),
        // Variants of Chinese characters, the flags of regions.
        '\u{e0020}'..='\u{e007f}' | '\u{e0100}'..='\u{e01ef}' => !before.is_ascii() && before != ' ',
        _ => false,
    }
}

/// A password as it is hashed (RFC 8265, `OpaqueString`): composed, every blank a space. What shows nothing cannot be typed again, so
/// it does not count.
#[must_use]
pub fn password(text: &str) -> Cow<'_, str> {
    if text.is_ascii() {
        return Cow::Borrowed(text);
    }
    let shown = text.chars().filter(|c| !is_ignorable(*c)).map(|c| if is_blank(c) { ' ' } else { c });
    Cow::Owned(COMPOSED.normalize(&shown.collect::<String>()).into_owned())
}

/// A name as people look for it: lower case, without accents, plain letters, one blank between its parts.
#[must_use]
pub fn search_form(text: &str) -> String {
    let mut form = String::with_capacity(text.len());
    let plain = if text.is_ascii() { Cow::Borrowed(text) } else { PLAIN.normalize(text) };
    for c in plain.chars().flat_map(char::to_lowercase) {
        match c {
            '\u{300}'..='\u{36f}' => {} // accents of Latin, Greek and Cyrillic letters; those of other scripts are letters of their own
            'ı' => form.push('i'),
            'ø' => form.push('o'),
            'đ' | 'ð' => form.push('d'),
            'ł' => form.push('l'),
            'ħ' => form.push('h'),
            'ς' => form.push('σ'),
            'ß' => form.push_str("ss"),
            'æ' => form.push_str("ae"),
            'œ' => form.push_str("oe"),
            'þ' => form.push_str("th"),
            c if c.is_whitespace() || c == MIDDLE_DOT || c == KATAKANA_DOT => {
                let between = !form.is_empty() && !form.ends_with(' ');
                form.extend(between.then_some(' '));
            }
            c if is_ignorable(c) => {}
            c => form.push(c),
        }
    }
    form.truncate(form.trim_end().len());
    if form.is_ascii() { form } else { COMPOSED.normalize(&form).into_owned() }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn decomposed(text: &str) -> String {
        icu_normalizer::DecomposingNormalizerBorrowed::new_nfd().normalize(text).into_owned()
    }

    #[test]
    fn a_name_is_one_name_however_it_was_typed() {
        let alike = [
            ["Ｚhang", "zhang"],
            ["wang１２３", "WANG123"],
            ["zhang。wei", "zhang.wei"],
            ["ﾀﾅｶ", "タナカ"],
            ["ｶﾞｸ", "ガク"],
            ["İbrahim", "ibrahim"],
            ["Işıl", "ışıl"],
            ["ΟΔΥΣΣΕΥΣ", "οδυσσευς"],
            ["阿凡提·买买提", "阿凡提•买买提"],
            ["マイケル・ジャクソン", "ﾏｲｹﾙ･ｼﾞｬｸｿﾝ"],
            ["می\u{200c}خواهم", "میخواهم"],
            ["مـحـمـد", "محمد"],
            ["น้ำ", "น้\u{e4d}\u{e32}"],
            ["\u{feff}anna\u{200b}", "anna"],
        ];
        for [one, other] in alike {
            assert_eq!(sign_in_key(one), sign_in_key(other), "{one} {other}");
            assert!(is_sign_in_name(&sign_in_name(one)) && is_sign_in_name(&sign_in_name(other)), "{one} {other}");
        }
        for name in ["josé", "김민수", "nguyễn", "Đặng", "ångström"] {
            assert_eq!(sign_in_name(name), sign_in_name(&decomposed(name)), "{name}");
        }
        for [one, other] in [["jose", "josé"], ["か", "が"], ["анна", "anna"], ["muller", "müller"]] {
            assert_ne!(sign_in_key(one), sign_in_key(other));
        }
    }

    #[test]
    fn names_of_every_script_are_names_and_signs_are_none() {
        let names = "王 a แก้ว อำนาจ विष्णु குமார் အောင် İbrahim trần 阿凡提·买买提 𬀩 二〇二四 ශ්\u{200d}රී מֹשֶׁה علی۱۲ דוד.כהן a.b_c-d 9lives";
        for name in names.split(' ') {
            assert!(is_sign_in_name(&sign_in_name(name)), "{name}");
        }
        for none in [
            "",
            ".anna",
            "an na",
            "anna\u{0}",
            "a/b",
            "\u{301}a",
            "a·",
            "·a",
            "a·.b",
            "a··b",
            "👩",
            "a@b",
            "½",
            "דוד.anna",
            "דוד-",
        ] {
            assert!(!is_sign_in_name(&sign_in_name(none)), "{none:?}");
        }
    }

    #[test]
    fn a_line_keeps_what_belongs_to_it_and_nothing_else() {
        assert_eq!(line(" Wang\u{3000}\u{a0} Wei\u{200b} "), "Wang Wei");
        assert_eq!(line(&decomposed("Núñez")), "Núñez");
        assert_eq!(line("general\u{200d}"), "general");
        assert_eq!(line("gene\u{ad}ral\u{200e}\u{fe0f}"), "general");
        for whole in ["👩\u{200d}💻 Ana", "می\u{200c}خواهم", "❤\u{fe0f}", "1\u{fe0f}\u{20e3}", "葛\u{e0100}", "Ｚ"]
        {
            assert_eq!(line(whole), whole);
        }
    }

    #[test]
    fn a_password_is_the_same_from_every_keyboard() {
        assert_eq!(password(&decomposed("mật khẩu rất dài")), "mật khẩu rất dài");
        assert_eq!(password("一二三\u{3000}四五"), "一二三 四五");
        assert_eq!(password(" two  blanks "), " two  blanks ", "plain ones count");
        assert!(matches!(password("kettle lamp"), Cow::Borrowed(_)));
    }

    #[test]
    fn people_are_looked_for_in_plain_letters() {
        let forms = [
            ["Núñez", "nunez"],
            ["Łukasz  Ø", "lukasz o"],
            ["Đặng", "dang"],
            ["田中\u{3000}太郎", "田中 太郎"],
            ["Straße", "strasse"],
        ];
        for [name, form] in forms {
            assert_eq!(search_form(name), form);
            assert_eq!(search_form(&decomposed(name)), form);
        }
        assert_eq!(search_form("ｚｈａｎｇ・Wei"), "zhang wei");
        assert_ne!(search_form("が"), search_form("か"));
    }

    proptest! {
        #[test]
        fn what_has_the_form_keeps_it(text in "\\PC{0,12}") {
            let name = sign_in_name(&text);
            prop_assert_eq!(sign_in_key(&name), sign_in_key(&text));
            if is_sign_in_name(&name) {
                prop_assert_eq!(sign_in_name(&name), name);
            }
            let key = sign_in_key(&text);
            prop_assert_eq!(sign_in_key(&key), key);
            let line = line(&text);
            prop_assert_eq!(super::line(&line), line.clone());
            let prepared = password(&text).into_owned();
            prop_assert_eq!(password(&prepared), prepared.as_str());
        }
    }
}
