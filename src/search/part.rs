//! A word or phrase of a search, as the patterns that find it.
//!
//! A word matches at the beginning of a word or of a part of a camelCase name. A number matches at the beginning or the end of a number,
//! however the digits are grouped on either side. A phrase matches whole words and numbers only.

use super::terms::{PARTIAL_DIGITS_MIN, Term, is_pair};
use super::units::{Gap, Kind, Unit, Units};

/// Letters from which a word is found by its beginning. A single one begins a word of most texts.
const PARTIAL_LETTERS_MIN: usize = 2;

/// A set of gaps.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Gaps(u8);

impl Gaps {
    const NONE: Self = Self(0);
    /// Within a word or number.
    const WITHIN: Self = Self::NONE.with(Gap::Inside).with(Gap::Hump).with(Gap::Group);
    /// At the edge of a word, number or digit group.
    const EDGE: Self = Self::NONE.with(Gap::Group).with(Gap::Touching).with(Gap::Apart);
    const ANY: Self = Self::EDGE.with(Gap::Inside).with(Gap::Hump);

    pub(super) const fn with(self, gap: Gap) -> Self {
        Self(self.0 | (1 << gap as u8))
    }

    pub(super) const fn has(self, gap: Gap) -> bool {
        self.0 & (1 << gap as u8) != 0
    }
}

/// One byte of a pattern.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Step {
    pub(super) byte: u8,
    /// What the text may have before it.
    pub(super) before: Gaps,
}

/// Consecutive bytes of a folded text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Pattern {
    /// At least one.
    pub(super) steps: Vec<Step>,
    /// What the text may have after the last byte.
    pub(super) after: Gaps,
    /// The terms of every text that has the pattern; at least one.
    pub(super) terms: Vec<Term>,
}

/// How much of a word or number of the text a search has to name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fit {
    /// All of it.
    Whole,
    /// Its beginning, a part of a camelCase name, or the end of a number.
    Partial,
}

/// The sides on which a pattern may end within a word or number of the text.
#[derive(Clone, Copy)]
struct Open {
    start: bool,
    end: bool,
}

/// The units of one sign, word or number of a search; at least one.
type Token<'a> = &'a [Unit];

impl Pattern {
    fn new(typed: &Units, tokens: &[Token<'_>], open: Open) -> Self {
        let after = if open.end { Gaps::ANY } else { Gaps::EDGE };
        let mut pattern = Self { steps: Vec::new(), after, terms: Vec::new() };
        for (at, token) in tokens.iter().enumerate() {
            let (unit, text, next) = (&token[0], typed.text(token), tokens.get(at + 1));
            let is_open_start = at == 0 && open.start;
            let ends_a_pair = at > 0 && is_pair(&tokens[at - 1][0], unit);
            let first = match unit.kind {
                Kind::Number if is_open_start => Gaps::ANY,
                Kind::Word if is_open_start => Gaps::EDGE.with(Gap::Hump),
                kind if ends_a_pair || kind == Kind::Suffix => Gaps::NONE.with(Gap::Touching),
                _ => Gaps::EDGE,
            };
            let gaps = std::iter::once(first).chain(std::iter::repeat(Gaps::WITHIN));
            pattern.steps.extend(text.bytes().zip(gaps).map(|(byte, before)| Step { byte, before }));
            let pair = next.filter(|next| is_pair(unit, &next[0]));
            pattern.terms.push(match (unit.kind, pair) {
                (Kind::Sign, Some(next)) => Term::Whole([text, typed.text(next)].concat()),
                (Kind::Sign, None) if ends_a_pair => continue,
                (Kind::Sign, None) => Term::beginning(text),
                (Kind::Number, _) if is_open_start => Term::ending(text),
                // The text may have more groups after it.
                (Kind::Number, _) if is_long(token) => Term::beginning(text),
                (Kind::Word, _) if open.end && next.is_none() => Term::beginning(text),
                _ => Term::word(text),
            });
        }
        pattern
    }

    /// The patterns for these tokens.
    fn all(typed: &Units, tokens: &[Token<'_>], fit: Fit) -> Vec<Self> {
        let (Some(first), Some(last)) = (tokens.first(), tokens.last()) else { return Vec::new() };
        let open = Open { start: fit == Fit::Partial && is_long(first), end: fit == Fit::Partial && is_long(last) };
        let new = |open| Self::new(typed, tokens, open);
        // The index cannot find digits in the middle of a number.
        if tokens.len() == 1 && first[0].kind == Kind::Number && open.start {
            return vec![new(Open { start: false, ..open }), new(Open { end: false, ..open })];
        }
        vec![new(open)]
    }

    /// The patterns with the digit groups of each number joined; none if no number has groups.
    fn ungrouped(typed: &Units, fit: Fit) -> Vec<Self> {
        if typed.all().iter().all(|unit| unit.gap != Gap::Group) {
            return Vec::new();
        }
        let tokens: Vec<Token<'_>> = typed.all().chunk_by(|_, next| next.gap.continues()).collect();
        Self::all(typed, &tokens, fit)
    }
}

/// Whether a token is long enough to match a part of a word or number.
fn is_long(token: Token<'_>) -> bool {
    let chars = token.iter().map(|unit| unit.chars as usize).sum::<usize>();
    match token[0].kind {
        Kind::Word => chars >= PARTIAL_LETTERS_MIN,
        Kind::Number => chars >= PARTIAL_DIGITS_MIN,
        Kind::Sign | Kind::Suffix => false,
    }
}

/// A word or phrase that a message must have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Part {
    /// At least one.
    own: Vec<Pattern>,
    /// Those of the number that it is a digit group of.
    shared: Vec<Pattern>,
}

impl Part {
    /// A part to look for; `None` when there is nothing in it that can be found.
    pub(super) fn new(text: &str, fit: Fit) -> Option<Self> {
        let typed = Units::of(text);
        // Case makes no difference in what is typed.
        let tokens: Vec<Token<'_>> = typed.all().chunk_by(|_, next| next.gap == Gap::Hump).collect();
        let own = [Pattern::all(&typed, &tokens, fit), Pattern::ungrouped(&typed, fit)].concat();
        (!own.is_empty()).then_some(Self { own, shared: Vec::new() })
    }

