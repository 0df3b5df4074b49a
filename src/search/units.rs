//! What a text consists of for the search: single characters of scripts without spaces, words, numbers. Texts and what people look for go
//! through the same: width, case, accents, traditional and simplified forms make no difference.

use std::ops::Range;
use std::str::Chars;

use holdfast_core::text;
use icu_properties::props::{ExtendedPictographic, GeneralCategory, GeneralCategoryGroup};
use icu_properties::{CodePointMapData, CodePointSetData};

use super::simplified::simplified;
use crate::limits::SEARCH_NUMBER_DIGITS_MAX;

/// What a unit is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// A character of a script that has no spaces between words; an emoji.
    Sign,
    /// A word, or one part of a camelCase name.
    Word,
    /// A number, or one group of its digits.
    Number,
    /// The `++` of `C++`, or the `#` of `C#`.
    Suffix,
}

/// What lies before a byte of the folded text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Gap {
    /// The previous byte of the same unit.
    Inside,
    /// The previous part of a camelCase name.
    Hump,
    /// The previous digit group of the same number, as in `12,800`.
    Group,
    /// Another unit, with nothing visible in between.
    Touching,
    /// Spaces or punctuation, or the start or end of the text.
    Apart,
}

impl Gap {
    pub(super) const ALL: [Self; 5] = [Self::Inside, Self::Hump, Self::Group, Self::Touching, Self::Apart];

    /// Whether the unit after it continues the same word or number.
    pub(super) const fn continues(self) -> bool {
        matches!(self, Self::Hump | Self::Group)
    }
}

/// Punctuation that may separate the digit groups of one number. A full stop does not: `1.5` is not `15`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Separator {
    Space,
    Dash,
    Comma,
}

impl Separator {
    fn of(between: &str) -> Option<Self> {
        match between {
            " " => Some(Self::Space),
            "-" | " - " | "/" | "(" | " (" | ")" | ") " | ")-" => Some(Self::Dash),
            "," | "'" | "_" => Some(Self::Comma),
            _ => None,
        }
    }
}

/// One unit of a text. Small, as the text of a file may have half a million.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Unit {
    pub(super) kind: Kind,
    /// What lies between it and the one before.
    pub(super) gap: Gap,
    /// Set only between two numbers.
    separator: Option<Separator>,
    /// Where it is in the folded text.
    pub(super) folded: Range<u32>,
    /// Where it is in the text, in code units of UTF-16.
    shown: Range<u32>,
    pub(super) chars: u32,
}

/// A text as its units.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Units {
    /// The characters of all units, without anything in between.
    folded: String,
    units: Vec<Unit>,
}

impl Units {
    /// The units of a text.
    pub(super) fn of(text: &str) -> Self {
        let found = Self { folded: String::with_capacity(text.len()), units: Vec::with_capacity(text.len() / 3) };
        let mut builder = Builder { found, between: String::new(), is_hump: false };
        let (mut before, mut shown) = (' ', 0);
        let mut rest = text.chars();
        while let Some(c) = rest.next() {
            let start = text.len() - rest.as_str().len() - c.len_utf8();
            let mut place = shown..shown + c.len_utf16() as u32;
            let mut end = start + c.len_utf8();
            while let Some(mark) = rest.as_str().chars().next().filter(|next| belongs_to_the_one_before(*next)) {
                rest.next();
                (place.end, end) = (place.end + mark.len_utf16() as u32, end + mark.len_utf8());
            }
            let is_capital = !matches!(c, '\u{3000}'..='\u{9fff}') && c.is_uppercase();
            builder.is_hump = is_capital && is_hump(before, text.get(end..).unwrap_or_default());
            (before, shown) = (c, place.end);
            let alone = end == start + c.len_utf8();
            match c {
                'a'..='z' | 'A'..='Z' if alone => {
                    builder.push_as(Kind::Word, c.to_ascii_lowercase(), &place);
                    let (words, after) = rest.as_str().split_at(builder.continue_words(rest.as_str()));
                    (before, shown) = (words.chars().next_back().unwrap_or(c), shown + words.len() as u32);
                    rest = after.chars();
                }
                c if alone && c.is_ascii() => builder.push(c, &place),
                '，' if alone => builder.separate(',', &place),
                '。' | '、' | '？' | '！' | '：' if alone => builder.separate('.', &place),
                // These are composed already, and no other way to write something else.
                '\u{3041}'..='\u{3096}'
                | '\u{30a1}'..='\u{30fa}'
                | '\u{4e00}'..='\u{9fff}'
                | '\u{ac00}'..='\u{d7a3}'
                    if alone =>
                {
                    builder.push_as(Kind::Sign, simplified(c), &place);
                    shown = builder.continue_signs(&mut rest, shown);
                }
                _ => {
                    let form = text.get(start..end).map(text::search_form).unwrap_or_default();
                    // A blank ends a word, a mark that shows nothing does not.
                    if form.is_empty() && !text::is_ignorable(c) {
                        builder.separate(' ', &place);
                    }
                    form.chars().for_each(|c| builder.push(simplified(c), &place));
                }
            }
        }
        builder.found.units.chunk_by_mut(|_, next| next.separator.is_some()).for_each(join_groups);
        builder.found
    }

