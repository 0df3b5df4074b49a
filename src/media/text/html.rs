//! The words of a page of the web. Not a parser: it only has to find what people read, also in pages that are not well formed.

use quick_xml::escape::resolve_predefined_entity;

use super::Words;
use crate::limits::FILE_TEXT_CELL_RUN_MAX;

/// Elements whose content nobody reads.
const UNSEEN: &[&str] = &["script", "style", "template", "noscript", "svg"];
/// Elements within a line.
const INLINE: &[&str] = &[
    "a", "abbr", "b", "bdi", "bdo", "big", "cite", "code", "del", "dfn", "em", "font", "i", "ins", "kbd", "label",
    "mark", "q", "s", "samp", "small", "span", "strong", "sub", "sup", "time", "tt", "u", "var", "wbr", "img",
];

/// Places cells in their columns. End tags are optional, and cells may span rows and columns.
#[derive(Default)]
struct Table {
    /// The column of the current cell, and the one after it.
    column: usize,
    next: usize,
    /// For each column, the rows from the current one on that an earlier cell covers.
    covered: Vec<usize>,
}

impl Table {
    fn begin_cell(&mut self, tag: &str, words: &mut Words) {
        let tag = tag.to_ascii_lowercase();
        let span = |name| {
            let value = tag.split_once(name)?.1.trim_start_matches(['=', ' ', '"', '\'']);
            value.split(|c: char| !c.is_ascii_digit()).next()?.parse::<usize>().ok()
        };
        let column = self.next + self.covered.iter().skip(self.next).take_while(|rows| **rows > 0).count();
        words.say(" ");
        words.end_cells(column - self.column);
        (self.column, self.next) = (column, column + span("colspan").unwrap_or(1).clamp(1, FILE_TEXT_CELL_RUN_MAX));
        self.covered.resize(self.next.min(FILE_TEXT_CELL_RUN_MAX).max(self.covered.len()), 0);
        let rows = span("rowspan").unwrap_or(1);
        self.covered.iter_mut().take(self.next).skip(column).for_each(|covered| *covered = rows);
    }

    fn end_row(&mut self, ends_table: bool) {
        if ends_table {
            self.covered.clear();
        } else if self.next > 0 {
            self.covered.iter_mut().for_each(|rows| *rows = rows.saturating_sub(1));
        }
        (self.column, self.next) = (0, 0);
    }
}

pub(super) fn read(page: &str, words: &mut Words) {
    let (mut rest, mut table) = (page, Table::default());
    while let Some(at) = rest.find('<') {
        let (text, tag) = rest.split_at(at);
        say(text, words);
        if words.is_full() {
            return;
        }
        rest = after_tag(tag, &mut table, words);
    }
    say(rest, words);
}

/// What follows behind the tag or comment at the beginning.
fn after_tag<'a>(tag: &'a str, table: &mut Table, words: &mut Words) -> &'a str {
    if let Some(comment) = tag.strip_prefix("<!--") {
        return comment.split_once("-->").map_or("", |(_, rest)| rest);
    }
    let is_tag = tag[1..].starts_with(|c: char| c.is_ascii_alphabetic() || "/!?".contains(c));
    if !is_tag {
        words.say("<");
        return &tag[1..];
    }
    let (inside, rest) = tag[1..].split_once('>').unwrap_or((&tag[1..], ""));
    let name = inside.trim_start_matches('/').split(|c: char| !c.is_ascii_alphanumeric()).next().unwrap_or_default();
    let name = name.to_ascii_lowercase();
    match (name.as_str(), inside.starts_with('/')) {
        ("td" | "th", false) => table.begin_cell(inside, words),
        ("tr" | "table", _) => {
            table.end_row(name == "table");
            words.end();
        }
        (name, _) if INLINE.contains(&name) => {}
        _ if table.next > 0 => words.say(" "),
        _ => words.end(),
    }
    if UNSEEN.contains(&name.as_str()) && !inside.starts_with('/') && !inside.ends_with('/') {
        return after_end(rest, &name);
    }
    rest
}