    /// The parts for words that may be the digit groups of one number, such as `139 0000 4321`. A message must have all the words, or
    /// that number.
    pub(super) fn of_words(words: &[&str]) -> Vec<Self> {
        let shared = match words {
            [_] => Vec::new(),
            _ => Pattern::ungrouped(&Units::of(&words.join(" ")), Fit::Partial),
        };
        let parts = words.iter().filter_map(|word| Self::new(word, Fit::Partial));
        parts.map(|part| Self { shared: shared.clone(), ..part }).collect()
    }

    /// Its patterns, of which a text must have one.
    pub(super) fn patterns(&self) -> impl Iterator<Item = &Pattern> {
        self.own.iter().chain(&self.shared)
    }

    /// Whether both are the same word or phrase, however they were typed.
    pub(super) fn is_same(&self, other: &Self) -> bool {
        self.own == other.own
    }
}

/// The patterns of these parts, each once.
pub(super) fn distinct_patterns(parts: &[Part]) -> Vec<&Pattern> {
    let mut patterns = Vec::new();
    for pattern in parts.iter().flat_map(Part::patterns) {
        if !patterns.contains(&pattern) {
            patterns.push(pattern);
        }
    }
    patterns
}

#[cfg(test)]
mod tests {
    use holdfast_core::text;
    use proptest::prelude::*;

    use super::super::matcher::Matcher;
    use super::super::query::Query;
    use super::super::terms::indexed;
    use super::super::units::{belongs_to_the_one_before, kind_of};
    use super::*;

    /// What a search highlights in a text; `None` if it does not find it. Fails if the index would not propose a text that matches.
    fn highlighted(typed: &str, text: &str) -> Option<Vec<String>> {
        let (parts, units) = (Query::new(typed).parts, Units::of(text));
        let (terms, mut places) = (indexed(&units), Matcher::new(&parts).places(&units));
        let is_indexed = |term: &Term| match term {
            Term::Whole(term) => terms.lines().any(|there| there == term),
            Term::Begin(begin) => terms.lines().any(|there| there.starts_with(begin.as_str())),
        };
        for (part, places) in parts.iter().zip(&places) {
            let is_proposed = part.patterns().any(|pattern| pattern.terms.iter().all(is_indexed));
            assert!(places.is_empty() || is_proposed, "{typed:?} is in {text:?}, and the index does not give it");
        }
        if parts.is_empty() || places.iter().any(Vec::is_empty) {
            return None;
        }
        places.iter_mut().for_each(Vec::dedup);
        let utf16: Vec<u16> = text.encode_utf16().collect();
        let shown = places.concat().into_iter().map(|place| &utf16[place.start as usize..place.end as usize]);
        let mut shown: Vec<String> = shown.map(|piece| String::from_utf16(piece).unwrap()).collect();
        shown.dedup();
        Some(shown)
    }

    fn finds(typed: &str, text: &str) -> bool {
        highlighted(typed, text).is_some()
    }

    /// Each case is a search, a text, and its highlights separated by `|`; none if the text is not found.
    fn check(cases: &[(&str, &str, &str)]) {
        for (typed, text, expected) in cases {
            assert_eq!(highlighted(typed, text).unwrap_or_default().join("|"), *expected, "{typed} in {text}");
        }
    }

