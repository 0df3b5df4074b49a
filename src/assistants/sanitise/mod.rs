//! Defangs the links of an answer whose addresses were not in the prompt: a new URL could carry private text away with one click.
//!
//! It only inserts characters, and none in code. Clients may disagree with CommonMark about what is code, so they also get the list of
//! allowed links.

pub(crate) mod addresses;
pub(crate) mod markdown;
pub(crate) mod marks;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::ops::Range;

use addresses::{Allowed, is_closing, is_host};
use markdown::Markdown;

/// Defanging can change how the rest parses. Only a text that was built to keep doing so needs more passes.
const PASSES_MAX: usize = 8;
const ADDRESS_MARKS: [char; 4] = ['/', ':', '\\', '?'];
/// Schemes that browsers and phones open even if only a word follows.
const SCHEMES: &str =
    "callto data facetime file ftp http https javascript mailto sip skype smb sms ssh tel ws wss xmpp";

pub(crate) struct Sanitised {
    pub(crate) text: String,
    pub(crate) links: BTreeSet<String>,
}

/// Characters to insert, by byte offset.
#[derive(Default)]
struct Insertions(BTreeSet<(usize, char)>);

impl Insertions {
    fn space(&mut self, at: usize) {
        self.0.insert((at, ' '));
    }

    fn brackets(&mut self, at: usize, length: usize) {
        self.0.extend([(at, '['), (at + length, ']')]);
    }

    fn apply(self, text: &str) -> String {
        let (mut changed, mut from) = (String::new(), 0);
        for (at, c) in self.0 {
            changed.push_str(&text[from..at]);
            changed.push(c);
            from = at;
        }
        changed + &text[from..]
    }
}

pub(crate) fn sanitise(text: &str, allowed: &Allowed) -> Sanitised {
    let mut text = text.to_owned();
    for _ in 0..PASSES_MAX {
        let pass = defang(&text, &Markdown::parse(&text), allowed);
        if pass.text == text {
            return pass;
        }
        text = pass.text;
    }
    let Sanitised { text, links } = defang(&text, &Markdown::default(), allowed);
    Sanitised { text: text.replace("](", "] (").replace("]:", "] :"), links }
}

/// Where the text has HTTP URLs, without the prose that follows them.
pub(crate) fn urls(text: &str) -> Vec<Range<usize>> {
    let found = addresses::find(text).into_iter().filter(|range| addresses::is_http(&text[range.clone()]));
    found.map(|range| range.start..range.start + addresses::without_prose(&text[range]).len()).collect()
}

/// For a text that a person will send as their own message, in which a mention would notify people.
pub(crate) fn defang_mentions(text: &str) -> String {
    let mut insertions = Insertions::default();
    let (markdown, addresses) = (Markdown::parse(text), addresses::find(text));
    for (at, sign) in text.match_indices(['@', '＠']) {
        let is_mention = !text[..at].ends_with(|c: char| c.is_ascii_alphanumeric())
            && text[at + sign.len()..].starts_with(char::is_alphanumeric);
        if is_mention && !markdown.is_code(at) && !addresses.iter().any(|range| range.contains(&at)) {
            insertions.brackets(at, sign.len());
        }
    }
    insertions.apply(text)
}

