//! Finds citation marks: `[1]`, `[1, 2]`, `[1-3]` and `【1，2】`. The web client's `citation-marks.ts` reads the same forms.

use std::collections::BTreeSet;
use std::ops::Range;

use super::markdown::Markdown;

const SEPARATORS: [char; 3] = [',', '，', '、'];
const DASHES: [char; 5] = ['-', '–', '－', '~', '～'];

/// The marks outside code whose numbers are all `given`. Any other is ordinary text, such as `[0-9]` or `[3, 17, 42]`.
pub(crate) fn find(text: &str, given: &BTreeSet<u32>) -> Vec<(Range<usize>, Vec<u32>)> {
    let markdown = Markdown::parse(text);
    let is_inner = |c: char| c.is_ascii_digit() || c == ' ' || DASHES.contains(&c) || SEPARATORS.contains(&c);
    let read = |(start, bracket): (usize, &str)| {
        let inner = &text[start + bracket.len()..];
        let rest = inner.trim_start_matches(is_inner);
        let end = text.len() - rest.strip_prefix([']', '】', '］'])?.len();
        Some((start..end, numbers(&inner[..inner.len() - rest.len()], given)?))
    };
    text.match_indices(['[', '【', '［']).filter(|(at, _)| !markdown.is_code(*at)).filter_map(read).collect()
}

fn numbers(list: &str, given: &BTreeSet<u32>) -> Option<Vec<u32>> {
    let mut numbers = Vec::new();
    for item in list.split(SEPARATORS) {
        let (first, last) = item.split_once(DASHES).unwrap_or((item, item));
        let range = first.trim().parse::<u32>().ok()?..=last.trim().parse().ok()?;
        let is_given = !range.is_empty() && range.clone().all(|number| given.contains(&number));
        numbers.extend(is_given.then_some(range)?);
    }
    Some(numbers)
}

/// An earlier answer for a new prompt, in which its numbers would mean other sources.
pub(crate) fn remove(text: &str, cited: &BTreeSet<u32>) -> String {
    let mut kept = text.to_owned();
    for (range, _) in find(text, cited).into_iter().rev() {
        kept.replace_range(range, "");
    }
    kept
}
