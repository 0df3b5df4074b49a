//! What a text consists of for the search: single characters of scripts without spaces, words, numbers. Texts and what people look for go
//! through the same: width, case, accents, traditional and simplified forms make no difference.

use std::ops::Range;

use holdfast_core::text;
use icu_properties::CodePointMapData;
use icu_properties::props::{GeneralCategory, GeneralCategoryGroup};

use super::simplified::simplified;
use crate::limits::SEARCH_WORD_CHARS_MAX;

/// What a unit is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// A character of a script that has no spaces between words; a picture.
    Sign,
    /// Letters that belong together.
    Word,
    /// Digits that belong together.
    Number,
}

/// One unit of a text. Small, as the text of a file may have half a million.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Unit {
    kind: Kind,
    /// Nothing but marks that show nothing lies between it and the one before.
    glued: bool,
    /// Where it is in the folded text.
    folded: Range<u32>,
    /// Where it is in the text, in code units of UTF-16.
    shown: Range<u32>,
    chars: u16,
}

/// A text as its units.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Units {
    folded: String,
    units: Vec<Unit>,
}

impl Units {
    /// The units of a text.
    pub(super) fn of(text: &str) -> Self {
        let mut found = Self { folded: String::with_capacity(text.len()), units: Vec::with_capacity(text.len() / 3) };
        let (mut glued, mut shown) = (false, 0);
        let mut rest = text.char_indices().peekable();
        while let Some((start, c)) = rest.next() {
            let mut place = shown..shown + c.len_utf16() as u32;
            let mut end = start + c.len_utf8();
            while let Some((_, mark)) = rest.next_if(|(_, next)| belongs_to_the_one_before(*next)) {
                (place.end, end) = (place.end + mark.len_utf16() as u32, end + mark.len_utf8());
            }
            shown = place.end;
            let alone = end == start + c.len_utf8();
            match c {
                c if alone && c.is_ascii() => glued = found.push(c.to_ascii_lowercase(), glued, &place),
                '，' | '。' | '、' | '？' | '！' | '：' if alone => glued = false,
                // These are composed already, and no other way to write something else.
                '\u{3041}'..='\u{3096}'
                | '\u{30a1}'..='\u{30fa}'
                | '\u{4e00}'..='\u{9fff}'
                | '\u{ac00}'..='\u{d7a3}'
                    if alone =>
                {
                    glued = found.push(simplified(c), glued, &place)
                }
                _ => {
                    let form = text.get(start..end).map(text::search_form).unwrap_or_default();
                    // A blank ends a word, a mark that shows nothing does not.
                    glued = if form.is_empty() { glued && text::is_ignorable(c) } else { glued };
                    for c in form.chars() {
                        glued = found.push(simplified(c), glued, &place);
                    }
                }
            }
        }
        found
    }

    /// Adds a folded character. Returns whether the next one may belong to it.
    fn push(&mut self, c: char, glued: bool, place: &Range<u32>) -> bool {
        let Some(kind) = kind_of(c) else { return false };
        let start = self.folded.len() as u32;
        self.folded.push(c);
        let end = self.folded.len() as u32;
        if let Some(last) = self.units.last_mut().filter(|last| {
            glued && kind != Kind::Sign && last.kind == kind && usize::from(last.chars) < SEARCH_WORD_CHARS_MAX
        }) {
            (last.folded.end, last.shown.end, last.chars) = (end, place.end, last.chars + 1);
        } else {
            self.units.push(Unit { kind, glued, folded: start..end, shown: place.clone(), chars: 1 });
        }
        true
    }

    pub(super) fn len(&self) -> usize {
        self.units.len()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.units.is_empty()
    }

    /// A unit, folded.
    pub(super) fn text(&self, at: usize) -> &str {
        self.units
            .get(at)
            .and_then(|unit| self.folded.get(unit.folded.start as usize..unit.folded.end as usize))
            .unwrap_or_default()
    }

    /// Where these units are in the text, in code units of UTF-16.
    pub(super) fn shown(&self, range: Range<usize>) -> Range<u32> {
        let units = self.units.get(range).unwrap_or_default();
        units.first().zip(units.last()).map_or(0..0, |(first, last)| first.shown.start..last.shown.end)
    }

    /// Whether the unit and the next one are signs without anything between them.
    pub(super) fn is_pair(&self, at: usize) -> bool {
        let is_sign = |at: usize| self.units.get(at).is_some_and(|unit| unit.kind == Kind::Sign);
        is_sign(at) && is_sign(at + 1) && self.units.get(at + 1).is_some_and(|next| next.glued)
    }

    /// What the index keeps of the unit: a sign with the next one, or the last of its run alone; a word; a number.
    pub(super) fn term(&self, at: usize) -> &str {
        let Some(unit) = self.units.get(at) else { return "" };
        let end = if self.is_pair(at) { self.units.get(at + 1).map(|next| next.folded.end) } else { None };
        self.folded.get(unit.folded.start as usize..end.unwrap_or(unit.folded.end) as usize).unwrap_or_default()
    }
}

