//! The passage of a file's text that a hit shows, and the highlights in a text.

use std::cmp::Reverse;
use std::ops::Range;

use crate::limits::{SEARCH_HIGHLIGHTS_MAX, SEARCH_PASSAGE_CHARS, SEARCH_PASSAGE_LEAD_CHARS};

/// A piece of a file's text around what was looked for.
#[derive(Debug, PartialEq, Eq)]
pub struct Passage {
    /// On one line, with `…` where it begins within a line or the file goes on.
    pub text: String,
    /// Where it has what was looked for, in code units of UTF-16.
    pub highlights: Vec<Range<u32>>,
}

impl Passage {
    /// The first passage with the most different parts that begins at one of the `wanted` parts; `None` if the text has none of those.
    /// `places` has the places of each part.
    pub(super) fn of(text: &str, places: &[Vec<Range<u32>>], wanted: &[usize]) -> Option<Self> {
        let sorted: Vec<Vec<Range<u32>>> = places.iter().cloned().map(joined).collect();
        let parts_from = |start: u32| {
            let nearest = sorted.iter().filter_map(|own| own.get(own.partition_point(|place| place.start < start)));
            nearest.filter(|place| place.end <= start + SEARCH_PASSAGE_CHARS).count()
        };
        let starts = wanted.iter().filter_map(|part| sorted.get(*part)).flatten().map(|place| place.start);
        let anchor = starts.min_by_key(|start| (Reverse(parts_from(*start)), *start))?;
        Some(Self::around(text, anchor, sorted.concat()))
    }

    fn around(text: &str, anchor: u32, places: Vec<Range<u32>>) -> Self {
        let (first, end) = (anchor.saturating_sub(SEARCH_PASSAGE_LEAD_CHARS), anchor + SEARCH_PASSAGE_CHARS);
        let placed = text.trim_end().chars().scan(0, |next: &mut u32, c| {
            let at = *next;
            *next += c.len_utf16() as u32;
            Some((at, c))
        });
        let mut rest = placed.skip_while(|(at, _)| *at < first).peekable();
        let chars: Vec<(u32, char)> = std::iter::from_fn(|| rest.next_if(|(at, _)| *at < end)).collect();
        let lead = &chars[..chars.partition_point(|(at, _)| *at < anchor)];
        let line = lead.iter().rposition(|(_, c)| *c == '\n');
        let is_cut = line.is_none() && first > 0;
        let word = lead.iter().position(|(_, c)| c.is_whitespace()).filter(|_| is_cut);
        let chars = &chars[line.or(word).map_or(0, |blank| blank + 1)..];
        let start = chars.first().map_or(anchor, |(at, _)| *at);
        let end = chars.last().map_or(anchor, |(at, c)| at + c.len_utf16() as u32);

        let mut text = String::from(if is_cut { "…" } else { "" });
        text.extend(chars.iter().map(|(_, c)| if c.is_control() { ' ' } else { *c }));
        text.extend(rest.next().map(|_| '…'));
        let moved = |at: u32| at.clamp(start, end) - start + u32::from(is_cut);
        let shown = places.into_iter().map(|place| moved(place.start)..moved(place.end));
        Self { text, highlights: joined(shown.filter(|place| !place.is_empty()).collect()) }
    }
}

/// Places in order, with those that touch as one.
pub(super) fn joined(mut places: Vec<Range<u32>>) -> Vec<Range<u32>> {
    places.sort_by_key(|place| (place.start, place.end));
    let mut joined: Vec<Range<u32>> = Vec::new();
    for place in places {
        match joined.last_mut() {
            Some(last) if place.start <= last.end => last.end = last.end.max(place.end),
            _ => joined.push(place),
        }
    }
    joined.truncate(SEARCH_HIGHLIGHTS_MAX);
    joined
}

#[cfg(test)]
mod tests {
    use super::super::matcher::Matcher;
    use super::super::query::Query;
    use super::super::units::Units;
    use super::*;

    /// The passage, with its highlights in brackets.
    fn passage(typed: &str, text: &str) -> Option<String> {
        let places = Matcher::new(&Query::new(typed).parts).places(&Units::of(text));
        let passage = Passage::of(text, &places, &Vec::from_iter(0..places.len()))?;
        let mut utf16: Vec<u16> = passage.text.encode_utf16().collect();
        for place in passage.highlights.iter().rev() {
            utf16.insert(place.end as usize, u16::from(b']'));
            utf16.insert(place.start as usize, u16::from(b'['));
        }
        Some(String::from_utf16(&utf16).unwrap())
    }

    #[test]
    fn a_passage_begins_with_its_line_or_a_whole_word() {
        assert_eq!(passage("budget", "The budget\nis fixed\n").unwrap(), "The [budget] is fixed");
        assert_eq!(passage("预算", "标题\n👍 明年的预算").unwrap(), "👍 明年的[预算]");
        let long = format!("{}budget", "something ".repeat(9).replacen(' ', "", 6));
        assert_eq!(passage("budget", &long).unwrap(), "…something something [budget]");
        assert_eq!(passage("budget", "nothing here"), None);
    }

    #[test]
    fn a_passage_is_where_most_words_are_together_and_has_a_bounded_length() {
        let filler = "👍".repeat(500);
        let found = passage("march invoice", &format!("invoice {filler}x invoices of March {filler}")).unwrap();
        assert!(found.starts_with("…[invoices] of [March] 👍") && found.ends_with("👍…"), "{found}");
        assert!(found.encode_utf16().count() < 2 * SEARCH_PASSAGE_CHARS as usize);
    }
}