    /// The units, in order.
    pub(super) fn all(&self) -> &[Unit] {
        &self.units
    }

    /// The folded text of consecutive units.
    pub(super) fn text(&self, units: &[Unit]) -> &str {
        let (Some(first), Some(last)) = (units.first(), units.last()) else { return "" };
        self.folded.get(first.folded.start as usize..last.folded.end as usize).unwrap_or_default()
    }

    /// Where the units that hold these bytes of the folded text are in the text, in code units of UTF-16.
    pub(super) fn shown(&self, folded: Range<usize>) -> Range<u32> {
        let holding = |byte: usize| self.units.get(self.units.partition_point(|unit| unit.folded.end as usize <= byte));
        let ends = holding(folded.start).zip(holding(folded.end.saturating_sub(1)));
        ends.map_or(0..0, |(first, last)| first.shown.start..last.shown.end)
    }
}

/// Collects units from folded characters.
struct Builder {
    found: Units,
    /// The first few characters of the spaces and punctuation since the last unit.
    between: String,
    /// The next letter begins a part of a camelCase name.
    is_hump: bool,
}

impl Builder {
    fn push(&mut self, c: char, place: &Range<u32>) {
        match kind_of(c) {
            Some(kind) => self.push_as(kind, c, place),
            None => self.separate(c, place),
        }
    }

    /// The fast path for English. Takes lowercase ASCII letters that continue the word just pushed, and further such words after single
    /// spaces. Returns how many bytes it took.
    fn continue_words(&mut self, text: &str) -> usize {
        let Units { folded, units } = &mut self.found;
        let (Some(word), mut taken) = (units.last_mut(), plain_letters(text)) else { return 0 };
        folded.push_str(&text[..taken]);
        let (shown, count) = (word.shown.end, taken as u32);
        (word.folded.end, word.shown.end, word.chars) = (word.folded.end + count, shown + count, word.chars + count);
        while let Some(next) = text[taken..].strip_prefix(' ')
            && let count @ 1.. = plain_letters(next)
        {
            let (start, first, chars) = (folded.len() as u32, shown + taken as u32 + 1, count as u32);
            folded.push_str(&next[..count]);
            let (folded, shown) = (start..start + chars, first..first + chars);
            units.push(Unit { kind: Kind::Word, gap: Gap::Apart, separator: None, folded, shown, chars });
            taken += 1 + count;
        }
        taken
    }

    /// The fast path for Chinese. Takes the ideographs that follow the sign just pushed, which ends at `shown`. Returns where they end.
    fn continue_signs(&mut self, rest: &mut Chars<'_>, mut shown: u32) -> u32 {
        let (Units { folded, units }, mut ahead) = (&mut self.found, rest.clone());
        let mut next = ahead.next();
        while let Some(c @ '\u{4e00}'..='\u{9fff}') = next {
            let after = ahead.clone();
            next = ahead.next();
            if next.is_some_and(belongs_to_the_one_before) {
                break;
            }
            let start = folded.len() as u32;
            folded.push(simplified(c));
            let (folded, place) = (start..folded.len() as u32, shown..shown + 1);
            units.push(Unit { kind: Kind::Sign, gap: Gap::Touching, separator: None, folded, shown: place, chars: 1 });
            (*rest, shown) = (after, shown + 1);
        }
        shown
    }

    #[inline]
    fn push_as(&mut self, kind: Kind, c: char, place: &Range<u32>) {
        let is_hump = std::mem::take(&mut self.is_hump) && kind == Kind::Word;
        let start = self.found.folded.len() as u32;
        self.found.folded.push(c);
        let end = self.found.folded.len() as u32;
        let last = self.found.units.last_mut();
        let is_same_kind = kind != Kind::Sign && last.as_ref().is_some_and(|last| last.kind == kind);
        let gap = match last.filter(|_| self.between.is_empty()) {
            Some(last) if is_same_kind && !is_hump => {
                (last.folded.end, last.shown.end, last.chars) = (end, place.end, last.chars + 1);
                return;
            }
            Some(_) if is_same_kind => Gap::Hump,
            Some(_) => Gap::Touching,
            None => Gap::Apart,
        };
        let separator = if is_same_kind && kind == Kind::Number { Separator::of(&self.between) } else { None };
        self.found.units.push(Unit { kind, gap, separator, folded: start..end, shown: place.clone(), chars: 1 });
        self.between.clear();
    }

    /// Notes a character that is no letter, digit or sign. Only `++` after a word and `#` after a single letter make a unit.
    fn separate(&mut self, c: char, place: &Range<u32>) {
        let word = self.found.units.last().filter(|last| last.kind == Kind::Word);
        let (suffix, word) = match (c, word) {
            ('+', Some(word)) if self.between == "+" => ("++", word),
            ('#', Some(word)) if self.between.is_empty() && word.chars == 1 && word.gap != Gap::Hump => ("#", word),
            // Longer than every separator of digit groups.
            _ if self.between.len() > 3 => return,
            ('\u{2010}'..='\u{2015}' | '\u{2212}', _) => return self.between.push('-'),
            _ => return self.between.push(c),
        };
        let chars = suffix.len() as u32;
        let (folded, shown) = (word.folded.end..word.folded.end + chars, word.shown.end.min(place.start)..place.end);
        self.found.folded.push_str(suffix);
        self.found.units.push(Unit { kind: Kind::Suffix, gap: Gap::Touching, separator: None, folded, shown, chars });
        self.between.clear();
    }
}