/// What follows behind the end tag of this name.
fn after_end<'a>(text: &'a str, name: &str) -> &'a str {
    for (at, _) in text.match_indices("</") {
        let rest = &text[at + 2..];
        if rest.get(..name.len()).is_some_and(|found| found.eq_ignore_ascii_case(name)) {
            return rest.split_once('>').map_or("", |(_, rest)| rest);
        }
    }
    ""
}

/// Takes in a text with its `&amp;`.
fn say(text: &str, words: &mut Words) {
    let mut rest = text;
    while let Some((before, after)) = rest.split_once('&') {
        words.say(before);
        // The longest names have 31 letters, and those of usual signs six.
        let end = after.char_indices().take(12).find(|(_, c)| *c == ';').map(|(at, _)| at);
        match end.and_then(|end| Some((character(&after[..end])?, &after[end + 1..]))) {
            Some((character, behind)) => {
                words.say(character.encode_utf8(&mut [0; 4]));
                rest = behind;
            }
            None => {
                words.say("&");
                rest = after;
            }
        }
    }
    words.say(rest);
}

fn character(name: &str) -> Option<char> {
    if let Some(number) = name.strip_prefix('#') {
        let number = match number.strip_prefix(['x', 'X']) {
            Some(digits) => u32::from_str_radix(digits, 16),
            None => number.parse(),
        };
        return number.ok().and_then(char::from_u32);
    }
    let usual = match name {
        "nbsp" | "ensp" | "emsp" | "thinsp" => ' ',
        "ndash" => '–',
        "mdash" => '—',
        "hellip" => '…',
        "ldquo" => '“',
        "rdquo" => '”',
        "lsquo" => '‘',
        "rsquo" => '’',
        "middot" => '·',
        "copy" => '©',
        "reg" => '®',
        "euro" => '€',
        "yen" => '¥',
        "auml" => 'ä',
        "ouml" => 'ö',
        "uuml" => 'ü',
        "Auml" => 'Ä',
        "Ouml" => 'Ö',
        "Uuml" => 'Ü',
        "szlig" => 'ß',
        "eacute" => 'é',
        "egrave" => 'è',
        "agrave" => 'à',
        "ccedil" => 'ç',
        _ => return resolve_predefined_entity(name)?.chars().next(),
    };
    Some(usual)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(page: &str) -> String {
        let mut words = Words::default();
        read(page, &mut words);
        words.finish().unwrap_or_default()
    }

    #[test]
    fn only_what_people_read_is_left() {
        let page = "<!DOCTYPE html><html><head><title>磐信</title><style>p { color: red }</style></head>\
            <body><!-- a > b --><p class=\"x\">Hello&nbsp;<b>wor</b>ld &amp; &#x4f60;&#22909;</p>\
            <SCRIPT>if (a < b) alert(\"no\")</SCRIPT><p>1 < 2 & 3<br>next<table><tr><td>a</td><td>b</td></tr></table>";
        assert_eq!(text(page), "磐信\nHello world & 你好\n1 < 2 & 3\nnext\na\tb");
    }

    #[test]
    fn cells_stay_in_their_columns() {
        let page =
            "<table><tr><td ROWSPAN=2>a<td><p>b</p><td>c</tr><tr><td>d<td>e<tr><td colspan=\"2\">f<td>g</table>h";
        assert_eq!(text(page), "a\tb\tc\n\td\te\nf\t\tg\nh");
    }

    #[test]
    fn pages_that_break_off_are_read_as_far_as_they_go() {
        for (page, expected) in [
            ("a<", "a<"),
            ("a<p", "a"),
            ("a<!-- b", "a"),
            ("a<script>b", "a"),
            ("a &#x;", "a &#x;"),
            ("磐&信;", "磐&信;"),
        ] {
            assert_eq!(text(page), expected, "{page}");
        }
    }
}
