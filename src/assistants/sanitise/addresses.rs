//! Finds URLs and email addresses in text. Chinese has no spaces, so a URL that runs into Chinese has several possible ends.

use std::collections::BTreeSet;
use std::ops::Range;

/// Possible ends that are considered for one URL.
const ENDS_MAX: usize = 8;
const WIDE_BRACKETS: [char; 4] = ['（', '）', '【', '】'];

/// The addresses that an answer may link to.
#[derive(Clone, Default)]
pub(crate) struct Allowed(BTreeSet<String>);

impl Allowed {
    /// `text` must not come from a model, which could otherwise allow its own addresses.
    pub(crate) fn add_from(&mut self, text: &str) {
        self.0.extend(find(text).into_iter().flat_map(|range| readings(&text[range])).map(canonical));
    }

    pub(crate) fn merge(&mut self, other: &Self) {
        self.0.extend(other.0.iter().cloned());
    }

    pub(super) fn contains(&self, address: &str) -> bool {
        self.0.contains(&canonical(address))
    }
}

/// The same with and without percent-encoding.
fn canonical(address: &str) -> String {
    let address = address.strip_prefix("mailto:").unwrap_or(address);
    url::Url::parse(address).map_or_else(|_| address.to_owned(), String::from)
}

pub(crate) fn is_http(address: &str) -> bool {
    address.split_once("://").is_some_and(|(scheme, _)| ["http", "https"].contains(&&*scheme.to_ascii_lowercase()))
}

pub(super) fn is_closing(c: char) -> bool {
    ".,;:!?*'".contains(c)
}

/// The whole address, then its starts that end where Chinese begins.
pub(crate) fn readings(address: &str) -> impl Iterator<Item = &str> {
    let starts = address.rmatch_indices(|c: char| !c.is_ascii()).map(|(at, _)| &address[..at]);
    let starts = starts.filter(|start| start.ends_with(|c: char| c.is_ascii()) && !start.ends_with("://"));
    std::iter::once(address).chain(starts.map(|start| start.trim_end_matches(is_closing)).take(ENDS_MAX))
}

/// An address without the Chinese prose that seems to follow it.
pub(crate) fn without_prose(address: &str) -> &str {
    let is_end = |start: &&str| {
        start.ends_with(|c: char| c.is_ascii_alphanumeric()) && !address[start.len()..].contains(['/', '.', '='])
    };
    readings(address).filter(is_end).last().unwrap_or(address)
}

/// Whether a text starts with a domain name.
pub(super) fn is_host(text: &str) -> bool {
    let name = text.split(|c: char| !c.is_alphanumeric() && !"-._".contains(c)).next().unwrap_or_default();
    name.split('.').skip(1).any(|label| label.starts_with(char::is_alphabetic))
}

/// The length of the URL that a text starts with.
fn url_len(text: &str) -> usize {
    let mut depth = 0;
    let end = text.char_indices().find(|&(at, c)| {
        depth += i32::from(c == '(') - i32::from(c == ')');
        if WIDE_BRACKETS.contains(&c) {
            // They are part of a folder's or a file's name.
            let mut rest =
                text[at..].chars().take(100).skip_while(|c| c.is_alphanumeric() || WIDE_BRACKETS.contains(c));
            return !matches!((rest.next(), rest.next()), (Some('/'), _) | (Some('.'), Some('a'..='z')));
        }
        let is_part = c.is_alphanumeric() || c.is_ascii_graphic() && !"<>\"[]`|".contains(c);
        let starts_next = text[at..].starts_with("http") && text[..at].ends_with(|c: char| !c.is_ascii());
        !is_part || depth < 0 || starts_next || text[at..].starts_with("**")
    });
    text[..end.map_or(text.len(), |(at, _)| at)].trim_end_matches(is_closing).len()
}

/// Where the text has URLs and email addresses, in order and without the punctuation that follows them.
pub(crate) fn find(text: &str) -> Vec<Range<usize>> {
    let (mut found, mut done) = (Vec::new(), 0);
    let is_name = |c: char| c.is_ascii_alphanumeric() || "-._+".contains(c);
    for (at, mark) in text.match_indices([':', '.', '@']) {
        let (Some(before), after) = (text.get(done..at), &text[at + 1..]) else { continue };
        let (start, rest) = match mark {
            ":" if after.starts_with("//") => (before.trim_end_matches(|c: char| c.is_ascii_alphanumeric()), None),
            "." if before.ends_with("www") => (&before[..before.len() - 3], None),
            "@" if is_host(after) => {
                let start = before.trim_end_matches(is_name);
                (start.strip_suffix("mailto:").unwrap_or(start), Some(after.trim_start_matches(is_name)))
            }
            _ => continue,
        };
        let start = done + start.len();
        if start < at {
            let email_end = |rest: &str| text[..text.len() - rest.len()].trim_end_matches('.').len();
            done = rest.map_or_else(|| start + url_len(&text[start..]), email_end);
            found.push(start..done);
        }
    }
    found
}