/// The number of lowercase ASCII letters at the start of a text, without a last one that an accent may follow.
fn plain_letters(text: &str) -> usize {
    let count = text.bytes().take_while(u8::is_ascii_lowercase).count();
    if text.as_bytes().get(count).is_none_or(u8::is_ascii) { count } else { count.saturating_sub(1) }
}

/// Whether a capital letter begins a part of a name, as the `S` of `orderService` and of `HTTPServer` do, but not the `L` of `URLs`.
fn is_hump(before: char, after: &str) -> bool {
    before.is_lowercase() || before.is_uppercase() && after.chars().take(2).filter(|c| c.is_lowercase()).count() == 2
}

/// Decides which of these consecutive numbers are the digit groups of one.
fn join_groups(numbers: &mut [Unit]) {
    let [first, rest @ ..] = numbers else { return };
    let (mut before, mut digits) = (first.chars, first.chars);
    // In the row of a table, spaces separate cells: only what looks like a phone or card number is joined there.
    let is_table = rest.iter().fold(digits, |sum, unit| sum + unit.chars) > SEARCH_NUMBER_DIGITS_MAX;
    for unit in rest {
        let joins = match unit.separator {
            Some(Separator::Space) if is_table => matches!((before, unit.chars), (3 | 4, 4)),
            Some(Separator::Space) => unit.chars >= 3,
            // A date, but not a range such as `10-20`.
            Some(Separator::Dash) => unit.chars >= 3 || unit.chars == 2 && digits >= 4,
            Some(Separator::Comma) => before <= 3 && unit.chars == 3,
            None => false,
        };
        if joins {
            unit.gap = Gap::Group;
        }
        (before, digits) = (unit.chars, if joins { digits + unit.chars } else { unit.chars });
    }
}

/// Accents, voice marks of half width, vowels of a Korean syllable.
#[inline]
pub(super) fn belongs_to_the_one_before(c: char) -> bool {
    match c {
        '\0'..='\u{2ff}' | '\u{3041}'..='\u{3098}' | '\u{30a0}'..='\u{a66e}' | '\u{ac00}'..='\u{d7af}' => false,
        '\u{3000}'..='\u{3029}' | '\u{ff00}'..='\u{ff9d}' => false,
        '\u{ff9e}' | '\u{ff9f}' | '\u{1160}'..='\u{11ff}' => true,
        c => is_mark(c),
    }
}

fn is_mark(c: char) -> bool {
    GeneralCategoryGroup::Mark.contains(CodePointMapData::<GeneralCategory>::new().get(c))
}

/// What a folded character belongs to; `None`: it only separates.
pub(super) fn kind_of(c: char) -> Option<Kind> {
    match c {
        'a'..='z' => Some(Kind::Word),
        '0'..='9' => Some(Kind::Number),
        '\0'..='\x7f' => None,
        c if is_unspaced(c) => Some(Kind::Sign),
        c if c.is_numeric() => Some(Kind::Number),
        c if c.is_alphabetic() || is_mark(c) => Some(Kind::Word),
        // Not © and ®, which stand within phrases.
        '\u{2000}'.. if CodePointSetData::new::<ExtendedPictographic>().contains(c) => Some(Kind::Sign),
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

    use super::*;

    #[test]
    fn simplified_forms_of_ideographs_are_signs() {
        assert!(('\u{4e00}'..='\u{9fff}').all(|c| kind_of(simplified(c)) == Some(Kind::Sign)));
    }

    #[test]
    fn every_mark_belongs_to_the_character_before_it() {
        assert!(('\0'..=char::MAX).filter(|c| is_mark(*c)).all(belongs_to_the_one_before));
    }

    proptest! {
        /// The compatibility ideograph U+F901 stands for 更, and takes the general path.
        #[test]
        fn runs_of_ideographs_give_the_same_units_as_single_ones(text in "([更檢]{1,5}|[ a1，の\u{301}\u{fe0f}👍]){0,20}") {
            prop_assert_eq!(Units::of(&text), Units::of(&text.replace('更', "\u{f901}")));
        }

        /// Full-width letters take the general path, one by one.
        #[test]
        fn runs_of_ascii_letters_give_the_same_units_as_single_letters(text in "([a-cA-C]{1,6}|[ 1+#的é\u{301}\u{ad}👍]){0,20}") {
            let wide = |c: char| if c.is_ascii_alphabetic() { char::from_u32(c as u32 + 0xfee0).unwrap() } else { c };
            prop_assert_eq!(Units::of(&text), Units::of(&text.chars().map(wide).collect::<String>()));
        }
    }
}
