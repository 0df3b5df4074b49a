//! A search without its repetitions, and the limits on what is left. Each word and each filter costs work, so each is kept once.

use super::language::{FilterKey, Piece, pieces};
use super::units::Part;
use crate::limits::{SEARCH_FILTERS_MAX, SEARCH_PARTS_MAX};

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
}

impl Query {
    pub(super) fn new(typed: &str) -> Self {
        let pieces = pieces(typed);
        let (mut query, mut words) = (Self::default(), Vec::new());
        let count = pieces.len();
        for (at, piece) in pieces.into_iter().enumerate() {
            match piece {
                Piece::Word(text) => {
                    // Whoever types the last word may not be done with it.
                    query.add_part(Part::new(&text, at + 1 == count));
                    words.push(text);
                }
                Piece::Phrase(text) => query.add_part(Part::new(&text, false)),
                Piece::Filter(key, value, typed) => query.add_filter(Filter { key, value, typed }),
            }
        }
        query.name = (words.len() == count).then(|| words.join(" "));
        query
    }

    fn add_part(&mut self, part: Option<Part>) {
        let new = part.filter(|part| !self.parts.iter().any(|other| other.is_same(part)));
        self.parts.extend(new);
    }

    fn add_filter(&mut self, filter: Filter) {
        let value = filter.value.to_lowercase();
        if !self.filters.iter().any(|other| other.key == filter.key && other.value.to_lowercase() == value) {
            self.filters.push(filter);
        }
    }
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
        assert_eq!(counts("run run"), (2, 0), "the last word is a prefix");
    }
}