fn defang(text: &str, markdown: &Markdown, allowed: &Allowed) -> Sanitised {
    let (mut insertions, mut links, mut kept) = (Insertions::default(), BTreeSet::new(), Vec::<Range<usize>>::new());
    for range in addresses::find(text).into_iter().filter(|range| !markdown.is_code(range.start)) {
        // After a delimiter, Chinese continues the path.
        let is_end = |one: &&str| one.len() == range.len() || one.ends_with(char::is_alphanumeric);
        let readings = addresses::readings(&text[range.clone()]).filter(is_end);
        let known: Vec<_> = readings.filter(|one| allowed.contains(one)).collect();
        let Some(end) = known.first().map(|longest| range.start + longest.len()) else { continue };
        let is_delimited = markdown.links.iter().any(|(link, _)| link.contains(&end));
        if !is_delimited && (end < range.end || lengthens_url(&text[end..])) {
            insertions.space(end);
        }
        kept.push(range.start..end);
        links.extend(known.into_iter().filter(|one| addresses::is_http(one)).map(str::to_owned));
    }
    // `f[0](x)` is a link too, and `[ERROR_CODE]: timeout` a definition, but neither names an address.
    let inline = markdown.links.iter().filter(|(_, target)| is_foreign_target(target)).map(|link| (link, "]("));
    let defined = markdown.definitions.iter().filter(|(_, target)| target.contains(ADDRESS_MARKS));
    for ((range, target), mark) in inline.chain(defined.map(|link| (link, "]:"))) {
        let gaps = text[range.clone()].match_indices(mark).map(|(at, _)| range.start + at + 1);
        gaps.filter(|at| !allowed.contains(target) && !markdown.is_code(*at)).for_each(|at| insertions.space(at));
    }
    let lower = text.to_ascii_lowercase();
    for (at, _) in lower.match_indices([':', '.', '@', '/', '<']).filter(|(at, _)| !markdown.is_code(*at)) {
        let is_kept = |range: &Range<usize>| {
            range.contains(&at)
                || range.start == at + 1 && text[at..].starts_with('<') && text[range.end..].starts_with('>')
        };
        if !kept.iter().any(is_kept) {
            defang_autolink(&lower, at, &mut insertions);
        }
    }
    Sanitised { text: insertions.apply(text), links }
}

/// Some clients add a scheme to a bare host name or email address.
fn is_foreign_target(target: &str) -> bool {
    !is_xml_name(&target.to_ascii_lowercase())
        && (target.contains(ADDRESS_MARKS) || target.contains(['@', '%']) || is_host(target))
}

/// `xs:element`, in lower case.
fn is_xml_name(name: &str) -> bool {
    name.split_once(':').is_some_and(|(prefix, local)| {
        prefix.chars().all(|c| c.is_ascii_alphanumeric())
            && !SCHEMES.split(' ').any(|scheme| scheme == prefix)
            && local.starts_with(|c: char| c.is_ascii_alphabetic())
            && local.strip_suffix('/').unwrap_or(local).chars().all(|c| c.is_ascii_alphanumeric() || "-_".contains(c))
    })
}

/// Whether a client could take more than punctuation and citation marks for part of the URL before this text.
fn lengthens_url(mut after: &str) -> bool {
    let is_list = |c: char| c.is_ascii_digit() || ",- ".contains(c);
    while let Some(rest) = after.strip_prefix('[').and_then(|rest| rest.trim_start_matches(is_list).strip_prefix(']')) {
        after = rest;
    }
    let rest = after.trim_start_matches(|c| is_closing(c) || c == '"');
    rest.starts_with(|c: char| c.is_ascii_graphic() && !")]<>|".contains(c))
}

/// Breaks the address whose characteristic mark is at `at` in a lower-case text.
fn defang_autolink(text: &str, at: usize, insertions: &mut Insertions) {
    let (before, after) = (&text[..at], &text[at + 1..]);
    let is_address = |rest: &str| rest.starts_with(|c: char| c.is_alphanumeric() || "[%/\\_-&@:".contains(c));
    match text.as_bytes()[at] {
        b':' if after.strip_prefix("//").is_some_and(is_address) => insertions.brackets(at, 3),
        b':' if before.ends_with("mailto") && is_address(after) => insertions.brackets(at, 1),
        b'.' if before.ends_with("www") && is_host(after) => insertions.brackets(at, 1),
        b'@' if before.ends_with(|c: char| c.is_ascii_alphanumeric() || "-._+".contains(c)) && is_host(after) => {
            insertions.brackets(at, 1);
        }
        b'/' if before.ends_with('/') && !before.ends_with(":/") && is_host(after) => insertions.brackets(at, 1),
        b'<' if is_autolink(after) => insertions.space(at + 1),
        _ => {}
    }
}

/// `<tel:1>`, but not `Vec<std::string>` or `<xs:element>`.
fn is_autolink(after: &str) -> bool {
    let name = after.split([' ', '\n', '<', '>']).next().unwrap_or_default();
    let has_scheme = name.starts_with(|c: char| c.is_ascii_alphabetic())
        && name.split_once(':').is_some_and(|(scheme, rest)| scheme.len() > 1 && !rest.starts_with(':'));
    after[name.len()..].starts_with('>') && (has_scheme && !is_xml_name(name) || name.contains('@'))
}
