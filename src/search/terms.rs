//! The terms under which the index keeps a text, and those that a search asks it for. They only narrow the search: each proposed message
//! is checked against its text.
//!
//! | text | terms |
//! |---|---|
//! | `服务器` | `服务`, `务器`, `器` |
//! | `OrderServiceImpl` | `orderserviceimpl`, `serviceimpl`, `impl` |
//! | `12,800` | `12800`, `12`, `800`, and the last digits reversed: `<00821` |

use super::units::{Gap, Kind, Unit, Units};
use crate::limits::{SEARCH_ENDING_DIGITS_MAX, SEARCH_WORD_CHARS_MAX};

/// Digits from which a number is found by its beginning or its end. Fewer are in most numbers.
pub(super) const PARTIAL_DIGITS_MIN: usize = 3;

/// A term that a message must have.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Term {
    /// Exactly this one.
    Whole(String),
    /// Any that begins so.
    Begin(String),
}

impl Term {
    /// For exactly this word or short number.
    pub(super) fn word(text: &str) -> Self {
        Self::Whole(text.chars().take(SEARCH_WORD_CHARS_MAX).collect())
    }

    /// For the words or numbers that begin so.
    pub(super) fn beginning(text: &str) -> Self {
        if text.chars().count() < SEARCH_WORD_CHARS_MAX { Self::Begin(text.to_owned()) } else { Self::word(text) }
    }

    /// For the numbers that end so.
    pub(super) fn ending(digits: &str) -> Self {
        let term = reversed(digits).collect();
        if digits.chars().count() < SEARCH_ENDING_DIGITS_MAX { Self::Begin(term) } else { Self::Whole(term) }
    }
}

fn reversed(digits: &str) -> impl Iterator<Item = char> {
    std::iter::once('<').chain(digits.chars().rev().take(SEARCH_ENDING_DIGITS_MAX))
}

/// Whether two consecutive units are signs with nothing in between: the index keeps them as one term.
pub(super) fn is_pair(first: &Unit, second: &Unit) -> bool {
    first.kind == Kind::Sign && second.kind == Kind::Sign && second.gap == Gap::Touching
}

/// The terms of a text, each followed by a line feed.
pub(super) fn indexed(text: &Units) -> String {
    let mut terms = String::with_capacity(3 * text.text(text.all()).len());
    for_each_indexed(text, |term| terms.extend([term, "\n"]));
    terms
}

/// Visits the terms of a text.
pub(super) fn for_each_indexed(text: &Units, mut visit: impl FnMut(&str)) {
    let (units, mut ending) = (text.all(), String::new());
    for (at, unit) in units.iter().enumerate() {
        let following = units[at + 1..].iter().take(SEARCH_WORD_CHARS_MAX);
        let more = match units.get(at + 1) {
            Some(next) if is_pair(unit, next) => 1,
            _ => following.take_while(|next| next.gap.continues()).count(),
        };
        visit(match text.text(&units[at..=at + more]) {
            short if short.len() <= SEARCH_WORD_CHARS_MAX => short,
            long => long.char_indices().nth(SEARCH_WORD_CHARS_MAX).map_or(long, |(end, _)| &long[..end]),
        });
        if unit.kind != Kind::Number {
            continue;
        }
        // A short number is only looked up whole.
        if more > 0 && (unit.chars as usize) < PARTIAL_DIGITS_MIN {
            visit(text.text(&units[at..=at]));
        }
        let earlier = units[..=at].iter().rev().take(SEARCH_ENDING_DIGITS_MAX);
        let digits = text.text(&units[at - earlier.take_while(|unit| unit.gap.continues()).count()..=at]);
        if digits.chars().nth(PARTIAL_DIGITS_MIN - 1).is_some() {
            ending.clear();
            ending.extend(reversed(digits));
            visit(&ending);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn terms(text: &str) -> String {
        indexed(&Units::of(text)).trim_end().replace('\n', " ")
    }

    #[test]
    fn a_text_has_pairs_of_signs_words_and_their_parts() {
        assert_eq!(terms("部署Holdfast v2到服务器"), "部署 署 holdfast v 2 到服 服务 务器 器");
        assert_eq!(terms("中，国"), "中 国");
        assert_eq!(
            terms("OrderServiceImpl HTTPServer URLs"),
            "orderserviceimpl serviceimpl impl httpserver server urls"
        );
        assert_eq!(terms("C++, C#; a+b issue#7"), "c ++ c # a b issue 7");
        assert_eq!(terms(&"a".repeat(1_000)), "a".repeat(SEARCH_WORD_CHARS_MAX));
        assert_eq!(terms("  ... !"), "");
    }

    #[test]
    fn a_number_has_its_groups_and_its_ending() {
        assert_eq!(terms("12,800"), "12800 12 800 <00821");
        assert_eq!(terms("139 0000 4321"), "13900004321 <931 00004321 <000093 4321 <123400");
        assert_eq!(terms("1.5 10-20"), "1 5 10 20");
    }

    #[test]
    fn the_cells_of_a_table_are_not_joined() {
        assert_eq!(terms(&"10250 ".repeat(6)), "10250 <05201 ".repeat(6).trim_end());
    }
}