    #[test]
    fn every_word_is_found_by_its_beginning() {
        check(&[
            ("invoice mar", "March invoices", "invoices|March"),
            ("deliv in:sales invoice", "invoices for deliveries", "deliveries|invoices"),
            ("\"invoice\"", "invoices", ""),
            ("donaudampfschifffahrts", "Donaudampfschifffahrtsgesellschaft", "Donaudampfschifffahrtsgesellschaft"),
            ("donaudampfschifffahrtx", "Donaudampfschifffahrtsgesellschaft", ""),
        ]);
    }

    #[test]
    fn numbers_are_found_by_either_end() {
        check(&[
            ("5678", "电话13900005678，", "13900005678"),
            ("139", "13900005678", "13900005678"),
            ("1225008", "SO20261225008", "20261225008"),
            ("５６７８", "13900005678", "13900005678"),
            ("00004321", "139 0000 4321", "0000 4321"),
            ("0005", "13900005678", ""),
            ("78", "13900005678", ""),
            ("\"5678\"", "13900005678", ""),
        ]);
    }

    #[test]
    fn numbers_are_found_however_their_digits_are_grouped() {
        let spellings: [&[&str]; 6] = [
            &["12800", "12,800", "１２，８００", "12 800", "12\u{a0}800"],
            &["13900004321", "139 0000 4321", "139-0000-4321", "1390 000 4321", "１３９　００００　４３２１"],
            &["01088886666", "(010) 8888-6666", "010–88886666", "（010）88886666"],
            &["20261218", "2026-12-18", "2026/12/18"],
            &["金额1,280,000.50元", "金额1280000.50元"],
            &["6222020200112233445", "6222 0202 0011 2233 445"],
        ];
        for same in spellings {
            for (typed, text) in same.iter().flat_map(|typed| same.iter().map(move |text| (typed, text))) {
                assert!(finds(typed, text) && finds(&format!("\"{typed}\""), text), "{typed} in {text}");
            }
        }
        check(&[
            ("13900004321", "+86 139 0000 4321", "139 0000 4321"),
            ("13700009999", "139 0000 4321 138 0000 1234 137 0000 9999", "137 0000 9999"),
            ("2026-12-18", "2026.12.18", "2026.12.18"),
            ("103 101 102", "rooms 101, 102 and 103", "103|101|102"),
            ("12", "12,800", "12"),
            ("15", "1.5", ""),
            ("1020", "10-20", ""),
            ("10.1.11.1", "10.1.1.11", ""),
            ("12800", "12\n800", ""),
        ]);
    }

    #[test]
    fn names_in_code_are_found_by_their_parts() {
        check(&[
            ("ServiceImpl", "OrderServiceImpl.java", "ServiceImpl"),
            ("serv", "OrderServiceImpl", "Service"),
            ("orderserviceimpl", "OrderServiceImpl", "OrderServiceImpl"),
            ("OrderServiceImpl", "orderserviceimpl", "orderserviceimpl"),
            ("request", "XMLHTTPRequest", "Request"),
            ("service_impl", "order_service_impl", "service_impl"),
            ("ervice", "OrderServiceImpl", ""),
            ("\"service\"", "OrderServiceImpl", ""),
        ]);
    }

    #[test]
    fn languages_and_emoji_find_only_themselves() {
        let text = "C++17, C# and plan C";
        check(&[
            ("c++", text, "C++"),
            ("Ｃ＃", text, "C#"),
            ("C++", "用Ｃ＋＋写", "Ｃ＋＋"),
            ("C++", "C# or c, not a++", ""),
            ("C#", "C++ or c #1", ""),
            ("notepad", "Notepad++", "Notepad"),
            ("issue#7", "issue #7", "issue #7"),
            ("⭐", "好评⭐\u{fe0f}", "⭐\u{fe0f}"),
            ("⏰\u{fe0f}", "⏰ at nine", "⏰"),
            ("⭐", "⭕", ""),
        ]);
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
            ("\"用 Python\"", "用Python写"),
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
        check(&[("检查", "👩‍🚀 ok：檢查，㎡ 检查", "檢查|检查")]);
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
            let Some(part) = Part::new(&sought, Fit::Partial) else { return Ok(()) };
            let is_open = part.own[0].after == Gaps::ANY;
            prop_assume!(!in_word(from) && (is_open && !belongs_to_the_one_before(*all.get(to).unwrap_or(&' ')) || !in_word(to)));
            prop_assert!(!Matcher::new(&[part]).places(&Units::of(&text))[0].is_empty(), "{:?} in {:?}", sought, text);
            highlighted(&sought, &text);
        }

        #[test]
        fn the_index_proposes_every_text_that_matches(text in "([01]{1,9}|[abAB]{1,9}|[- ,.+#的]){1,12}", from in 0_usize..40, chars in 1_usize..30) {
            let piece: String = text.chars().skip(from % text.len()).take(chars).collect();
            for typed in [piece.replace(['-', ' ', ','], ""), format!("\"{piece}\""), piece] {
                highlighted(&typed, &text);
            }
            prop_assert!(finds(&text, &text) || Units::of(&text).all().is_empty());
        }
    }
}