/// Something to be found in texts: consecutive units.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Part {
    units: Units,
    /// The last word may go on in the text: whoever looks for it is still typing.
    open: bool,
}

/// A term that a message must have to hold a part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Term {
    /// Exactly this one.
    Whole(String),
    /// Any that begins so.
    Begin(String),
}

impl Part {
    /// A part to look for; `None` when there is nothing in it that can be found.
    pub(super) fn new(text: &str, open: bool) -> Option<Self> {
        let units = Units::of(text);
        // The beginning of a short word is in half of all texts.
        let is_long = |unit: &Unit| match unit.kind {
            Kind::Sign => false,
            Kind::Word => unit.chars >= 2,
            Kind::Number => unit.chars >= 3,
        };
        let open = open && units.units.last().is_some_and(is_long);
        (!units.is_empty()).then_some(Self { units, open })
    }

    /// Its units; at least one.
    pub(super) const fn units(&self) -> &Units {
        &self.units
    }

    /// Whether both find the same, however they were typed.
    pub(super) fn is_same(&self, other: &Self) -> bool {
        let (one, two) = (&self.units, &other.units);
        (self.open, one.len()) == (other.open, two.len())
            && (0..one.len()).all(|at| (one.text(at), one.is_pair(at)) == (two.text(at), two.is_pair(at)))
    }

    /// Whether this unit also matches as a prefix.
    pub(super) fn is_open_at(&self, at: usize) -> bool {
        self.open && at + 1 == self.units.len()
    }

    /// The terms that every text with this part has.
    pub(super) fn terms(&self) -> Vec<Term> {
        let units = &self.units;
        let mut terms = Vec::with_capacity(units.len());
        for at in 0..units.len() {
            let is_sign = units.units.get(at).is_some_and(|unit| unit.kind == Kind::Sign);
            let ends_a_pair = at > 0 && units.is_pair(at - 1);
            let term = units.term(at).to_owned();
            match (is_sign, units.is_pair(at)) {
                (true, false) if ends_a_pair => {}
                (true, false) => terms.push(Term::Begin(term)),
                (false, _) if self.is_open_at(at) => terms.push(Term::Begin(term)),
                _ => terms.push(Term::Whole(term)),
            }
        }
        terms
    }
}

/// Accents, voice marks of half width, vowels of a Korean syllable.
fn belongs_to_the_one_before(c: char) -> bool {
    match c {
        '\0'..='\u{2ff}' | '\u{3041}'..='\u{3098}' | '\u{30a0}'..='\u{a66e}' | '\u{ac00}'..='\u{d7af}' => false,
        '\u{ff9e}' | '\u{ff9f}' | '\u{1160}'..='\u{11ff}' => true,
        c => is_mark(c),
    }
}

fn is_mark(c: char) -> bool {
    GeneralCategoryGroup::Mark.contains(CodePointMapData::<GeneralCategory>::new().get(c))
}

/// What a folded character belongs to; `None`: it only separates.
fn kind_of(c: char) -> Option<Kind> {
    match c {
        'a'..='z' => Some(Kind::Word),
        '0'..='9' => Some(Kind::Number),
        '\0'..='\x7f' => None,
        c if is_unspaced(c) => Some(Kind::Sign),
        c if c.is_numeric() => Some(Kind::Number),
        c if c.is_alphabetic() || is_mark(c) => Some(Kind::Word),
        _ => None,
    }
}

