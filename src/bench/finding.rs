//! What a benchmark of the search is made of: what people look for, and its figures.

use serde::Serialize;

use super::sqlite::SqliteFigures;
use super::text::{Picker, some_word};

/// What only `search` finds; all `null` in other scenarios.
#[derive(Clone, Debug, Default, Serialize, PartialEq)]
pub struct SearchFigures {
    /// How long the index took to be made from the messages that were there.
    pub index_filled_ms: Option<f64>,
    /// The index on disk, as allocated, after that.
    pub index_bytes: Option<u64>,
    /// How long a new message took at most until it was found, from its acknowledgement.
    pub found_after_ms_max: Option<f64>,
    /// The latency that 99 % of the sends stayed below meanwhile.
    pub searching_send_p99_ms: Option<f64>,
    /// Processors that the server used beyond what it uses for the same sends without an index and without searches.
    pub search_cores: Option<f64>,
    /// The same for its memory, without mapped files.
    pub search_bytes: Option<u64>,
    /// What SQLite took for the same, if that was asked for.
    pub sqlite: Option<SqliteFigures>,
}

impl SearchFigures {
    /// Name and value of each figure that is known, for people.
    #[must_use]
    pub fn lines(&self) -> Vec<(&'static str, String)> {
        let ms = |value: Option<f64>| value.map(|ms| format!("{ms:.0}"));
        let mb = |value: Option<u64>| value.map(|bytes| format!("{:.1}", bytes as f64 / 1e6));
        let sqlite = self.sqlite.as_ref();
        let figures = [
            ("index made in ms", ms(self.index_filled_ms)),
            ("index MB", mb(self.index_bytes)),
            ("found after ms, at most", ms(self.found_after_ms_max)),
            ("p99 ms of sends", self.searching_send_p99_ms.map(|ms| format!("{ms:.2}"))),
            ("cores beyond the chat's", self.search_cores.map(|cores| format!("{cores:.2}"))),
            ("MB beyond the chat's", mb(self.search_bytes)),
            ("SQLite: index made in ms", ms(sqlite.map(|its| its.index_filled_ms))),
            ("SQLite: index MB", mb(sqlite.map(|its| its.index_bytes))),
            ("SQLite: p50, p99 ms", sqlite.map(|its| format!("{:.2}, {:.2}", its.p50_ms, its.p99_ms))),
        ];
        figures.into_iter().filter_map(|(name, value)| Some((name, value?))).collect()
    }
}

/// What somebody looks for: mostly a word, often two, sometimes the beginning of one or a single character.
pub(crate) fn sought(picker: &mut Picker) -> String {
    let word = some_word(picker).trim_matches('"');
    match picker.below(10) {
        0 => word.chars().take(1).collect(),
        1 | 2 => word.chars().take(3).collect(),
        3..=5 => format!("{word} {}", some_word(picker).trim_matches('"')),
        _ => word.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn searches_differ_and_are_none_without_a_word() {
        let mut picker = Picker::new(7);
        let all: std::collections::BTreeSet<String> = (0..200).map(|_| sought(&mut picker)).collect();
        assert!(all.len() > 100 && all.iter().all(|text| !text.trim().is_empty()), "{all:?}");
    }
}
