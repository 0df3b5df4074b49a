//! A search without its repetitions, and the limits on what is left. Each word and each filter costs work, so each is kept once.

use super::language::{FilterKey, Piece, pieces};
use super::part::{Fit, Part, distinct_patterns};
use crate::limits::{SEARCH_FILTERS_MAX, SEARCH_PARTS_MAX, SEARCH_PATTERN_BYTES_MAX};

/// A filter of a search.
pub(super) struct Filter {
    pub(super) key: FilterKey,
    pub(super) value: String,
    /// Key and value as they were typed.
    pub(super) typed: String,
}

/// The distinct words, phrases and filters of a search.
#[derive(Default)]
pub(super) struct Query {
    pub(super) parts: Vec<Part>,
    pub(super) filters: Vec<Filter>,
    /// All words as typed, if there are no phrases or filters: they may be a name.
    pub(super) name: Option<String>,
    /// Its words and phrases as typed, without the filters.
    pub(super) text: String,
}

impl Query {
    pub(super) fn new(typed: &str) -> Self {
        let pieces = pieces(typed);
        let (mut query, mut words) = (Self::default(), Vec::new());
        for run in pieces.chunk_by(may_be_digit_groups) {
            let first = words.len();
            for piece in run {
                match piece {
                    Piece::Word(text) => words.push(text.as_str()),
                    Piece::Phrase(text) => query.add_parts(Part::new(text, Fit::Whole)),
                    Piece::Filter(key, value, typed) => {
                        query.add_filter(Filter { key: *key, value: value.clone(), typed: typed.clone() });
                    }
                }
            }
            query.add_parts(Part::of_words(&words[first..]));
        }
        let texts = pieces.iter().filter_map(|piece| match piece {
            Piece::Word(text) | Piece::Phrase(text) => Some(text.as_str()),
            Piece::Filter(..) => None,
        });
        query.text = texts.collect::<Vec<_>>().join(" ");
        query.name = (words.len() == pieces.len()).then(|| words.join(" "));
        query
    }

    fn add_parts(&mut self, parts: impl IntoIterator<Item = Part>) {
        for part in parts {
            if !self.parts.iter().any(|other| other.is_same(&part)) {
                self.parts.push(part);
            }
        }
    }

    fn add_filter(&mut self, filter: Filter) {
        let value = filter.value.to_lowercase();
        if !self.filters.iter().any(|other| other.key == filter.key && other.value.to_lowercase() == value) {
            self.filters.push(filter);
        }
    }
}

/// Whether the space between two pieces may be within a number, as in `(010) 8888 6666`.
fn may_be_digit_groups(first: &Piece, second: &Piece) -> bool {
    let (Piece::Word(first), Piece::Word(second)) = (first, second) else { return false };
    first.trim_end_matches([')', '）']).ends_with(char::is_numeric)
        && second.trim_start_matches(['(', '（']).starts_with(char::is_numeric)
}

/// Checks that a search has no more distinct words and filters than are allowed.
///
/// # Errors
/// A sentence that names the limit.
pub fn check_limits(typed: &str) -> Result<(), String> {
    let query = Query::new(typed);
    if query.parts.len() > SEARCH_PARTS_MAX {
        return Err(format!("q has more than {SEARCH_PARTS_MAX} different words; text in quotes counts as one"));
    }
    if query.filters.len() > SEARCH_FILTERS_MAX {
        return Err(format!("q has more than {SEARCH_FILTERS_MAX} different filters"));
    }
    let bytes: usize = distinct_patterns(&query.parts).iter().map(|pattern| pattern.steps.len()).sum();
    if bytes > SEARCH_PATTERN_BYTES_MAX {
        return Err("q is too long once its numbers and ligatures are expanded".to_owned());
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repetitions_count_once_however_they_are_spelled() {
        let counts = |typed: &str| {
            let query = Query::new(typed);
            (query.parts.len(), query.filters.len())
        };
        assert_eq!(counts(&"的 ".repeat(150)), (1, 0));
        assert_eq!(counts("检查 檢查 ，检查 \"检查\" Run ｒｕｎ run! from:a FROM:A from：\"a\" in:a"), (2, 2));
        assert_eq!(counts("中国 中，国"), (2, 0), "only the second finds the characters apart");
        assert_eq!(counts("run run"), (1, 0));
        assert_eq!(counts("run \"run\""), (2, 0), "only the first is a prefix");
    }

    #[test]
    fn a_search_that_expands_beyond_the_limit_is_refused() {
        assert_eq!(check_limits(&"👍".repeat(500)), Ok(()));
        assert!(check_limits(&"\u{fdfa}".repeat(500)).unwrap_err().contains("too long"));
    }
}