/// Chinese, Japanese, Korean, Thai, Lao, Burmese, Khmer; pictures.
fn is_unspaced(c: char) -> bool {
    matches!(c,
        '\u{e00}'..='\u{eff}' | '\u{1000}'..='\u{109f}' | '\u{1100}'..='\u{11ff}' | '\u{1780}'..='\u{17ff}'
        | '\u{2600}'..='\u{27bf}' | '\u{2e80}'..='\u{2fdf}' | '\u{3005}'..='\u{3007}' | '\u{3041}'..='\u{30fa}'
        | '\u{30fc}'..='\u{31ff}' | '\u{3400}'..='\u{4dbf}' | '\u{4e00}'..='\u{9fff}' | '\u{ac00}'..='\u{d7ff}'
        | '\u{f900}'..='\u{faff}' | '\u{1f000}'..='\u{1faff}' | '\u{20000}'..='\u{3ffff}')
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::super::matcher::Matcher;
    use super::*;

    fn places(part: &Part, text: &str) -> Vec<Range<u32>> {
        Matcher::new(std::slice::from_ref(part)).places(&Units::of(text)).concat()
    }

    fn terms(text: &str) -> Vec<String> {
        let units = Units::of(text);
        (0..units.len()).map(|at| units.term(at).to_owned()).collect()
    }

    /// Whether the index would give the text, and the check on it agrees.
    fn finds(sought: &str, text: &str) -> bool {
        let Some(part) = Part::new(sought, true) else { return false };
        let there = terms(text);
        let fits = |term: &Term| match term {
            Term::Whole(term) => there.contains(term),
            Term::Begin(begin) => there.iter().any(|term| term.starts_with(begin.as_str())),
        };
        let is_there = !places(&part, text).is_empty();
        assert!(
            !is_there || part.terms().iter().all(fits),
            "{sought:?} is in {text:?}, and the index does not give it"
        );
        is_there
    }

    #[test]
    fn a_text_has_pairs_of_signs_and_whole_words() {
        assert_eq!(
            terms("部署Holdfast v2到服务器"),
            ["部署", "署", "holdfast", "v", "2", "到服", "服务", "务器", "器"]
        );
        assert_eq!(terms("中，国"), ["中", "国"]);
        assert_eq!(terms(&"a".repeat(SEARCH_WORD_CHARS_MAX + 1)).last().unwrap(), "a");
        assert_eq!(terms("  ... !"), [""; 0]);
    }

    #[test]
    fn what_means_the_same_is_found() {
        for (sought, text) in [
            ("检查", "請檢查一下"),
            ("檢查", "请检查一下"),
            ("ｈｏｌｄｆａｓｔ", "Holdfast läuft"),
            ("lauft", "Holdfast läuft"),
            ("ガイド", "ｶﾞｲﾄﾞを読む"),
            ("か\u{3099}", "がんばれ"),
            ("用 Python", "用Python写"),
            ("用Python", "用 Python 写"),
            ("v2.1", "in v2.1 fixed"),
            ("2026年", "２０２６年12月"),
            ("hold", "Holdfast"),
            ("foobar", "foo\u{ad}bar"),
            ("👍", "好👍🏽"),
            ("สวัส", "สวัสดีครับ"),
            ("안녕", "안녕하세요"),
            ("संदेश", "नया संदेश"),
        ] {
            assert!(finds(sought, text), "{sought} in {text}");
        }
        for (sought, text) in
            [("中国", "中，国"), ("fast", "Holdfast"), ("か", "がんばれ"), ("h", "Holdfast"), ("…", "a…")]
        {
            assert!(!finds(sought, text), "{sought} in {text}");
        }
    }

    #[test]
    fn places_are_counted_as_browsers_do() {
        let text = "👩‍🚀 ok：檢查，㎡ 检查";
        let places = places(&Part::new("检查", true).unwrap(), text);
        let utf16: Vec<u16> = text.encode_utf16().collect();
        let shown: Vec<String> = places
            .iter()
            .map(|place| String::from_utf16(&utf16[place.start as usize..place.end as usize]).unwrap())
            .collect();
        assert_eq!(shown, ["檢查", "检查"]);
    }

    fn clause() -> impl Strategy<Value = String> {
        prop_oneof![
            4 => "[\u{4e00}-\u{4eff}的一是了我不人在他有这]{1,12}",
            3 => "[a-zA-Z]{1,9}( [a-z]{1,9}){0,3}",
            2 => "[ぁ-んァ-ヶ漢字検索]{1,10}",
            1 => "[0-9]{1,5}",
            1 => "[，。！、 \n:/.-]",
            1 => "[Ａ-Ｚａ-ｚ０-９ｱ-ﾝﾞ]{1,5}",
        ]
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(600))]

        /// What a plain scan for the same characters finds, the search finds: from the beginning of a word on, and to its end where
        /// the beginning alone would be too short.
        #[test]
        fn what_a_plain_scan_finds_is_found(clauses in prop::collection::vec(clause(), 1..9), from in 0_usize..60, chars in 1_usize..12) {
            let text = clauses.concat();
            let all: Vec<char> = text.chars().collect();
            let from = from % all.len();
            let to = (from + chars).min(all.len());
            let sought: String = all[from..to].iter().collect();
            let in_word = |at: usize| {
                let kind = |c: &char| text::search_form(&c.to_string()).chars().next().and_then(kind_of);
                let (Some(before), Some(after)) = (at.checked_sub(1).and_then(|at| all.get(at)), all.get(at)) else { return false };
                kind(before).is_some_and(|kind| kind != Kind::Sign) && kind(before) == kind(after) || belongs_to_the_one_before(*after)
            };
            let Some(part) = Part::new(&sought, true) else { return Ok(()) };
            prop_assume!(!in_word(from) && (part.open && !belongs_to_the_one_before(*all.get(to).unwrap_or(&' ')) || !in_word(to)));
            prop_assert!(finds(&sought, &text), "{:?} in {:?}", sought, text);
        }
    }
}
